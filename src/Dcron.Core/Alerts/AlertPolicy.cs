using Dcron.Core.Definitions;
using Dcron.Core.Schedules;

namespace Dcron.Core.Alerts;

/// <summary>The routing and timing of notifications. It holds no webhook URLs or secrets, which stay with the
/// sender.</summary>
public sealed record AlertPolicy(
    ImmutableArray<AlertChannel> Channels,
    TimeSpan GroupWait,
    TimeSpan MaxRetryDuration,
    TimeSpan NodeDownGracePeriod,
    int MaxOutputLines
)
{
    public AlertChannel? FindChannel(string name) => Channels.FirstOrDefault(channel => channel.Name == name);
}

/// <summary>A channel's routing rules. An alert must match every filter that is set: all labels, and one item of each
/// other list.</summary>
public sealed record AlertChannel(string Name, string Type, int MaxMessagesPerHour)
{
    /// <summary>The entry in <see cref="EmailRecipients"/> that means the job's owner.</summary>
    public const string OwnerRecipientKeyword = "owner";

    public ImmutableArray<string> EmailRecipients { get; init; } = [];

    /// <summary><c>*</c> is a wildcard.</summary>
    public ImmutableArray<string> JobNamePatterns { get; init; } = [];

    public ImmutableArray<JobLabel> RequiredLabels { get; init; } = [];

    public ImmutableArray<JobLabel> ExcludedLabels { get; init; } = [];

    /// <summary>Owner names or email addresses.</summary>
    public ImmutableArray<string> OwnerFilter { get; init; } = [];

    public ImmutableArray<AlertKind> KindFilter { get; init; } = [];

    public QuietHours? QuietHours { get; init; }

    /// <summary>If false, each alert is sent as a separate message.</summary>
    public bool GroupsAlerts { get; init; } = true;

    /// <summary>Applies to unacknowledged firing alerts. Zero disables reminders.</summary>
    public TimeSpan ReminderInterval { get; init; }

    /// <summary>If set, the channel receives the email digest on this schedule instead of alerts.</summary>
    public Schedule? DigestSchedule { get; init; }

    /// <summary>Whether the channel is treated as a pager, which is the case for an HTTP channel without grouping. Its
    /// template identifies an incident by a single subject, so a summary message carries only one job's key.</summary>
    internal bool IsPager => this is { Type: "http", GroupsAlerts: false };

    public bool AcceptsAlert(Alert alert)
    {
        if (DigestSchedule is not null)
            return false;
        if (!KindFilter.IsEmpty && !alert.Troubles.Any(KindFilter.Contains))
            return false;
        if (alert.IsAboutJob)
            return MatchesJobFilters(alert);

        // A channel with job filters gets node and cluster alerts only if it lists their kind.
        var hasJobFilter = !JobNamePatterns.IsEmpty || !RequiredLabels.IsEmpty || !OwnerFilter.IsEmpty;
        return !KindFilter.IsEmpty || !hasJobFilter;
    }

    public bool MatchesJobFilters(Alert alert)
    {
        return (JobNamePatterns.IsEmpty || JobNamePatterns.Any(alert.MatchesName))
            && RequiredLabels.All(HasLabel)
            && !ExcludedLabels.Any(HasLabel)
            && (OwnerFilter.IsEmpty || MatchesOwner(alert.Owner));

        bool HasLabel(JobLabel label) => alert.Labels.GetValueOrDefault(label.Name) == label.Value;
        bool MatchesOwner(Owner owner) =>
            OwnerFilter.Intersect([owner.Name, .. SplitEmails(owner)], StringComparer.OrdinalIgnoreCase).Any();
    }

    /// <summary>The values for <see cref="Delivery.To"/>. Owners get separate messages, so that they do not see other
    /// owners' jobs.</summary>
    public IEnumerable<string> GetRecipients(Owner owner)
    {
        var owners = EmailRecipients.Contains(OwnerRecipientKeyword)
            ? SplitEmails(owner).Except(EmailRecipients, StringComparer.OrdinalIgnoreCase)
            : [];
        return EmailRecipients is [OwnerRecipientKeyword] ? owners : owners.Prepend("");
    }

    public string DescribeFilters()
    {
        string?[] parts =
        [
            DigestSchedule is not null
                ? $"email digest, {ScheduleDescriber.Describe(DigestSchedule)} ({DigestSchedule.TimeZone})"
                : FormatList("alerts of kind ", KindFilter.Select(AlertKinds.ToName)) ?? "all alerts",
            FormatList("jobs ", JobNamePatterns),
            FormatList("with ", RequiredLabels),
            FormatList("without ", ExcludedLabels),
            FormatList("owned by ", OwnerFilter),
            FormatList("to ", EmailRecipients),
            QuietHours is null ? null : $"quiet hours {QuietHours}",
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
public sealed record QuietHours(TimeOnly StartTime, TimeOnly EndTime, string Zone)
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
    public DateTimeOffset? GetCurrentPeriodEnd(DateTimeOffset now) =>
        DayTime.LastOccurrence(StartTime, Zone, now) > DayTime.LastOccurrence(EndTime, Zone, now)
            ? DayTime.NextOccurrence(EndTime, Zone, now)
            : null;

    public override string ToString() => $"{DayTime.Format(StartTime)}-{DayTime.Format(EndTime)} {Zone}";
}
