namespace Dcron.Core.Schedules;

/// <summary>A pure rule that yields due times. Two schedules are equal when their text and zone are; the text is kept
/// as the user wrote it.</summary>
public abstract class Schedule : IEquatable<Schedule>
{
    private protected Schedule(string text, string? timeZone)
    {
        Text = text;
        TimeZone = timeZone;
    }

    public string Text { get; }

    /// <summary>The IANA ID of the zone in which the text is interpreted, or null for UTC.</summary>
    public string? TimeZone { get; }

    /// <summary>Why this node cannot interpret the stored schedule, or null. It then has no due times.</summary>
    internal virtual string? Fault => null;

    /// <summary>The first due time strictly after <paramref name="after"/>, in UTC and whole seconds, if any.</summary>
    public abstract DateTimeOffset? GetNextDueTime(DateTimeOffset after);

    /// <summary>The same schedule under cron's daylight-saving rules. If its minute or hour starts with a star, it
    /// omits the times that a clock change skips, and runs in both passes of a repeated hour. Otherwise it runs right
    /// after the skipped times, and in the first pass only.</summary>
    public virtual Schedule WithCronDaylightSaving() => this;

    /// <summary>Equal schedules can differ in their times: <c>H</c> depends on the job's name, and a crontab line has
    /// its own daylight-saving rules.</summary>
    internal virtual bool HasSameDueTimesAs(Schedule other) => Equals(other);

    /// <summary>A hash code consistent with <see cref="HasSameDueTimesAs"/>.</summary>
    internal virtual int GetDueTimesHashCode() => GetHashCode();

    public virtual bool Equals(Schedule? other) =>
        other is not null && other.GetType() == GetType() && other.Text == Text && other.TimeZone == TimeZone;

    public override bool Equals(object? obj) => Equals(obj as Schedule);

    public override int GetHashCode() => HashCode.Combine(Text, TimeZone);

    public override string ToString() => TimeZone is null ? Text : $"{Text} ({TimeZone})";
}
