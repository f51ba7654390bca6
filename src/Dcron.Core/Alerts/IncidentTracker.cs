using Dcron.Core.Causes;
using Dcron.Core.Findings;

namespace Dcron.Core.Alerts;

/// <summary>Adds a run's error, output and nodes to an alert. Null leaves a firing alert unchanged.</summary>
public delegate Alert? AlertEnricher(Alert alert, bool isUpdate);

/// <summary>Turns the findings of one job, node or cluster condition into alerts, for one evaluation.</summary>
/// <param name="template">The fields that the subject's alerts share. No alert begins before its time.</param>
internal sealed class IncidentTracker(Watch known, Alert template, DateTimeOffset now) : IFindingLog
{
    // After this many errors, a job's output is taken to vary by itself, and only its exit code counts.
    private const int MaxDistinctErrors = 5,
        MaxKnownCauses = 20;

    private readonly Watch before = known;
    private readonly List<Alert> raised = [];

    public IncidentTracker(Watch known, DateTimeOffset now, string subject = "")
        : this(known, new Alert(default, subject, default, ""), now) { }

    public Watch State { get; set; } = known;

    public TimeSpan DampingPeriod { get; init; }

    public AlertEnricher Enrich { get; init; } = (alert, _) => alert;

    /// <summary>Selects the closed alerts that stay closed although their finding ends.</summary>
    public Func<Alert, bool> StaysClosed { get; init; } = _ => false;

    public AlertEntry Changes => State == before ? new() : new() { Watches = [State], Alerts = [.. raised] };

    public AlertEntry ForgetSubject() => new() { Forgotten = [State.Key], Alerts = [.. raised] };

    public bool IsOpen(AlertKind kind) => State.FindFiringAlert(kind) is not null;

    public void Open(Finding finding) => Open(CreateAlert([finding]));

    public void Update(Finding latest) => Update(CreateAlert([latest]));

    /// <summary>Opens or updates one alert for findings of the same kind.</summary>
    public void Report(List<Finding> findings)
    {
        Update(CreateAlert(findings));
        Open(CreateAlert(findings));
    }

    public void ApplyResult(DateTimeOffset at, Action apply)
    {
        var unchanged = State;
        apply();
        if (State != unchanged)
            State = State with { Seen = at };
    }

    public void MarkSeen(DateTimeOffset at) => State = State with { Seen = at };

    public void AwaitSuccess(Func<IOpenFinding, bool> isOver)
    {
        State = State with { Closed = State.Closed.RemoveAll(closed => isOver(closed)) };
        if (State.FindFiringAlert(AlertKind.Skipped) is { } open && isOver(open))
            Replace(open, open with { IsOngoing = false });
    }

    public void End(Func<IOpenFinding, bool> isOver, DateTimeOffset at, ExecutionId? execution = null)
    {
        State = State with { Closed = State.Closed.RemoveAll(closed => isOver(closed) && !StaysClosed(closed)) };
        var over = State.Open.Where(alert => alert.ClearedAt is null && isOver(alert)).ToList();
        if (DampingPeriod > TimeSpan.Zero && over is not [{ Kind: AlertKind.Paused }])
            over.ForEach(alert => Replace(alert, alert with { ClearedAt = at }));
        else if (over.Count > 0)
            Resolve(over, at, execution);
    }

    public void EndDamping(ExecutionId? success)
    {
        if (State.Open.Where(alert => alert.ClearedAt + DampingPeriod <= now).ToList() is [_, ..] over)
            Resolve(over, over.Max(alert => alert.ClearedAt!.Value), success);
    }

    public void Withdraw(Func<IOpenFinding, bool> isObsolete, string why)
    {
        State = State with { Closed = State.Closed.RemoveAll(closed => isObsolete(closed)) };
        if (State.Open.Where<Alert>(isObsolete).ToList() is [.., var last] obsolete)
            raised.Add(RemoveFiring(obsolete, last, now, why) with { IsClosed = true });
    }

    /// <summary>Ends the firing alerts, and keeps their causes from firing again.</summary>
    public void Close(string why)
    {
        var closed = State.Closed.AddRange(State.Open.Where(open => open.ClearedAt is null).Select(Remember));
        Withdraw(_ => true, why);
        State = State with { Closed = closed };

        // A quoted error may hold a password, and nobody would look for it here. The latest causes come first, and
        // each failed node has one.
        Alert Remember(Alert open) =>
            open with
            {
                ClearedAt = now,
                Cause = AlertFormatter.WithoutOutput(open) == open ? open.Cause : "",
                KnownCauses =
                    open.IsAboutJob && open.KnownCauses.Length <= MaxDistinctErrors
                        ? [.. GetCauses(open, []).Take(Math.Max(1, open.NodeCount))]
                        : open.KnownCauses,
            };
    }

    public void Replace(Alert old, Alert updated) => State = State with { Open = State.Open.Replace(old, updated) };

    public static long Hash(string text) => (uint)StableHash.Compute(text);

    private static ImmutableArray<long> GetCauses(Alert alert, ImmutableArray<long> known)
    {
        if (alert.Kind != AlertKind.Failed)
            return alert.IsAboutJob ? [Hash(alert.Reason.ToCode())] : alert.KnownCauses;

        // The summary of a run on several nodes has supplied its causes.
        if (alert is { NodeCount: > 0, KnownCauses.IsEmpty: false })
            return known.Length >= MaxKnownCauses ? [] : alert.KnownCauses;
        var counted = known.Length >= MaxDistinctErrors ? AlertFormatter.WithoutOutput(alert) : alert;
        return [Hash(CauseGrouping.ToRecurrenceKey(counted.Cause))];
    }

