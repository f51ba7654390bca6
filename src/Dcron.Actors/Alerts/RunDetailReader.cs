namespace Dcron.Actors.Alerts;

/// <summary>Reads the output and nodes of the runs that alerts are about. A job may fail every second, so a firing alert
/// is updated only every few seconds, and each run is read once.</summary>
internal sealed class RunDetailReader(AlertDependencies alerting)
{
    private static readonly TimeSpan UpdateInterval = TimeSpan.FromSeconds(5);

    private readonly ConcurrentDictionary<(string Job, AlertKind), (string Run, DateTimeOffset At)> lastUpdates = [];
    private readonly ConcurrentDictionary<(string Run, AlertKind), Alert> results = [];
    private DateTimeOffset now;

    public List<Func<CancellationToken, Task>> PendingReads { get; } = [];

    public void BeginEvaluation(DateTimeOffset at)
    {
        // Forgetting costs one more read per firing job, and drops the jobs that no longer fire.
        if (at.Date != now.Date)
            lastUpdates.Clear();
        now = at;
        results.Clear();
        PendingReads.Clear();
    }

    public Alert? Request(JobDefinition job, Alert alert, bool isUpdate)
    {
        if (alert.Execution.Length == 0)
            return alert;
        var (run, at) = lastUpdates.GetValueOrDefault((alert.Subject, alert.Kind));
        // A run that failed on some nodes before it ended is read again for its later results.
        var version = alert.Kind == AlertKind.Failed ? $"{alert.Execution} {alert.At.UtcTicks}" : alert.Execution;
        if (isUpdate && (run == version || (now - at).Duration() < UpdateInterval))
            return null;
        PendingReads.Add(async cancel =>
        {
            // A read that fails is not repeated either, or a history that is down would delay every evaluation.
            if (isUpdate)
                lastUpdates[(alert.Subject, alert.Kind)] = (version, now);
            if (await ReadAsync(job, alert, cancel) is { } enriched)
                results[(alert.Execution, alert.Kind)] = enriched;
        });
        return null;
    }

    public Alert? GetResult(Alert alert, bool isUpdate) =>
        alert.Execution.Length == 0 ? alert : results.GetValueOrDefault((alert.Execution, alert.Kind));

    private async Task<Alert?> ReadAsync(JobDefinition job, Alert alert, CancellationToken cancel)
    {
        if (alert.Kind is not (AlertKind.Failed or AlertKind.Lost or AlertKind.TooLong or AlertKind.TooShort))
            return alert;
        var run = await alerting
            .GetClient()
            .FindExecutionAsync(ExecutionId.Parse(alert.Execution), cancel, OutputScope.ForJob(job));
        var outcome = alert.Kind is AlertKind.Failed or AlertKind.Lost ? run?.OutcomeSoFar : run?.Outcome;
        if (
            run?.Attempts.MaxBy(a => (a.Result?.Outcome == outcome, a.Id.Node == run.Summary?.PrimaryNode, a.Id.Number))
            is not { } attempt
        )
            return null;
        var output = attempt.Output ?? "";
        if (attempt.State == AttemptState.Running)
        {
            var written = await alerting.GetClient().ReadOutputAsync(attempt.Id, 0, cancel).ToListAsync(cancel);
            output = string.Concat(written.Select(part => part.Text));
        }

        // Only the output of a command that exited explains the failure. Output cut off by a timeout, or an HTTP
        // response, does not.
        var hasExited = attempt.Result?.Outcome == Outcome.Failed && job.Work is ShellWork;
        var lines = alerting.Policy.MaxOutputLines;
        var quoted = AlertFormatter.WithOutput(alert with { Node = attempt.Id.Node }, output, lines, hasExited);
        if (job.Target.Nodes == 1)
            return quoted;
        var nodes = run.Summary?.Groups.Where(group => group.Outcome == outcome).Sum(group => group.Nodes.Length);
        return AlertFormatter.WithSummary(quoted with { NodeCount = nodes ?? 1 }, run, quotesOutput: lines > 0);
    }
}
