using Dcron.Core.Definitions;

namespace Dcron.Core.Alerts;

/// <summary>Records that someone is working on a firing alert. It stops reminders until the alert resolves.</summary>
public sealed record Acknowledgement(DateTimeOffset At, string By, string Reason);

/// <summary>
/// Sets or removes an acknowledgement. The reply lists the affected alerts in <see cref="AlertsShown.Open"/>.
/// </summary>
/// <param name="Labels">Restricts the request to alerts of jobs with all of these labels.</param>
/// <param name="Subject">The name of a job or a node, or the code of a degraded alert.</param>
/// <param name="Acknowledgement">Null to remove the acknowledgement.</param>
public sealed record AcknowledgeAlerts(
    ImmutableArray<JobLabel> Labels,
    string Subject,
    bool IsNode,
    Acknowledgement? Acknowledgement
) : AlertQuestion
{
    /// <summary>Also ends the alerts until their cause changes.</summary>
    public bool Closes { get; init; }
}

/// <summary>Adds a silence. The reply lists it in <see cref="AlertsShown.Silences"/>, unless the limit is
/// reached.</summary>
public sealed record AddSilence(Silence Silence) : AlertQuestion
{
    /// <summary>The labels to which the caller is limited. Such a caller gets only a share of
    /// <see cref="Silence.MaxActiveSilences"/>.</summary>
    public ImmutableArray<JobLabel> Scope { get; init; } = [];
}

/// <summary>Removes a job's output excerpts from alerts.</summary>
/// <param name="Execution">An execution ID, or empty for all of the job's executions.</param>
public sealed record DeleteAlertOutput(string Job, string Execution) : AlertQuestion;

/// <summary>Removes a silence. The reply lists it in <see cref="AlertsShown.Silences"/> if it existed.</summary>
/// <param name="Labels">Restricts the request to a silence that is limited to all of these labels.</param>
public sealed record RemoveSilence(ImmutableArray<JobLabel> Labels, string Id) : AlertQuestion;

/// <summary>The entry to store for a request, and the reply.</summary>
public readonly record struct AlertDecision(AlertEntry Entry, AlertsShown Answer);

/// <summary>The rules for acknowledgements, silences and output deletion.</summary>
public static class AlertCommandRules
{
    public static AlertDecision DecideAcknowledgement(AlertState state, AcknowledgeAlerts asked)
    {
        var watches = state
            .StatesBySubject.Values.Where(watch => watch.Open.Any(Matches))
            .Select(watch => watch with { Open = [.. watch.Open.Select(Acknowledge)] })
            .ToImmutableArray();
        var affected = watches.SelectMany(watch => watch.Open).Where(Matches);
        var entry = asked.Closes ? AlertEntry.Merge([.. watches.Select(Close)]) : new AlertEntry { Watches = watches };
        return new(entry, new AlertsShown { Open = [.. affected] });

        AlertEntry Close(Watch watch)
        {
            var (at, by, reason) = asked.Acknowledgement!;
            var tracker = new IncidentTracker(watch, at);
            tracker.Close($"closed{(by.Length > 0 ? $" by {by}" : "")}{(reason.Length > 0 ? $": {reason}" : "")}");
            return tracker.Changes;
        }

        Alert Acknowledge(Alert alert) => Matches(alert) ? alert with { Acknowledged = asked.Acknowledgement } : alert;

        bool Matches(Alert alert) =>
            (alert.Subject == asked.Subject || (asked.IsNode && alert.Node.Length > 0 && alert.Node == asked.Subject))
            && alert.IsAboutJob != asked.IsNode
            && alert.HasLabels(asked.Labels);
    }

    public static AlertDecision DecideAddSilence(AlertState state, AddSilence asked, DateTimeOffset now)
    {
        var expired = state.Silences.Values.Where(silence => silence.Until <= now).ToList();
        var active = state.Silences.Values.Except(expired).ToList();
        // Silences by the same creator also count towards the caller's share, because a token can create tokens with
        // other label scopes.
        bool IsOwn(Silence silence) =>
            silence.IsLimitedToLabels(asked.Scope) || silence.Subject == asked.Silence.Subject;
        var own = asked.Scope.IsEmpty ? 0 : active.Count(IsOwn);
        var hasRoom = FairShare.AllowsOneMore(own, active.Count, Silence.MaxActiveSilences);
        ImmutableArray<Silence> added = hasRoom ? [asked.Silence] : [];
        var entry = new AlertEntry { Silences = added, Forgotten = [.. expired.Select(silence => silence.RemovalKey)] };
        return new(entry, new AlertsShown { Silences = added });
    }

    /// <summary>Removes output excerpts from alerts. Pending notifications refer to alerts by ID, so they lose the
    /// output too.</summary>
    public static AlertDecision DecideDeleteOutput(AlertState state, DeleteAlertOutput asked)
    {
        var watch = state.StatesBySubject.GetValueOrDefault(asked.Job);
        var entry = new AlertEntry
        {
            Alerts = [.. state.Alerts.Values.Where(HasOutput).Select(AlertFormatter.WithoutOutput)],
            Watches = watch?.Open.Any(HasOutput) == true ? [watch with { Open = [.. watch.Open.Select(Strip)] }] : [],
        };
        return new(entry, new AlertsShown());

        Alert Strip(Alert alert) => HasOutput(alert) ? AlertFormatter.WithoutOutput(alert) : alert;

        bool HasOutput(Alert alert) =>
            alert.Job == asked.Job
            && (asked.Execution.Length == 0 || alert.Execution == asked.Execution)
            && AlertFormatter.WithoutOutput(alert) != alert;
    }

    public static AlertDecision DecideRemoveSilence(AlertState state, RemoveSilence asked, DateTimeOffset now)
    {
        var removed = state.GetActiveSilences(asked.Labels, now).RemoveAll(silence => silence.Id != asked.Id);
        var entry = new AlertEntry { Forgotten = [.. removed.Select(silence => silence.RemovalKey)] };
        return new(entry, new AlertsShown { Silences = removed });
    }

    /// <summary>Forgets the other cluster's incidents and unsent messages, and silences all alerts.</summary>
    public static AlertEntry SilenceAdoptedStore(AlertState state, DateTimeOffset at) =>
        new()
        {
            Floor = at,
            Forgotten = [.. state.StatesBySubject.Keys],
            Deliveries = [.. state.Deliveries.Values.Where(one => !one.IsOver).Select(one => one.Withdraw())],
            Silences =
            [
                new(
                    "adopted",
                    at,
                    at + Silence.MaxDuration,
                    "store recovery",
                    "the store is a copy of another cluster's"
                ),
            ],
        };
}
