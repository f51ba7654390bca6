namespace Dcron.Cli.Output;

/// <summary>Prints one name and value per line, omitting empty values.</summary>
internal sealed class KeyValueList
{
    private readonly List<(string Name, string Piped, string Value)> entries = [];

    public void Add(string name, object? value) => Add(name, name, value);

    /// <param name="piped">The name to print when output is redirected. It keeps its released spelling, because scripts
    /// read it.</param>
    public void Add(string name, string piped, object? value)
    {
        if (ValueText.Format(value) is { Length: > 0 } text)
            entries.Add((name, piped, text));
    }

    /// <summary>The height on a terminal, which wraps long values.</summary>
    public int CountLines(int windowWidth)
    {
        var indent = entries.Max(fact => fact.Name.Length) + 2;
        return entries
            .SelectMany(fact => fact.Value.Split('\n'))
            .Sum(line => 1 + ((indent + TextWidth.Measure(line) - 1) / windowWidth));
    }

    public void Print(Terminal terminal)
    {
        var shown = entries.ConvertAll(fact => (Name: terminal.OutIsTerminal ? fact.Name : fact.Piped, fact.Value));
        var width = shown.Max(fact => fact.Name.Length) + 2;
        foreach (var (name, value) in shown)
        {
            // Align the continuation lines of a multi-line value, such as a script, with its first line.
            var heading =
                AnsiStyle.ApplyStyle(terminal, AnsiStyle.Heading, name) + new string(' ', width - name.Length);
            var lines = value.ReplaceLineEndings("\n").TrimEnd('\n').Split('\n');
            foreach (var line in lines.Select(text => text.ReplaceControlCharacters()))
            {
                terminal.Out.WriteLine(heading + AnsiStyle.ApplyStyle(terminal, AnsiStyle.ForStatus(line), line));
                heading = new string(' ', width);
            }
        }
    }
}
