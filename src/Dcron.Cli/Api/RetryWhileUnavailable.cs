using Dcron.Cli.Output;
using Dcron.Cli.Primitives;

namespace Dcron.Cli.Api;

/// <summary>Lets polling survive a failover or restart. Use only after the server has responded once.</summary>
internal static class RetryWhileUnavailable
{
    /// <summary>The longest wait is short, because a person may be watching.</summary>
    public static ResendBackoff CreateBackoff() => new(TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(4), Random.Shared);

    /// <exception cref="Failure">The server rejected the request.</exception>
    public static async Task<T> RunAsync<T>(Terminal terminal, Func<Task<T>> request, CancellationToken cancel)
    {
        var backoff = CreateBackoff();
        for (var warned = false; ; warned = true)
        {
            try
            {
                return await request();
            }
            catch (Failure failure) when (failure.ExitCode == ExitCode.Unreachable)
            {
                if (!warned)
                    terminal.PrintNote(failure.Message + " Retrying until the server responds.");
            }

            await backoff.WaitAsync(terminal.Clock, cancel);
        }
    }
}
