using Dcron.Cli.Output;

namespace Dcron.Cli.Pbm;

/// <summary>
/// A line editor with shell key bindings: arrows, history, tab completion and Ctrl+A, E, K, U, W, L, C and D.
/// </summary>
/// <param name="getCompletions">Returns completions for the text before the cursor.</param>
internal sealed class LineEditor(
    Terminal terminal,
    IKeyboard keyboard,
    string prompt,
    Func<string, IReadOnlyList<string>> getCompletions
)
{
    private readonly List<string> history = [];
    private string text = "";
    private int cursor;
    private int historyIndex;

    /// <summary>Returns null if the user exits with Ctrl+D.</summary>
    public string? ReadLine()
    {
        text = "";
        cursor = 0;
        historyIndex = history.Count;
        while (true)
        {
            RedrawLine();
            var key = keyboard.Read();
            var control = key.Modifiers.HasFlag(ConsoleModifiers.Control);
            if (key.Key == ConsoleKey.Enter)
                return AcceptLine();
            if (control && key.Key == ConsoleKey.D && text.Length == 0)
            {
                terminal.Out.WriteLine();
                return null;
            }

            if (control)
                HandleControlKey(key.Key);
            else if (key.Key == ConsoleKey.Tab)
                CompleteCurrentWord();
            else if (!TryHandleEditingKey(key.Key) && !char.IsControl(key.KeyChar))
                Insert(key.KeyChar.ToString());
        }
    }

    private string AcceptLine()
    {
        cursor = text.Length;
        var line = text.Trim();
        RedrawLine();
        terminal.Out.WriteLine();
        if (line.Length > 0 && (history.Count == 0 || history[^1] != line))
            history.Add(line);
        return line;
    }

    private bool TryHandleEditingKey(ConsoleKey key)
    {
        switch (key)
        {
            case ConsoleKey.LeftArrow:
                cursor = Math.Max(0, cursor - 1);
                return true;
            case ConsoleKey.RightArrow:
                cursor = Math.Min(text.Length, cursor + 1);
                return true;
            case ConsoleKey.Home:
                cursor = 0;
                return true;
            case ConsoleKey.End:
                cursor = text.Length;
                return true;
            case ConsoleKey.UpArrow:
                RecallHistory(historyIndex - 1);
                return true;
            case ConsoleKey.DownArrow:
                RecallHistory(historyIndex + 1);
                return true;
            case ConsoleKey.Backspace:
                DeleteRange(Math.Max(0, cursor - 1), cursor);
                return true;
            case ConsoleKey.Delete:
                DeleteRange(cursor, Math.Min(text.Length, cursor + 1));
                return true;
            default:
                return false;
        }
    }

    private void HandleControlKey(ConsoleKey key)
    {
        switch (key)
        {
            case ConsoleKey.A:
                cursor = 0;
                break;
            case ConsoleKey.E:
                cursor = text.Length;
                break;
            case ConsoleKey.K:
                DeleteRange(cursor, text.Length);
                break;
            case ConsoleKey.U:
                DeleteRange(0, cursor);
                break;
            case ConsoleKey.W:
                DeleteRange(text[..cursor].TrimEnd().LastIndexOf(' ') + 1, cursor);
                break;
            case ConsoleKey.L:
                terminal.Out.Write("\u001b[H\u001b[2J");
                break;
            case ConsoleKey.C:
                terminal.Out.WriteLine("^C");
                text = "";
                cursor = 0;
                historyIndex = history.Count;
                break;
        }
    }

    private void RecallHistory(int wanted)
    {
        if (wanted < 0 || wanted > history.Count)
            return;
        historyIndex = wanted;
        text = wanted == history.Count ? "" : history[wanted];
        cursor = text.Length;
    }

    private void Insert(string more)
    {
        text = text.Insert(cursor, more);
        cursor = cursor + more.Length;
    }

    private void DeleteRange(int from, int to)
    {
        text = text.Remove(from, to - from);
        cursor = from;
    }

    private void CompleteCurrentWord()
    {
        var word = text[..cursor].Split(' ')[^1];
        var found = getCompletions(text[..cursor])
            .Where(each => each.StartsWith(word, StringComparison.Ordinal))
            .Distinct()
            .Order(StringComparer.Ordinal)
            .ToList();
        if (found.Count == 0)
            return;
        var common = found[0];
        foreach (var other in found)
            common = common[..common.AsSpan().CommonPrefixLength(other)];
        if (found.Count == 1)
            common += " ";
        if (common.Length > word.Length)
        {
            Insert(common[word.Length..]);
            return;
        }

        terminal.Out.WriteLine();
        terminal.Out.WriteLine(string.Join("  ", found));
    }

    // A long line scrolls horizontally around the cursor, because a wrapped line could not be redrawn.
    private void RedrawLine()
    {
        var room = Math.Max(10, terminal.GetWindowSize().Width - prompt.Length - 1);
        var from = Math.Max(0, cursor - room);
        var shown = text[from..Math.Min(text.Length, from + room)];
        terminal.Out.Write($"\r{prompt}{shown}\u001b[K\r\u001b[{prompt.Length + cursor - from}C");
        terminal.Out.Flush();
    }
}
