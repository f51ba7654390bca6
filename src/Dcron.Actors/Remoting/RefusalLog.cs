using Akka.Event;

namespace Dcron.Actors.Remoting;

/// <summary>
/// Logs remoting rejections. Peers retry often and control part of the text, so each line is truncated and logged at
/// most once a minute.
/// </summary>
internal sealed class RefusalLog(ILoggingAdapter log, TimeProvider clock)
{
    private const int MaxLines = 100;
    private const int MaxLength = 500;

    private static readonly TimeSpan Period = TimeSpan.FromMinutes(1);

    private readonly HashSet<string> logged = [];
    private long since = clock.GetTimestamp();

    public void Warn(string line)
    {
        line = line.TrimEnd('.').KeepFirst(MaxLength).ReplaceControlCharacters();
        lock (logged)
        {
            if (clock.GetElapsedTime(since) >= Period)
            {
                logged.Clear();
                since = clock.GetTimestamp();
            }

            if (logged.Count == MaxLines || !logged.Add(line))
                return;
            log.Warning("{0}.", line);
            if (logged.Count == MaxLines)
                log.Warning("Suppressing further remoting rejections: at most {0} are logged per minute.", MaxLines);
        }
    }
}
