using Dcron.Actors.Protocol;

namespace Dcron.Api.Ops;

/// <summary>Streams an ops command's output as plain text, line by line.</summary>
internal sealed class OpsOutputStream : IResult
{
    private readonly CancellationTokenSource cancellation;
    private readonly IAsyncEnumerator<string> lines;
    private readonly bool runsUntilCancelled;

    private OpsOutputStream(OpsCommand command, OpsArgumentValues values, CancellationTokenSource ended)
    {
        cancellation = ended;
        runsUntilCancelled = command.RunsUntilCancelled;
        lines = command.Handler(values, ended.Token).GetAsyncEnumerator(ended.Token);
    }

    /// <summary>Waits for the first line, unless the command is endless, so that an early error becomes a problem
    /// response instead of a truncated one.</summary>
    /// <exception cref="OpsRefusedException">The command cannot be executed.</exception>
    public static async Task<IResult> StartCommandAsync(
        OpsCommand command,
        OpsArgumentValues values,
        CancellationToken aborted,
        CancellationToken stopping
    )
    {
        var ended = CancellationTokenSource.CreateLinkedTokenSource(aborted, stopping);
        var answer = new OpsOutputStream(command, values, ended);
        var hasOutput = false;
        try
        {
            hasOutput = answer.runsUntilCancelled || await answer.lines.MoveNextAsync();
            return hasOutput ? answer : Results.Text("");
        }
        finally
        {
            if (!hasOutput)
                answer.cancellation.Dispose();
        }
    }

    public async Task ExecuteAsync(HttpContext httpContext)
    {
        var response = httpContext.Response;
        response.ContentType = "text/plain; charset=utf-8";
        response.Headers["X-Accel-Buffering"] = "no"; // Disables nginx buffering.
        try
        {
            if (runsUntilCancelled)
                await response.Body.FlushAsync(cancellation.Token);
            else
                await response.WriteAsync(lines.Current + "\n", cancellation.Token);
            while (await lines.MoveNextAsync())
            {
                await response.WriteAsync(lines.Current + "\n", cancellation.Token);
                if (runsUntilCancelled)
                    await response.Body.FlushAsync(cancellation.Token);
            }
        }
        catch (SchedulerUnavailableException e)
        {
            await response.WriteAsync($"Output interrupted: {e.Message}\n", cancellation.Token);
        }
        catch (OperationCanceledException) when (cancellation.IsCancellationRequested)
        {
            // The client disconnected or the node is stopping.
        }
        finally
        {
            await lines.DisposeAsync();
            cancellation.Dispose();
        }
    }
}
