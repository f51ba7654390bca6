namespace Dcron.Actors.Remoting;

/// <summary>Logs remoting rejections. Peers retry often and control part of the text, so each line is truncated and
/// logged at most once a minute.</summary>
internal sealed class RefusalLog(ILoggingAdapter log, TimeProvider clock)
{
    private const int MaxLinesPerWindow = 100;
    private const int MaxLineLength = 500;

    private static readonly TimeSpan RateLimitWindow = TimeSpan.FromMinutes(1);

    private readonly HashSet<string> loggedLines = [];
    private long windowStartTimestamp = clock.GetTimestamp();

    public void Warn(string line)
    {
        line = line.TrimEnd('.').KeepFirst(MaxLineLength).ReplaceControlCharacters();
        lock (loggedLines)
        {
            if (clock.GetElapsedTime(windowStartTimestamp) >= RateLimitWindow)
            {
                loggedLines.Clear();
                windowStartTimestamp = clock.GetTimestamp();
            }

            if (loggedLines.Count == MaxLinesPerWindow || !loggedLines.Add(line))
                return;
            log.Warning("{0}.", line);
            if (loggedLines.Count == MaxLinesPerWindow)
                log.Warning(
                    "Suppressing further remoting rejections: at most {0} are logged per minute.",
                    MaxLinesPerWindow
                );
        }
    }
}
