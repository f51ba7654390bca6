using System.Globalization;
using Dcron.Actors.Client;
using Dcron.Actors.Protocol;
using Dcron.Application.Dkron;
using Dcron.Application.Notifications;
using Dcron.Core.Executions;

namespace Dcron.Application.Webhooks;

/// <summary>Calls Dkron's webhooks for the same executions that Dkron would call them for.</summary>
public sealed class DkronNotices(DkronWebhooks webhooks, string nodeName, IDcronClient client, WebhookSender post, TimeProvider clock) : INotices
{
    private static readonly TimeSpan LookAgain = TimeSpan.FromMilliseconds(250);

    // Output reaches the history shortly after the result. After this timeout, the outcome is sent without it.
    private static readonly TimeSpan HistoryWithin = TimeSpan.FromSeconds(30);

    public async Task StartedAsync(ExecutionId execution, CancellationToken cancel)
    {
        if (webhooks.Before is not { } webhook) return;
        var shown = Executions(await FindAsync(execution, cancel));
        if (shown.Count > 0) await post.SendAsync(() => webhook.Fill(name => Value(name, shown, success: false)), execution, cancel);
    }

    public async Task EndedAsync(OwedEnd execution, CancellationToken cancel)
    {
        if (webhooks.After is not { } webhook) return;
        var since = clock.GetTimestamp();
        var view = await FindAsync(execution.Id, cancel);
        while (!IsWhole(view, execution) && clock.GetElapsedTime(since) < HistoryWithin)
        {
            await Task.Delay(LookAgain, clock, cancel);
            view = await FindAsync(execution.Id, cancel);
        }

        var shown = Executions(view);
        if (shown.Count == 0) return;
        await post.SendAsync(() => webhook.Fill(name => Value(name, shown, execution.Outcome == Outcome.Succeeded)), execution.Id, cancel, RefreshAsync);

        // The output may have been deleted meanwhile.
        async Task RefreshAsync()
        {
            try
            {
                var fresh = await client.FindExecutionAsync(execution.Id, cancel);
                shown = IsWhole(fresh, execution) && Executions(fresh) is { Count: > 0 } whole ? whole : shown.ConvertAll(one => one with { Output = null });
            }
            catch (SchedulerUnavailableException)
            {
                // Keep the output: it cannot be deleted while the scheduler is unavailable.
            }
        }
    }

    private async Task<ExecutionView?> FindAsync(ExecutionId id, CancellationToken cancel)
    {
        try
        {
            return await client.FindExecutionAsync(id, cancel);
        }
        catch (SchedulerUnavailableException)
        {
            return null;
        }
    }

    private static bool IsWhole(ExecutionView? view, OwedEnd execution) => view?.Outcome == execution.Outcome && view.Attempts.All(a => a.Result is not null);

    private static List<DkronExecution> Executions(ExecutionView? view) =>
        [.. (view?.Attempts ?? []).Select(DkronExecution.From).OfType<DkronExecution>().OrderBy(e => e.Started)];

    private string Value(string name, List<DkronExecution> executions, bool success)
    {
        var last = executions[^1];
        return name switch
        {
            "JobName" => last.Of.Job.Value,
            "ReportingNode" => nodeName,
            "StartTime" => Time(executions[0].Started),
            "FinishedAt" => Time(last.Finished),
            "Success" => Word(success),
            "NodeName" => last.Node,
            "Output" => last.Output ?? "",
            "Report" => Report(executions, success),
            _ => throw new ArgumentOutOfRangeException(nameof(name), name, "There is no such variable."),
        };
    }

    private string Report(List<DkronExecution> executions, bool success)
    {
        string[] names = ["JobName", "ReportingNode", "StartTime", "FinishedAt", "Success", "NodeName", "Output"];
        string[] labels = ["Executed", "Reporting node", "Start time", "End time", "Success", "Node", "Output"];
        var lines = labels.Zip(names, (label, name) => $"{label}: {Value(name, executions, success)}");
        var each = executions.Select(e => $"\t[Node]: {e.Node} [Start]: {Time(e.Started)} [End]: {Time(e.Finished)} [Success]: {Word(e.Success)}");
        return string.Join('\n', lines.Concat(each)) + "\n";
    }

    private static string Word(bool value) => value ? "true" : "false";

    // Go's time format. Year 1 means that the execution has not finished.
    private static string Time(DateTimeOffset? time) => (time ?? DateTimeOffset.MinValue).UtcDateTime.ToString("yyyy-MM-dd HH:mm:ss.FFFFFFF '+0000 UTC'", CultureInfo.InvariantCulture);
}
