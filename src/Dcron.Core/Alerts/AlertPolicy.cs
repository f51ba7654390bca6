using System.Collections.Immutable;
using Dcron.Core.Definitions;
using Dcron.Core.Schedules;

namespace Dcron.Core.Alerts;

/// <summary>Who is told what, and when. It has no address of a webhook and no secret: those stay with whoever sends.</summary>
public sealed record AlertPolicy(ImmutableArray<AlertChannel> Channels, TimeSpan GroupWait, TimeSpan RetryFor, TimeSpan NodeGrace, int OutputLines)
{
    public AlertChannel? Find(string name) => Channels.FirstOrDefault(channel => channel.Name == name);
}

/// <summary>What one receiver gets. Every filter that is given must fit: all of the labels, and one of each other list.</summary>
public sealed record AlertChannel(string Name, string Type, int PerHour)
{
    /// <summary>Among <see cref="To"/>: whoever answers for the job.</summary>
    public const string OwnerWord = "owner";

    /// <summary>Recipients of mail.</summary>
    public ImmutableArray<string> To { get; init; } = [];

    /// <summary>Names, in which <c>*</c> stands for anything.</summary>
    public ImmutableArray<string> Jobs { get; init; } = [];

    public ImmutableArray<JobLabel> Labels { get; init; } = [];

    public ImmutableArray<JobLabel> ExceptLabels { get; init; } = [];

    /// <summary>Names or e-mails.</summary>
    public ImmutableArray<string> Owners { get; init; } = [];

    public ImmutableArray<AlertKind> Kinds { get; init; } = [];

    public QuietHours? Quiet { get; init; }

    /// <summary>False: each alert is a message of its own.</summary>
    public bool Groups { get; init; } = true;

    /// <summary>The interval of reminders while an alert fires and is not acknowledged. Zero: no reminders.</summary>
    public TimeSpan Repeat { get; init; }

    /// <summary>It gets the night's letter at these times, and no alerts.</summary>
    public Schedule? Letter { get; init; }

    /// <summary>Its template describes one subject, by which a pager finds its incident. A summary therefore has the key of one job only.</summary>
    internal bool IsPager => this is { Type: "http", Groups: false };

    public bool Wants(Alert alert) =>
        Letter is null && (Kinds.IsEmpty || alert.Troubles.Any(Kinds.Contains))
        && (alert.IsAboutJob ? Covers(alert) : !Kinds.IsEmpty || (Jobs.IsEmpty && Labels.IsEmpty && Owners.IsEmpty));

    /// <summary>Whether the alert's job is one of this channel's.</summary>
    public bool Covers(Alert alert)
    {
        return (Jobs.IsEmpty || Jobs.Any(alert.IsNamed))
            && Labels.All(Has) && !ExceptLabels.Any(Has)
            && (Owners.IsEmpty || Owners.Intersect([alert.Owner.Name, .. EmailsOf(alert.Owner)], StringComparer.OrdinalIgnoreCase).Any());

        bool Has(JobLabel label) => alert.Labels.GetValueOrDefault(label.Name) == label.Value;
    }

    /// <summary>Each as in <see cref="Delivery.To"/>: an owner gets no message that tells of the jobs of others.</summary>
    public IEnumerable<string> Recipients(Owner owner)
    {
        var owners = To.Contains(OwnerWord) ? EmailsOf(owner).Except(To, StringComparer.OrdinalIgnoreCase) : [];
        return To is [OwnerWord] ? owners : owners.Prepend("");
    }

    public string Describe()
    {
        string?[] parts =
        [
            Letter is not null
                ? $"email digest, {ScheduleWords.Of(Letter)} ({Letter.TimeZone})"
                : Listed("alerts of kind ", Kinds.Select(AlertWords.Word)) ?? "all alerts",
            Listed("jobs ", Jobs), Listed("with ", Labels), Listed("without ", ExceptLabels), Listed("owned by ", Owners), Listed("to ", To),
            Quiet is null ? null : $"quiet hours {Quiet}",
        ];
        return string.Join("; ", parts.OfType<string>());

        static string? Listed<T>(string before, IEnumerable<T> items) => string.Join(", ", items) is { Length: > 0 } text ? before + text : null;
    }

    // As MAILTO of a crontab has them.
    private static string[] EmailsOf(Owner owner) => owner.Email.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
}

/// <summary>The part of each day in which messages are held.</summary>
public sealed record QuietHours(TimeOnly From, TimeOnly To, string Zone)
{
    /// <summary>Reads <c>22:00-07:00</c>; null: it is not that.</summary>
    public static QuietHours? Parse(string text, string zone) =>
        text.Split('-', StringSplitOptions.TrimEntries) is [var first, var second]
        && DayTime.TryParse(first, out var from) && DayTime.TryParse(second, out var to) && from != to
            ? new QuietHours(from, to, zone)
            : null;

    /// <summary>Null: it is not quiet now.</summary>
    public DateTimeOffset? Until(DateTimeOffset now) => DayTime.Last(From, Zone, now) > DayTime.Last(To, Zone, now) ? DayTime.Next(To, Zone, now) : null;

    public override string ToString() => $"{DayTime.Text(From)}-{DayTime.Text(To)} {Zone}";
}
