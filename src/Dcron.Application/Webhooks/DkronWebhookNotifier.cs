using System.Globalization;
using Dcron.Application.Dkron;
using Dcron.Application.Notifications;

namespace Dcron.Application.Webhooks;

/// <summary>Calls Dkron's webhooks for the same executions that Dkron would call them for.</summary>
public sealed class DkronWebhookNotifier(
    DkronWebhooks webhooks,
    string nodeName,
    IDcronClient client,
    WebhookSender sender,
    TimeProvider clock
) : IExecutionNotifier
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(250);

    // Output reaches the history shortly after the result. After this timeout, the outcome is sent without it.
    private static readonly TimeSpan HistoryTimeout = TimeSpan.FromSeconds(30);

    public async Task NotifyStartedAsync(ExecutionId execution, CancellationToken cancel)
    {
        if (webhooks.OnStart is not { } webhook)
            return;
        var shown = ToDkronExecutions(await FindExecutionAsync(execution, cancel));
        if (shown.Count > 0)
            await sender.SendAsync(() => webhook.CreateRequest(ValueOf), execution, cancel);

        string ValueOf(string name) => GetVariable(name, shown, success: false);
    }

    public async Task NotifyEndedAsync(PendingNotification execution, CancellationToken cancel)
    {
        if (webhooks.OnEnd is not { } webhook)
            return;
        var since = clock.GetTimestamp();
        var view = await FindExecutionAsync(execution.Id, cancel);
        while (!IsFullyRecorded(view, execution) && clock.GetElapsedTime(since) < HistoryTimeout)
        {
            await Task.Delay(PollInterval, clock, cancel);
            view = await FindExecutionAsync(execution.Id, cancel);
        }

        var shown = ToDkronExecutions(view);
        if (shown.Count > 0)
            await sender.SendAsync(() => webhook.CreateRequest(ValueOf), execution.Id, cancel, RefreshAsync);

        string ValueOf(string name) => GetVariable(name, shown, execution.Outcome == Outcome.Succeeded);

        // Reloads the execution before a retry, so that output that has been deleted in the meantime is not sent.
        async Task RefreshAsync()
        {
            try
            {
                var fresh = await client.FindExecutionAsync(execution.Id, cancel);
                shown =
                    IsFullyRecorded(fresh, execution) && ToDkronExecutions(fresh) is { Count: > 0 } whole
                        ? whole
                        : shown.ConvertAll(one => one with { Output = null });
            }
            catch (SchedulerUnavailableException)
            {
                // Keep the output: it cannot be deleted while the scheduler is unavailable.
            }
        }
    }

    private async Task<ExecutionView?> FindExecutionAsync(ExecutionId id, CancellationToken cancel)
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

    private static bool IsFullyRecorded(ExecutionView? view, PendingNotification execution) =>
        view?.Outcome == execution.Outcome && view.Attempts.All(a => a.Result is not null);

    private static List<DkronExecution> ToDkronExecutions(ExecutionView? view)
    {
        var attempts = view?.Attempts ?? [];
        return [.. attempts.Select(DkronExecution.FromAttempt).OfType<DkronExecution>().OrderBy(e => e.StartedAt)];
    }

    private string GetVariable(string name, List<DkronExecution> executions, bool success)
    {
        var last = executions[^1];
        return name switch
        {
            "JobName" => last.ExecutionId.Job.Value,
            "ReportingNode" => nodeName,
            "StartTime" => FormatTime(executions[0].StartedAt),
            "FinishedAt" => FormatTime(last.FinishedAt),
            "Success" => FormatBool(success),
            "NodeName" => last.Node,
            "Output" => last.Output ?? "",
            "Report" => FormatReport(executions, success),
            _ => throw new ArgumentOutOfRangeException(nameof(name), name, "There is no such variable."),
        };
    }

    private string FormatReport(List<DkronExecution> executions, bool success)
    {
        string[] names = ["JobName", "ReportingNode", "StartTime", "FinishedAt", "Success", "NodeName", "Output"];
        string[] labels = ["Executed", "Reporting node", "Start time", "End time", "Success", "Node", "Output"];
        var lines = labels.Zip(names, (label, name) => $"{label}: {GetVariable(name, executions, success)}");
        var each = executions.Select(e =>
            $"\t[Node]: {e.Node} [Start]: {FormatTime(e.StartedAt)} [End]: {FormatTime(e.FinishedAt)} [Success]: {FormatBool(e.Success)}"
        );
        return string.Join('\n', lines.Concat(each)) + "\n";
    }

    private static string FormatBool(bool value) => value ? "true" : "false";

    // Go's time format. Year 1 means that the execution has not finished.
    private static string FormatTime(DateTimeOffset? time) =>
        (time ?? DateTimeOffset.MinValue).UtcDateTime.ToString(
            "yyyy-MM-dd HH:mm:ss.FFFFFFF '+0000 UTC'",
            CultureInfo.InvariantCulture
        );
}
