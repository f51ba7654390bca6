namespace Dcron.Core.Schedules;

/// <summary>A stored schedule that this release cannot parse. It keeps its text, and is never due.</summary>
internal sealed class UnreadableSchedule(string text, string? timeZone) : Schedule(text, timeZone)
{
    internal override string Fault { get; } = $"schedule '{text}' is not valid in this release";

    public override DateTimeOffset? GetNextDueTime(DateTimeOffset after) => null;
}
