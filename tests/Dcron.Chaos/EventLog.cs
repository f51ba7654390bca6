namespace Dcron.Chaos;

/// <summary>A timestamped log of injected faults or client requests, which can be queried by time.</summary>
internal sealed class EventLog : IDisposable
{
    private readonly List<(DateTimeOffset At, string Text)> lines = [];
    private readonly StreamWriter? file;

    /// <param name="path">Null to keep the log in memory only.</param>
    public EventLog(string? path = null) => file = path is null ? null : new StreamWriter(path) { AutoFlush = true };

    public void Write(string text)
    {
        var at = TimeProvider.System.GetUtcNow();
        lock (lines)
        {
            lines.Add((at, text));
            file?.WriteLine($"{at:HH:mm:ss.fff} {text}");
        }
    }

    public IReadOnlyList<string> GetLinesAround(DateTimeOffset at, TimeSpan distance)
    {
        lock (lines)
            return
            [
                .. lines.Where(l => (l.At - at).Duration() <= distance).Select(l => $"{l.At:HH:mm:ss.fff} {l.Text}"),
            ];
    }

    public void Dispose() => file?.Dispose();
}
