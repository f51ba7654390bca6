namespace Dcron.Node.Hocon;

/// <summary>
/// Parses one HOCON text into assignments in a single pass. Akka's parser is unsuitable for user input: ordinary typos
/// make it loop or overflow the stack, it ignores unmatched brackets, and its errors quote the text.
/// </summary>
/// <param name="section">Where the text is included; empty for the root.</param>
/// <param name="include">Parses an included file. It gets the file's name, the section and the position of the
/// statement.</param>
internal sealed class HoconParser(
    HoconScanner scanner,
    string section,
    List<Assignment> assignments,
    Action<string, string, string> include
)
{
    public const int MaxAssignments = 20_000;

    private const string Include = "include";

    private const string NeedsQuotes =
        "the value has a character that needs double quotes, such as : = @ * ! ? & $ or \\. "
        + "Quote the value, and separate settings by a comma or a new line";

    /// <exception cref="ConfigException">The first syntax error, with its position.</exception>
    public void Parse()
    {
        scanner.SkipBlank();
        if (scanner.IsAt("{"))
            ParseBraces(section);
        ParseStatements(section);
        if (!scanner.IsAtEnd)
            throw scanner.Error("unmatched '}'");
    }

    private void ParseBraces(string path)
    {
        var start = scanner.Position;
        scanner.Skip("{");
        ParseStatements(path);
        if (!scanner.Skip("}"))
            throw scanner.Error("'{' is never closed", start);
    }

    private void ParseStatements(string parent)
    {
        while (true)
        {
            scanner.Key = parent;
            scanner.SkipBlank();
            if (scanner.IsAtEnd || scanner.IsAt("}"))
                return;
            if (scanner.Skip(","))
                continue;
            if (scanner.PeekAfterWord(Include) is not (null or '=' or ':' or '{'))
                ParseInclude(parent);
            else
                ParseField(parent);
        }
    }

    private void ParseInclude(string parent)
    {
        var start = scanner.Position;
        scanner.Skip(Include);
        scanner.SkipBlank();
        if (!scanner.IsAt("\""))
            throw scanner.Error("include needs a file name in quotes, as in include \"dcron.conf\"", start);
        include(scanner.ReadQuoted(), parent, start);
    }

    private void ParseField(string parent)
    {
        var origin = scanner.Position;
        var path = ParsePath(parent);
        scanner.SkipBlank();
        var appends = scanner.Skip("+=");
        // The supposed key may be a stray piece of a credential, so the error omits it.
        if (!appends && !scanner.IsAt("{") && !scanner.Skip("=") && !scanner.Skip(":"))
            throw scanner.Error(
                "expected key = value. Put a key or value that has special characters in double quotes",
                origin
            );

        scanner.Key = path;
        if (!appends)
            ParseValue(path, origin);
        else
            Add(
                path,
                [new ValuePart.Substitution(path, "", IsOptional: true), new ValuePart.List([ParseEntry()])],
                origin
            );
    }

    private string ParsePath(string parent)
    {
        var path = parent;
        do
        {
            while (scanner.ReadSpace().Length > 0 || scanner.Skip("."))
                continue;
            var isQuoted = scanner.IsAt("\"");
            var segment = isQuoted ? scanner.ReadQuoted() : scanner.ReadUnquotedKey();
            if (!isQuoted && segment.Length == 0)
                throw scanner.Error("expected a key, as in dcron.http.port = 8080");
            path = HoconPath.Append(path, segment);
            // This also limits the depth of the recursion.
            if (HoconPath.IsTooLong(path))
                throw scanner.Error(HoconPath.TooLong);
            scanner.ReadSpace();
        } while (scanner.IsAt("."));
        return path;
    }

    private void ParseValue(string path, string origin)
    {
        var line = scanner.Line;
        var before = assignments.Count;
        scanner.SkipBlank();
        var isOnNextLine = scanner.Line > line;
        var hasSection = false;
        while (true)
        {
            var parts = ParseParts(isInList: false);
            if (!scanner.IsAt("{"))
            {
                if ((parts.IsEmpty && !hasSection) || (isOnNextLine && !hasSection && scanner.IsAt("=")))
                    throw scanner.Error("has no value. Use \"\" for an empty string", origin);
                if (!parts.IsEmpty)
                    Add(path, parts, origin);
                if (!IsAtEndOfValue)
                    throw scanner.Error(NeedsQuotes);
                return;
            }

            if (parts.Any(part => part is ValuePart.Text or ValuePart.List))
                throw scanner.Error(NeedsQuotes);
            if (!parts.IsEmpty)
                Add(path, parts, origin);
            ParseBraces(path);
            if (assignments.Count == before)
                Add(path, [], origin);
            hasSection = true;
            // Only a substitution or another section continues the value; anything else ends it.
            scanner.ReadSpace();
            if (!scanner.IsAt("${") && !scanner.IsAt("{"))
                return;
        }
    }

    private bool IsAtEndOfValue =>
        scanner.IsAtEnd || scanner.IsAtComment || scanner.IsAt("\n") || scanner.IsAt(",") || scanner.IsAt("}");

    private ImmutableArray<ValuePart> ParseParts(bool isInList)
    {
        var parts = ImmutableArray.CreateBuilder<ValuePart>();
        while (true)
        {
            var space = scanner.ReadSpace();
            if (ParsePart(isInList) is not { } part)
                return parts.DrainToImmutable();
            if (parts.Count > 0 && space.Length > 0)
                parts.Add(new ValuePart.Space(space));
            parts.Add(part);
        }
    }

    private ValuePart? ParsePart(bool isInList)
    {
        if (scanner.IsAt("\""))
            return new ValuePart.Text(scanner.ReadQuoted());
        if (scanner.IsAt("${"))
            return ParseSubstitution();
        if (scanner.IsAt("["))
            return isInList ? throw scanner.Error("is a list of lists; expected a list of strings") : ParseList();
        return scanner.ReadUnquoted() is { Length: > 0 } word ? new ValuePart.Text(word) : null;
    }

    private ValuePart.List ParseList()
    {
        var start = scanner.Position;
        var line = scanner.Line;
        var entries = ImmutableArray.CreateBuilder<ImmutableArray<ValuePart>>();
        scanner.Skip("[");
        for (scanner.SkipBlank(); !scanner.Skip("]"); scanner.SkipBlank())
        {
            if (scanner.IsAtEnd)
                throw scanner.Error("'[' is never closed", start);
            if (scanner.IsAt("}"))
                throw scanner.Error($"'}}' does not match the '[' on line {line}");
            entries.Add(ParseEntry());
            scanner.SkipBlank();
            scanner.Skip(",");
        }

        return new ValuePart.List(entries.DrainToImmutable());
    }

    private ImmutableArray<ValuePart> ParseEntry()
    {
        var parts = ParseParts(isInList: true);
        if (parts.IsEmpty && scanner.IsAt("{"))
            throw scanner.Error("is a list of sections; expected a list of strings");
        if (!IsAtEndOfValue && !scanner.IsAt("]"))
            throw scanner.Error(NeedsQuotes);
        return parts.IsEmpty ? throw scanner.Error("has an empty list entry") : parts;
    }

    private ValuePart.Substitution ParseSubstitution()
    {
        var start = scanner.Position;
        scanner.Skip("${");
        var isOptional = scanner.Skip("?");
        var path = ParsePath("");
        if (!scanner.Skip("}"))
            throw scanner.Error("'${' is never closed", start);
        if (isOptional && path != scanner.Key && HoconPath.Join(section, path) != scanner.Key)
        {
            throw scanner.Error(
                "'${?...}' can only name the key itself, because the environment is not read here. Set the variable DCRON__SECTION__KEY instead",
                start
            );
        }

        return new ValuePart.Substitution(path, section, isOptional);
    }

    private void Add(string path, ImmutableArray<ValuePart> value, string origin)
    {
        if (assignments.Count == MaxAssignments)
            throw scanner.Error($"a file and its includes may have at most {MaxAssignments} settings", origin);
        assignments.Add(new Assignment(path, value, origin));
    }
}
