using System.Text;

namespace Dcron.Ui.Runs;

/// <summary>Parses terminal output into styled lines. SGR codes become <c>ui.css</c> classes, a carriage return
/// restarts the line, and other control sequences are dropped. Input may be split anywhere, even within a
/// sequence.</summary>
internal sealed class AnsiText
{
    /// <summary>Longer lines are truncated with an ellipsis.</summary>
    public const int MaxLineLength = 10_000;

    /// <summary>Older lines are dropped beyond this limit, so that an open page cannot exhaust the node's
    /// memory.</summary>
    public const int MaxLines = 20_000;
    public const int MaxCharacters = 8_000_000;

    private static readonly string[] ColourNames =
    [
        "black",
        "red",
        "green",
        "yellow",
        "blue",
        "magenta",
        "cyan",
        "white",
    ];

    private readonly List<AnsiLine> completedLines = [];
    private readonly List<AnsiSpan> currentLineSpans = [];
    private readonly StringBuilder currentSpanText = new();
    private readonly StringBuilder escapeSequence = new();
    private AnsiStyle currentStyle;
    private bool isInEscapeSequence;
    private bool hasCarriageReturn;
    private int currentLineLength;
    private int retainedCharacterCount;

    public int DroppedLineCount { get; private set; }

    /// <summary>The complete lines, followed by the incomplete last one.</summary>
    public IReadOnlyList<AnsiLine> Lines =>
        currentLineLength == 0 && !hasCarriageReturn ? completedLines : [.. completedLines, BuildCurrentLine()];

    public void Add(string part)
    {
        foreach (var written in part)
        {
            // Nodes replace control characters with Unicode control pictures to keep output printable. Convert them
            // back.
            var c = written is >= '\u2400' and <= '\u241f' ? (char)(written - '\u2400') : written;
            if (isInEscapeSequence)
                ContinueEscapeSequence(c);
            else if (c == '\e')
            {
                isInEscapeSequence = true;
                escapeSequence.Clear();
            }
            else if (c == '\n')
                EndLine();
            else if (c == '\r')
                hasCarriageReturn = true;
            else if (c == '\t' || !char.IsControl(c))
                AppendCharacter(c);
        }
    }

    private void AppendCharacter(char c)
    {
        if (hasCarriageReturn)
            ClearCurrentLine();

        currentLineLength++;
        if (currentLineLength <= MaxLineLength)
            currentSpanText.Append(c);
        else if (currentLineLength == MaxLineLength + 1)
            currentSpanText.Append('…');
    }

    private void EndLine()
    {
        completedLines.Add(BuildCurrentLine());
        retainedCharacterCount += completedLines[^1].Length;
        if (completedLines.Count > MaxLines || retainedCharacterCount > MaxCharacters)
            DropOldestLines((completedLines.Count + 9) / 10);
        ClearCurrentLine();
    }

    private void ClearCurrentLine()
    {
        currentLineSpans.Clear();
        currentSpanText.Clear();
        hasCarriageReturn = false;
        currentLineLength = 0;
    }

    private void DropOldestLines(int first)
    {
        for (var i = 0; i < first; i++)
            retainedCharacterCount -= completedLines[i].Length;
        completedLines.RemoveRange(0, first);
        DroppedLineCount += first;
    }

    private AnsiLine BuildCurrentLine() =>
        new(currentSpanText.Length == 0 ? [.. currentLineSpans] : [.. currentLineSpans, BuildCurrentSpan()]);

    private AnsiSpan BuildCurrentSpan() => new(currentStyle.CssClasses, currentSpanText.ToString());

