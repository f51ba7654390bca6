using Dcron.Cli.Output;
using Dcron.Cli.Primitives;

namespace Dcron.Cli.Api;

/// <summary>Lets a polling loop survive a failover or a node restart. Use it only after the server has responded once.</summary>
internal static class RetryWhileUnavailable
{
    private static readonly TimeSpan TryAgainAfter = TimeSpan.FromSeconds(1);

    /// <exception cref="Failure">The server rejected the request.</exception>
    public static async Task<T> AskAsync<T>(Terminal terminal, Func<Task<T>> ask, CancellationToken cancel)
    {
        for (var said = false; ; said = true)
        {
            try
            {
                return await ask();
            }
            catch (Failure failure) when (failure.ExitCode == ExitCode.Unreachable)
            {
                if (!said) terminal.Note(failure.Message + " Retrying until the server responds.");
            }

            await Task.Delay(TryAgainAfter, terminal.Clock, cancel);
        }
    }
}
