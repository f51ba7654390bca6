namespace Dcron.Testing.Servers;

/// <summary>Keeps the last lines of a log for test failure messages.</summary>
public sealed class LastLines(int keep)
{
    private readonly Queue<string> lines = new();

    public void Add(string? line)
    {
        if (line is null)
            return;
        lock (lines)
        {
            lines.Enqueue(line);
            if (lines.Count > keep)
                lines.Dequeue();
        }
    }

    public override string ToString()
    {
        lock (lines)
            return string.Join('\n', lines);
    }
}