    // "ESC [ parameters letter" (CSI) carries colours, "ESC ] text" (OSC) sets titles and links and ends with BEL or
    // "ESC \", and "ESC (" or "ESC )" selects a character set with one more character. Any other escape has a single
    // character.
    private void ContinueEscapeSequence(char c)
    {
        escapeSequence.Append(c);
        if (escapeSequence[0] == '[' && (escapeSequence.Length == 1 || c is < '@' or > '~'))
            return;
        if (escapeSequence[0] is '(' or ')' && escapeSequence.Length == 1)
            return;
        var isTerminator = c == '\a' || (c == '\\' && escapeSequence is [.., '\e', _]);
        if (escapeSequence[0] == ']' && !isTerminator && escapeSequence.Length < 1000)
            return;
        isInEscapeSequence = false;
        if (escapeSequence[0] != '[' || c != 'm')
            return;
        if (currentSpanText.Length > 0)
            currentLineSpans.Add(BuildCurrentSpan());
        currentSpanText.Clear();
        var codes = escapeSequence.ToString(1, escapeSequence.Length - 2).Split(';');
        currentStyle = currentStyle.ApplySgr(Array.ConvertAll(codes, ParseCode));

        static int ParseCode(string text) =>
            int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var code) ? code : 0;
    }

    private readonly record struct AnsiStyle(
        bool Bold,
        bool Faint,
        bool Italic,
        bool Underlined,
        string? ForegroundColour,
        string? BackgroundColour
    )
    {
        public string CssClasses
        {
            get
            {
                string?[] classes =
                [
                    Bold ? "bold" : null,
                    Faint ? "faint" : null,
                    Italic ? "italic" : null,
                    Underlined ? "underlined" : null,
                    ForegroundColour is null ? null : "ansi-" + ForegroundColour,
                    BackgroundColour is null ? null : "on-" + BackgroundColour,
                ];
                return string.Join(' ', classes.OfType<string>());
            }
        }

        public AnsiStyle ApplySgr(int[] codes)
        {
            var next = this;
            for (var i = 0; i < codes.Length; i++)
            {
                if (codes[i] is 38 or 48)
                {
                    var (colour, used) = ParseExtendedColour(codes.AsSpan(i + 1));
                    next =
                        codes[i] == 38
                            ? next with
                            {
                                ForegroundColour = colour,
                            }
                            : next with
                            {
                                BackgroundColour = colour,
                            };
                    i += used;
                    continue;
                }

                next = next.ApplySgr(codes[i]);
            }

            return next;
        }

        private AnsiStyle ApplySgr(int code) =>
            code switch
            {
                0 => default,
                1 => this with { Bold = true },
                2 => this with { Faint = true },
                3 => this with { Italic = true },
                4 => this with { Underlined = true },
                22 => this with { Bold = false, Faint = false },
                23 => this with { Italic = false },
                24 => this with { Underlined = false },
                >= 30 and <= 37 => this with { ForegroundColour = ColourNames[code - 30] },
                39 => this with { ForegroundColour = null },
                >= 40 and <= 47 => this with { BackgroundColour = ColourNames[code - 40] },
                49 => this with { BackgroundColour = null },
                >= 90 and <= 97 => this with { ForegroundColour = "bright-" + ColourNames[code - 90] },
                >= 100 and <= 107 => this with { BackgroundColour = ColourNames[code - 100] },
                _ => this,
            };

        // Maps a 256-colour or RGB code to the nearest of the 16 colours that both themes support.
        private static (string? Colour, int Used) ParseExtendedColour(ReadOnlySpan<int> codes) =>
            codes switch
            {
                [5, < 8 and var plain, ..] => (ColourNames[plain], 2),
                [5, < 16 and var bright, ..] => ("bright-" + ColourNames[bright - 8], 2),
                [5, < 232 and var cube, ..] => (
                    FindNearestColourName((cube - 16) / 36 * 51, (cube - 16) / 6 % 6 * 51, (cube - 16) % 6 * 51),
                    2
                ),
                [5, _, ..] => ("white", 2),
                [2, var red, var green, var blue, ..] => (FindNearestColourName(red, green, blue), 4),
                _ => (null, codes.Length),
            };

        // The bits of an ANSI colour number are red (1), green (2) and blue (4).
        private static string FindNearestColourName(int red, int green, int blue)
        {
            return ColourNames[Bit(red, 1) | Bit(green, 2) | Bit(blue, 4)];

            static int Bit(int channel, int bit) => channel > 110 ? bit : 0;
        }
    }
}

/// <summary>A line of output, as spans with one style each.</summary>
internal sealed record AnsiLine(IReadOnlyList<AnsiSpan> Spans)
{
    public int Length => Spans.Sum(s => s.Text.Length);

    public bool Contains(string text) =>
        string.Concat(Spans.Select(s => s.Text)).Contains(text, StringComparison.OrdinalIgnoreCase);
}

/// <param name="CssClasses">CSS classes of <c>ui.css</c>, or empty for plain text.</param>
internal readonly record struct AnsiSpan(string CssClasses, string Text);
