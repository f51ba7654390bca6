using Dcron.Core.Definitions;

namespace Dcron.Core.Alerts;

/// <summary>A request to the alert store. Every request is answered with <see cref="AlertsShown"/>.</summary>
public abstract record AlertQuestion;

/// <param name="Labels">Restricts the result to alerts of jobs with all of these labels.</param>
/// <param name="Job">A job name, or empty for all.</param>
/// <param name="Before">Returns only alerts older than this ID. Empty for the latest.</param>
public sealed record ShowAlerts(ImmutableArray<JobLabel> Labels, string Job, string Before, int Limit) : AlertQuestion
{
    /// <summary>Text to find in the subject, kind or cause.</summary>
    public string Search { get; init; } = "";
}

/// <summary>Sends a test alert. The reply has the resulting deliveries and the channels.</summary>
/// <param name="Channel">A channel name, or empty for all.</param>
/// <param name="Job">The job that the labels and owner belong to, or empty for none.</param>
public sealed record TestAlert(
    string Channel,
    string Job,
    ImmutableSortedDictionary<string, string> Labels,
    Owner Owner
) : AlertQuestion
{
    /// <inheritdoc cref="Alert.ShortName"/>
    public string ShortName { get; init; } = "";

    /// <inheritdoc cref="Alert.LineNode"/>
    public string LineNode { get; init; } = "";
}

/// <summary>Records alerts that a node sent on its own during a scheduler or store outage, so that they are listed with
/// the others.</summary>
public sealed record RecordAlerts(ImmutableArray<Alert> Alerts, ImmutableArray<Delivery> Deliveries) : AlertQuestion;

/// <param name="Gets">A description of the channel's filters.</param>
public sealed record ChannelView(string Name, string Type, string Gets);

/// <summary>A view of an <see cref="AlertState"/> for display, newest first.</summary>
public sealed record AlertsShown
{
    /// <summary>The limit for both past and firing alerts, because the reply is a single message.</summary>
    public const int MaxAlertsShown = 100;

    /// <summary>If empty, alerts still fire, but no notifications are sent.</summary>
    public ImmutableArray<ChannelView> Channels { get; init; } = [];

    public ImmutableArray<Alert> Open { get; init; } = [];

    public int OpenCount { get; init; }

    public ImmutableArray<Alert> Alerts { get; init; } = [];

    /// <summary>True if there are older alerts.</summary>
    public bool More { get; init; }

    /// <summary>Each delivery lists only those of its alerts that are in this view.</summary>
    public ImmutableArray<Delivery> Deliveries { get; init; } = [];

    public ImmutableArray<Silence> Silences { get; init; } = [];

    /// <summary>False if the active scheduler runs a release without silences and acknowledgements.</summary>
    public bool SupportsSilences { get; init; }

    public bool SupportsClosing { get; init; }

    public IEnumerable<Delivery> GetDeliveries(Alert alert) =>
        Deliveries.Where(delivery => delivery.Alerts.Contains(alert.Id));

    public static AlertsShown FromPolicy(AlertPolicy policy) =>
        new() { Channels = [.. policy.Channels.Select(c => new ChannelView(c.Name, c.Type, c.DescribeFilters()))] };

    public static AlertsShown FromState(AlertState state, AlertPolicy policy, ShowAlerts asked, DateTimeOffset now)
    {
        var open = state.StatesBySubject.Values.SelectMany(watch => watch.Open).Where(MatchesQuery).ToList();
        var alerts = state.Alerts.Values.Where(alert => MatchesQuery(alert) && IsBeforeCursor(alert)).ToList();
        ImmutableArray<Alert> page = [.. alerts.TakeLast(Math.Min(asked.Limit, MaxAlertsShown)).Reverse()];
        var ids = page.Select(alert => alert.Id).ToHashSet();
        var waits = DeliveryScheduler
            .GetNextDeliveries(state, policy, now)
            .ToDictionary(t => t.Delivery.Id, t => t.At > now ? $"{t.Why} until {Instants.Format(t.At)}" : "");
        var newestFirst = open.OrderByDescending(alert => alert.At)
            .ThenBy(alert => alert.Subject, StringComparer.Ordinal);
        var deliveries = state.Deliveries.Values.Reverse().Take(2 * AlertState.MaxRetainedDeliveries);
        return FromPolicy(policy) with
        {
            Open = [.. newestFirst.Take(MaxAlertsShown).Select(WithCurrentStatus)],
            Silences = state.GetActiveSilences(asked.Labels, now),
            SupportsSilences = true,
            SupportsClosing = true,
            OpenCount = open.Count,
            Alerts = page,
            More = alerts.Count > page.Length,
            Deliveries = [.. deliveries.Select(ForDisplay)],
        };

        bool IsBeforeCursor(Alert alert) =>
            asked.Before.Length == 0 || string.CompareOrdinal(alert.Id, asked.Before) < 0;

        Alert WithCurrentStatus(Alert alert) =>
            alert with
            {
                Cause = AlertFormatter.FormatCurrentCause(alert),
                SilencedUntil = state.FindSilence(alert, now)?.Until,
            };

        bool MatchesQuery(Alert alert) =>
            (asked.Job.Length == 0 || alert.Job == asked.Job)
            && alert.HasLabels(asked.Labels)
            && SearchableTexts(alert).Any(text => text.Contains(asked.Search, StringComparison.OrdinalIgnoreCase));

        // The cause of a skip can name upstream jobs, so it is excluded from searches by label-scoped callers.
        string[] SearchableTexts(Alert alert) =>
            [
                alert.Subject,
                alert.Kind.ToName(),
                alert.Kind == AlertKind.Skipped && !asked.Labels.IsEmpty ? "" : alert.Cause,
            ];

        Delivery ForDisplay(Delivery delivery)
        {
            var isFirstAttempt = delivery is { State: DeliveryState.Sending, Detail: "" };
            var wait = waits.GetValueOrDefault(delivery.Id, "queued behind an earlier message");
            string[] details = [delivery.Detail, delivery.IsOver || isFirstAttempt ? "" : wait];
            return delivery with
            {
                Alerts = [.. delivery.Alerts.Where(ids.Contains)],
                Detail = string.Join("; ", details.Where(text => text.Length > 0)),
            };
        }
    }
}
