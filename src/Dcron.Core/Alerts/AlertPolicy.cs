using System.Collections.Immutable;
using Dcron.Core.Definitions;
using Dcron.Core.Schedules;

namespace Dcron.Core.Alerts;

/// <summary>The routing and timing of notifications. It holds no webhook URLs or secrets, which stay with the sender.</summary>
public sealed record AlertPolicy(ImmutableArray<AlertChannel> Channels, TimeSpan GroupWait, TimeSpan RetryFor, TimeSpan NodeGrace, int OutputLines)
{
    public AlertChannel? Find(string name) => Channels.FirstOrDefault(channel => channel.Name == name);
}

/// <summary>A channel's routing rules. An alert must match every filter that is set: all labels, and one item of each other list.</summary>
public sealed record AlertChannel(string Name, string Type, int PerHour)
{
    /// <summary>The entry in <see cref="To"/> that means the job's owner.</summary>
    public const string OwnerWord = "owner";

    /// <summary>Email recipients.</summary>
    public ImmutableArray<string> To { get; init; } = [];

    /// <summary>Job names, in which <c>*</c> is a wildcard.</summary>
    public ImmutableArray<string> Jobs { get; init; } = [];

    public ImmutableArray<JobLabel> Labels { get; init; } = [];

    public ImmutableArray<JobLabel> ExceptLabels { get; init; } = [];

    /// <summary>Owner names or email addresses.</summary>
    public ImmutableArray<string> Owners { get; init; } = [];

    public ImmutableArray<AlertKind> Kinds { get; init; } = [];

    public QuietHours? Quiet { get; init; }

    /// <summary>If false, each alert is sent as a separate message.</summary>
    public bool Groups { get; init; } = true;

    /// <summary>The reminder interval for unacknowledged firing alerts. Zero disables reminders.</summary>
    public TimeSpan Repeat { get; init; }

    /// <summary>If set, the channel receives the email digest on this schedule instead of alerts.</summary>
    public Schedule? Letter { get; init; }

    /// <summary>A pager's template describes one subject, which identifies the incident. A summary message therefore carries only one job's key.</summary>
    internal bool IsPager => this is { Type: "http", Groups: false };

    public bool Wants(Alert alert)
    {
        if (Letter is not null) return false;
        if (!Kinds.IsEmpty && !alert.Troubles.Any(Kinds.Contains)) return false;
        if (alert.IsAboutJob) return Covers(alert);

        // A channel with job filters gets node and cluster alerts only if it lists their kind.
        var hasJobFilter = !Jobs.IsEmpty || !Labels.IsEmpty || !Owners.IsEmpty;
        return !Kinds.IsEmpty || !hasJobFilter;
    }

    /// <summary>Whether the alert's job matches this channel's filters.</summary>
    public bool Covers(Alert alert)
    {
        return (Jobs.IsEmpty || Jobs.Any(alert.IsNamed))
            && Labels.All(Has) && !ExceptLabels.Any(Has)
            && (Owners.IsEmpty || Owners.Intersect([alert.Owner.Name, .. EmailsOf(alert.Owner)], StringComparer.OrdinalIgnoreCase).Any());

        bool Has(JobLabel label) => alert.Labels.GetValueOrDefault(label.Name) == label.Value;
    }

    /// <summary>The values for <see cref="Delivery.To"/>. Owners get separate messages, so that they do not see other owners' jobs.</summary>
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

    // Comma-separated, as in a crontab's MAILTO.
    private static string[] EmailsOf(Owner owner) => owner.Email.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
}

/// <summary>The daily period during which notifications are delayed.</summary>
public sealed record QuietHours(TimeOnly From, TimeOnly To, string Zone)
{
    /// <summary>Parses a range such as <c>22:00-07:00</c>. Null if it is invalid.</summary>
    public static QuietHours? Parse(string text, string zone) =>
        text.Split('-', StringSplitOptions.TrimEntries) is [var first, var second]
        && DayTime.TryParse(first, out var from) && DayTime.TryParse(second, out var to) && from != to
            ? new QuietHours(from, to, zone)
            : null;

    /// <summary>The end of the current quiet period, or null outside quiet hours.</summary>
    public DateTimeOffset? Until(DateTimeOffset now) => DayTime.Last(From, Zone, now) > DayTime.Last(To, Zone, now) ? DayTime.Next(To, Zone, now) : null;

    public override string ToString() => $"{DayTime.Text(From)}-{DayTime.Text(To)} {Zone}";
}
