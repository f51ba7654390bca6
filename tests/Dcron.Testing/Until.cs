using System.Net.Sockets;

namespace Dcron.Testing;

/// <summary>Polls real processes and servers until a condition holds. Connection errors are retried.</summary>
public static class Until
{
    /// <summary>The timeout of all waits. Only a failing test waits this long.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromMinutes(4);

    /// <param name="what">The expected state, for the failure message.</param>
    /// <param name="evidence">Added to the failure message, such as a node's log.</param>
    public static Task TrueAsync(string what, Func<Task<bool>> condition, Func<string>? evidence = null) =>
        PollAsync(what, condition, holds => holds, evidence);

    /// <inheritdoc cref="TrueAsync(string, Func{Task{bool}}, Func{string}?)"/>
    public static Task TrueAsync(string what, Func<bool> condition, Func<string>? evidence = null) =>
        TrueAsync(what, () => Task.FromResult(condition()), evidence);

    /// <summary>Returns the first matching value, so that the test asserts on the state it waited for and not on a
    /// later one.</summary>
    public static Task<T> SeenAsync<T>(string what, Func<Task<T>> read, Func<T, bool> wanted) =>
        PollAsync(what, read, wanted, evidence: null);

    private static async Task<T> PollAsync<T>(
        string what,
        Func<Task<T>> read,
        Func<T, bool> wanted,
        Func<string>? evidence
    )
    {
        var clock = TimeProvider.System;
        var began = clock.GetTimestamp();
        while (true)
        {
            var readAt = clock.GetTimestamp();
            object? last;
            try
            {
                var seen = await read();
                if (wanted(seen))
                    return seen;
                last = seen;
            }
            catch (Exception e)
                when (e
                        is HttpRequestException
                            or SocketException
                            or TaskCanceledException
                            or IOException
                            or KeyNotFoundException
                )
            {
                last = e.Message;
            }

            // The elapsed time is measured up to the start of the read, so that a test process that was starved of CPU
            // until after the timeout polls once more.
            var waited = clock.GetElapsedTime(began, readAt);
            if (waited >= Patience)
                Assert.Fail(
                    $"Timed out after {Patience.TotalSeconds:0} s waiting for: {what}. Last seen: {last}\n{evidence?.Invoke()}"
                );
            await Task.Delay(GetPollDelay(waited, clock.GetElapsedTime(readAt)), clock);
        }
    }

    // Poll quickly at first. Back off for long waits and expensive reads, to leave the CPU to the system under test.
    private static TimeSpan GetPollDelay(TimeSpan waited, TimeSpan readTook) =>
        TimeSpan.FromMilliseconds(
            Math.Clamp(Math.Max(waited.TotalMilliseconds / 5, readTook.TotalMilliseconds), 5, 250)
        );
}
