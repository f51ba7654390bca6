namespace Dcron.Packages.Tests;

internal static class Until
{
    /// <summary>Only a test that fails waits for so long.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromMinutes(4);

    public static Task TrueAsync(string what, Func<Task<bool>> look) => SeenAsync(what, look, seen => seen);

    /// <summary>Looks again and again. A server that does not answer, or refuses, is one that is not there yet.</summary>
    public static async Task<T> SeenAsync<T>(string what, Func<Task<T>> look, Func<T, bool> wanted)
    {
        var since = TimeProvider.System.GetTimestamp();
        while (true)
        {
            object? last;
            try
            {
                var seen = await look();
                if (wanted(seen)) return seen;
                last = seen;
            }
            catch (Exception e) when (e is HttpRequestException or TaskCanceledException)
            {
                last = e.Message;
            }
            if (TimeProvider.System.GetElapsedTime(since) > Patience) throw new TimeoutException($"Waited in vain for {what}. Last seen: {last}");
            await Task.Delay(TimeSpan.FromMilliseconds(250), TimeProvider.System);
        }
    }
}
