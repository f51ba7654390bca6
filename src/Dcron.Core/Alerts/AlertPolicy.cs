using Dcron.Core.Definitions;
using Dcron.Core.Schedules;

namespace Dcron.Core.Alerts;

/// <summary>
/// The routing and timing of notifications. It holds no webhook URLs or secrets, which stay with the sender.
/// </summary>
public sealed record AlertPolicy(
    ImmutableArray<AlertChannel> Channels,
    TimeSpan GroupWait,
    TimeSpan RetryFor,
    TimeSpan NodeGrace,
    int OutputLines
)
{
    public AlertChannel? Find(string name) => Channels.FirstOrDefault(channel => channel.Name == name);
}

/// <summary>
/// A channel's routing rules. An alert must match every filter that is set: all labels, and one item of each other
/// list.
/// </summary>
public sealed record AlertChannel(string Name, string Type, int PerHour)
{
    /// <summary>The entry in <see cref="To"/> that means the job's owner.</summary>
    public const string OwnerKeyword = "owner";

    public ImmutableArray<string> To { get; init; } = [];

    /// <summary><c>*</c> is a wildcard.</summary>
    public ImmutableArray<string> Jobs { get; init; } = [];

    public ImmutableArray<JobLabel> Labels { get; init; } = [];

    public ImmutableArray<JobLabel> ExceptLabels { get; init; } = [];

    /// <summary>Owner names or email addresses.</summary>
    public ImmutableArray<string> Owners { get; init; } = [];

    public ImmutableArray<AlertKind> Kinds { get; init; } = [];

    public QuietHours? Quiet { get; init; }

    /// <summary>If false, each alert is sent as a separate message.</summary>
    public bool GroupsAlerts { get; init; } = true;

    /// <summary>Applies to unacknowledged firing alerts. Zero disables reminders.</summary>
    public TimeSpan Repeat { get; init; }

    /// <summary>If set, the channel receives the email digest on this schedule instead of alerts.</summary>
    public Schedule? Digest { get; init; }

    /// <summary>True for an ungrouped HTTP channel. Its template identifies the incident by a single subject, so a
    /// summary message carries only one job's key.</summary>
    internal bool IsPager => this is { Type: "http", GroupsAlerts: false };

    public bool Accepts(Alert alert)
    {
        if (Digest is not null)
            return false;
        if (!Kinds.IsEmpty && !alert.Troubles.Any(Kinds.Contains))
            return false;
        if (alert.IsAboutJob)
            return Covers(alert);

        // A channel with job filters gets node and cluster alerts only if it lists their kind.
        var hasJobFilter = !Jobs.IsEmpty || !Labels.IsEmpty || !Owners.IsEmpty;
        return !Kinds.IsEmpty || !hasJobFilter;
    }

    public bool Covers(Alert alert)
    {
        return (Jobs.IsEmpty || Jobs.Any(alert.MatchesName))
            && Labels.All(HasLabel)
            && !ExceptLabels.Any(HasLabel)
            && (
                Owners.IsEmpty
                || Owners
                    .Intersect([alert.Owner.Name, .. SplitEmails(alert.Owner)], StringComparer.OrdinalIgnoreCase)
                    .Any()
            );

        bool HasLabel(JobLabel label) => alert.Labels.GetValueOrDefault(label.Name) == label.Value;
    }

    /// <summary>
    /// The values for <see cref="Delivery.To"/>. Owners get separate messages, so that they do not see other owners'
    /// jobs.
    /// </summary>
    public IEnumerable<string> GetRecipients(Owner owner)
    {
        var owners = To.Contains(OwnerKeyword) ? SplitEmails(owner).Except(To, StringComparer.OrdinalIgnoreCase) : [];
        return To is [OwnerKeyword] ? owners : owners.Prepend("");
    }

    public string Describe()
    {
        string?[] parts =
        [
            Digest is not null
                ? $"email digest, {ScheduleWords.Describe(Digest)} ({Digest.TimeZone})"
                : FormatList("alerts of kind ", Kinds.Select(AlertWords.ToName)) ?? "all alerts",
            FormatList("jobs ", Jobs),
            FormatList("with ", Labels),
            FormatList("without ", ExceptLabels),
            FormatList("owned by ", Owners),
            FormatList("to ", To),
            Quiet is null ? null : $"quiet hours {Quiet}",
        ];
        return string.Join("; ", parts.OfType<string>());

        static string? FormatList<T>(string before, IEnumerable<T> items) =>
            string.Join(", ", items) is { Length: > 0 } text ? before + text : null;
    }

    // Comma-separated, as in a crontab's MAILTO.
    private static string[] SplitEmails(Owner owner) =>
        owner.Email.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
}

/// <summary>The daily period during which notifications are delayed.</summary>
public sealed record QuietHours(TimeOnly From, TimeOnly To, string Zone)
{
    /// <summary>Parses a range such as <c>22:00-07:00</c>. Null if it is invalid.</summary>
    public static QuietHours? Parse(string text, string zone) =>
        text.Split('-', StringSplitOptions.TrimEntries) is [var first, var second]
        && DayTime.TryParse(first, out var from)
        && DayTime.TryParse(second, out var to)
        && from != to
            ? new QuietHours(from, to, zone)
            : null;

    /// <summary>Null outside quiet hours.</summary>
    public DateTimeOffset? ActiveUntil(DateTimeOffset now) =>
        DayTime.LastOccurrence(From, Zone, now) > DayTime.LastOccurrence(To, Zone, now)
            ? DayTime.NextOccurrence(To, Zone, now)
            : null;

    public override string ToString() => $"{DayTime.Format(From)}-{DayTime.Format(To)} {Zone}";
}
