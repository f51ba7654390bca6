using Dcron.Cli.Output;
using Dcron.Cli.Primitives;

namespace Dcron.Cli.Api;

/// <summary>For what was answered before and is asked again and again: a takeover or a node that restarts does not end it.</summary>
internal static class RetryWhileUnavailable
{
    private static readonly TimeSpan TryAgainAfter = TimeSpan.FromSeconds(1);

    /// <exception cref="Failure">The server refused.</exception>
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