    private static bool IsNews(Alert latest, Alert known) =>
        GetCauses(latest, known.KnownCauses).Except(known.KnownCauses).Any()
        || latest.NodeCount > 2 * Math.Max(1, known.NodeCount);

    private static bool HasMoved(Alert latest, Alert closed) =>
        latest is { IsAboutJob: true, NodeCount: > 0 } && latest.Node != closed.Node;

    private static Alert GuessKnownCauses(Alert old, Alert latest) =>
        old.IsAboutJob ? latest with { KnownCauses = GetCauses(old, []) } : latest;

    private void Open(Alert alert)
    {
        if (State.FindFiringAlert(alert.Kind) is { ClearedAt: not null } damped)
            Replace(damped, damped with { ClearedAt = null });
        else if (!State.Open.Concat(State.Closed).Any(other => other.Kind == alert.Kind))
            Raise(Enrich(alert, isUpdate: false) ?? alert);
    }

    private void Raise(Alert alert)
    {
        raised.Add(alert with { KnownCauses = GetCauses(alert, []) });
        var closed = State.Closed.RemoveAll(other => other.Kind == alert.Kind && !StaysClosed(other));
        State = State with { Open = State.Open.Add(ToFiring(raised[^1])), Closed = closed };
    }

    private void Update(Alert alert)
    {
        var firing = State.FindFiringAlert(alert.Kind);
        var closed = State.Closed.RemoveAll(other => other.Kind != alert.Kind);
        // A run on several nodes can alert before it ends, and then has more to report.
        var hasNewResults = firing is { Kind: AlertKind.Failed, NodeCount: > 0 } && alert.At > State.Seen;
        var isSameRun = alert.Execution.Length > 0 && alert.Execution == firing?.Execution && !hasNewResults;
        // An ongoing problem explains the skips that it causes.
        if ((firing ?? closed.FirstOrDefault()) is not { } last || (last.IsOngoing && !alert.IsOngoing) || isSameRun)
            return;
        if (Enrich(alert, isUpdate: true) is not { } latest)
            return;
        if (closed.FirstOrDefault(other => !IsNews(latest, other) && !HasMoved(latest, other)) is { } accepted)
        {
            // An accepted failure is the job's normal result, so it ends what a success would.
            if (latest.Kind == AlertKind.Failed)
                End(
                    open => open is { IsOngoing: false, Kind: <= AlertKind.Skipped } && !accepted.Equals(open),
                    latest.At
                );
            return;
        }

        if (firing is null)
        {
            Raise(latest);
            return;
        }

        var causes = GetCauses(latest, firing.KnownCauses);
        latest = latest with { KnownCauses = [.. causes.Union(firing.KnownCauses.Take(MaxKnownCauses))] };
        var stored = ToFiring(latest) with { At = firing.At, ClearedAt = firing.ClearedAt };
        if (IsNews(latest, firing.IsFromEarlierRelease ? GuessKnownCauses(firing, latest) : firing))
        {
            raised.Add(latest);
            Replace(firing, stored);
        }
        else if ((stored.Cause, stored.IsOngoing) != (firing.Cause, firing.IsOngoing))
            Replace(firing, stored with { NodeCount = firing.NodeCount });
    }

    private static Alert ToFiring(Alert alert) => alert.TruncateForStorage() with { Output = "", Downstream = [] };

    private Alert CreateAlert(List<Finding> findings)
    {
        var first = findings[0];
        var isOngoing = first.Code == FindingCode.ForReason(first.Reason).Ongoing;
        var causes = findings.Select(one => isOngoing || one.JobName is null ? one.CauseAndRemedy : one.Cause);
        var nodes = findings.SelectMany(one => one.Nodes).Distinct().ToList();
        return template with
        {
            Kind = first.Code.Alert!.Value,
            At = Instants.Later(first.Since ?? now, template.At),
            Cause = string.Join(" | ", causes),
            Execution = first.Execution?.ToString() ?? "",
            Reason = first.Reason,
            IsOngoing = isOngoing,
            Node = nodes is [var node] && !first.Code.Alert.Value.IsOutage() ? node : "",
            NodeCount = nodes.Count,
            KnownCauses =
                first.Code.Alert == AlertKind.Failed
                    ? []
                    : [.. findings.Select(one => Hash(ClusterAlerts.GetCauseKey(one))).Distinct()],
        };
    }

    private void Resolve(List<Alert> over, DateTimeOffset at, ExecutionId? execution)
    {
        var recovery = RemoveFiring(over, template, at, AlertFormatter.FormatRecoveryCause(at - over[0].At));
        raised.Add(recovery with { Execution = execution?.ToString() ?? "" });
    }

    private Alert RemoveFiring(List<Alert> over, Alert subject, DateTimeOffset at, string cause)
    {
        State = State with { Open = State.Open.RemoveRange(over) };
        return new(AlertKind.Recovered, over[0].Subject, at, cause)
        {
            Was = [.. over.Select(alert => alert.Kind)],
            Labels = subject.Labels,
            Owner = subject.Owner,
            ShortName = subject.ShortName,
            LineNode = over[0].LineNode,
            Node = over[0].IsAboutJob ? "" : over[0].Node,
        };
    }
}
