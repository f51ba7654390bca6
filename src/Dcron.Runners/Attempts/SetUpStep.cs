using Dcron.Runners.Platform;

namespace Dcron.Runners.Attempts;

/// <summary>A step that precedes the work itself, and may block.</summary>
public static class SetUpStep
{
    /// <exception cref="CannotStartException"/>
    public static async Task<T> RunAsync<T>(Run run, Func<T> step, CancellationToken stop)
    {
        try
        {
            return await BlockingCalls.RunAsync(run.Attempt.Id.Execution.Job, run.Clock, step, stop);
        }
        catch (CannotStartException fault) when (stop.IsCancellationRequested)
        {
            // Log the cause, because a stopped attempt's reason only names the timeout or cancellation.
            run.Output.Append($"[not started: {fault.Message}]\n");
            throw;
        }
    }
}
