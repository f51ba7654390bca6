using Dcron.Actors.Protocol;

namespace Dcron.Api.Ops;

/// <summary>The lines of a command as plain text, each sent when it comes.</summary>
internal sealed class OpsAnswer : IResult
{
    private readonly CancellationTokenSource ended;
    private readonly IAsyncEnumerator<string> lines;
    private readonly bool isEndless;

    private OpsAnswer(OpsCommand command, OpsValues values, CancellationTokenSource ended)
    {
        (this.ended, isEndless) = (ended, command.IsEndless);
        lines = command.Run(values, ended.Token).GetAsyncEnumerator(ended.Token);
    }

    /// <summary>Waits for the first line of a command that has an end, so that what goes wrong until then is a problem and no broken answer.</summary>
    /// <exception cref="OpsRefusedException">It cannot be carried out.</exception>
    public static async Task<IResult> BeginAsync(OpsCommand command, OpsValues values, CancellationToken aborted, CancellationToken stopping)
    {
        var answer = new OpsAnswer(command, values, CancellationTokenSource.CreateLinkedTokenSource(aborted, stopping));
        try
        {
            return answer.isEndless || await answer.lines.MoveNextAsync() ? answer : Results.Text("");
        }
        catch
        {
            answer.ended.Dispose();
            throw;
        }
    }

    public async Task ExecuteAsync(HttpContext httpContext)
    {
        var response = httpContext.Response;
        response.ContentType = "text/plain; charset=utf-8";
        response.Headers["X-Accel-Buffering"] = "no"; // nginx would hold it back
        try
        {
            if (isEndless) await response.Body.FlushAsync(ended.Token);
            else await response.WriteAsync(lines.Current + "\n", ended.Token);
            while (await lines.MoveNextAsync())
            {
                await response.WriteAsync(lines.Current + "\n", ended.Token);
                if (isEndless) await response.Body.FlushAsync(ended.Token);
            }
        }
        catch (SchedulerUnavailableException e)
        {
            await response.WriteAsync($"Output interrupted: {e.Message}\n", ended.Token);
        }
        catch (OperationCanceledException) when (ended.IsCancellationRequested)
        {
            // Whoever asked has left, or the node stops.
        }
        finally
        {
            await lines.DisposeAsync();
            ended.Dispose();
        }
    }
}
