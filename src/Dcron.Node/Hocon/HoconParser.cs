namespace Dcron.Node.Hocon;

/// <summary>
/// Parses one HOCON text into assignments in a single pass. Akka's parser is unsuitable for user input: ordinary typos
/// make it loop or overflow the stack, it ignores unmatched brackets, and its errors quote the text.
/// </summary>
/// <param name="section">Where the text is included; empty for the root.</param>
/// <param name="parseIncludedFile">Parses an included file. It gets the file's name, the section and the position of the
/// statement.</param>
internal sealed class HoconParser(
    HoconScanner scanner,
    string section,
    List<Assignment> assignments,
    Action<string, string, string> parseIncludedFile
)
{
    public const int MaxAssignments = 20_000;

    private const string IncludeKeyword = "include";

    private const string NeedsQuotesMessage =
        "the value has a character that needs double quotes, such as : = @ * ! ? & $ or \\. "
        + "Quote the value, and separate settings by a comma or a new line";

    /// <exception cref="ConfigException">The first syntax error, with its position.</exception>
    public void Parse()
    {
        scanner.SkipWhitespaceAndComments();
        if (scanner.IsAt("{"))
            ParseBracedSection(section);
        ParseStatements(section);
        if (!scanner.IsAtEnd)
            throw scanner.CreateError("unmatched '}'");
    }

    private void ParseBracedSection(string path)
    {
        var start = scanner.Position;
        scanner.TrySkip("{");
        ParseStatements(path);
        if (!scanner.TrySkip("}"))
            throw scanner.CreateError("'{' is never closed", start);
    }

    private void ParseStatements(string parent)
    {
        while (true)
        {
            scanner.KeyForErrors = parent;
            scanner.SkipWhitespaceAndComments();
            if (scanner.IsAtEnd || scanner.IsAt("}"))
                return;
            if (scanner.TrySkip(","))
                continue;
            if (scanner.PeekAfterWord(IncludeKeyword) is not (null or '=' or ':' or '{'))
                ParseInclude(parent);
            else
                ParseField(parent);
        }
    }

    private void ParseInclude(string parent)
    {
        var start = scanner.Position;
        scanner.TrySkip(IncludeKeyword);
        scanner.SkipWhitespaceAndComments();
        if (!scanner.IsAt("\""))
            throw scanner.CreateError("include needs a file name in quotes, as in include \"dcron.conf\"", start);
        parseIncludedFile(scanner.ReadQuoted(), parent, start);
    }

    private void ParseField(string parent)
    {
        var origin = scanner.Position;
        var path = ParsePath(parent);
        scanner.SkipWhitespaceAndComments();
        var appends = scanner.TrySkip("+=");
        // The error omits the text that was read as the key, because that text may be a stray piece of a credential.
        if (!appends && !scanner.IsAt("{") && !scanner.TrySkip("=") && !scanner.TrySkip(":"))
            throw scanner.CreateError(
                "expected key = value. Put a key or value that has special characters in double quotes",
                origin
            );

        scanner.KeyForErrors = path;
        if (appends)
        {
            var earlier = new ValuePart.Substitution(path, "", IsOptional: true);
            AddAssignment(path, [earlier, new ValuePart.List([ParseListEntry()])], origin);
        }
        else
            ParseValue(path, origin);
    }

    private string ParsePath(string parent)
    {
        var path = parent;
        do
        {
            while (scanner.ReadInlineWhitespace().Length > 0 || scanner.TrySkip("."))
                continue;
            var isQuoted = scanner.IsAt("\"");
            var segment = isQuoted ? scanner.ReadQuoted() : scanner.ReadUnquotedKey();
            if (!isQuoted && segment.Length == 0)
                throw scanner.CreateError("expected a key, as in dcron.http.port = 8080");
            path = HoconPath.Append(path, segment);
            // The limit on the path's length also limits the depth of the parser's recursion.
            if (HoconPath.IsTooLong(path))
                throw scanner.CreateError(HoconPath.TooLongMessage);
            scanner.ReadInlineWhitespace();
        } while (scanner.IsAt("."));
        return path;
    }

    private void ParseValue(string path, string origin)
    {
        var line = scanner.Line;
        var before = assignments.Count;
        scanner.SkipWhitespaceAndComments();
        var isOnNextLine = scanner.Line > line;
        var hasSection = false;
        while (true)
        {
            var parts = ParseValueParts(isInList: false);
            if (!scanner.IsAt("{"))
            {
                if ((parts.IsEmpty && !hasSection) || (isOnNextLine && !hasSection && scanner.IsAt("=")))
                    throw scanner.CreateError("has no value. Use \"\" for an empty string", origin);
                if (!parts.IsEmpty)
                    AddAssignment(path, parts, origin);
                if (!IsAtEndOfValue)
                    throw scanner.CreateError(NeedsQuotesMessage);
                return;
            }

            if (parts.Any(part => part is ValuePart.Text or ValuePart.List))
                throw scanner.CreateError(NeedsQuotesMessage);
            if (!parts.IsEmpty)
                AddAssignment(path, parts, origin);
            ParseBracedSection(path);
            if (assignments.Count == before)
                AddAssignment(path, [], origin);
            hasSection = true;
            // Only a substitution or another section continues the value; anything else ends it.
            scanner.ReadInlineWhitespace();
            if (!scanner.IsAt("${") && !scanner.IsAt("{"))
                return;
        }
    }

    private bool IsAtEndOfValue =>
        scanner.IsAtEnd || scanner.IsAtComment || scanner.IsAt("\n") || scanner.IsAt(",") || scanner.IsAt("}");

    private ImmutableArray<ValuePart> ParseValueParts(bool isInList)
    {
        var parts = ImmutableArray.CreateBuilder<ValuePart>();
        while (true)
        {
            var space = scanner.ReadInlineWhitespace();
            if (ParseValuePart(isInList) is not { } part)
                return parts.DrainToImmutable();
            if (parts.Count > 0 && space.Length > 0)
                parts.Add(new ValuePart.Space(space));
            parts.Add(part);
        }
    }

    private ValuePart? ParseValuePart(bool isInList)
    {
        if (scanner.IsAt("\""))
            return new ValuePart.Text(scanner.ReadQuoted());
        if (scanner.IsAt("${"))
            return ParseSubstitution();
        if (scanner.IsAt("["))
            return isInList ? throw scanner.CreateError("is a list of lists; expected a list of strings") : ParseList();
        return scanner.ReadUnquoted() is { Length: > 0 } word ? new ValuePart.Text(word) : null;
    }

    private ValuePart.List ParseList()
    {
        var start = scanner.Position;
        var line = scanner.Line;
        var entries = ImmutableArray.CreateBuilder<ImmutableArray<ValuePart>>();
        scanner.TrySkip("[");
        for (scanner.SkipWhitespaceAndComments(); !scanner.TrySkip("]"); scanner.SkipWhitespaceAndComments())
        {
            if (scanner.IsAtEnd)
                throw scanner.CreateError("'[' is never closed", start);
            if (scanner.IsAt("}"))
                throw scanner.CreateError($"'}}' does not match the '[' on line {line}");
            entries.Add(ParseListEntry());
            scanner.SkipWhitespaceAndComments();
            scanner.TrySkip(",");
        }

        return new ValuePart.List(entries.DrainToImmutable());
    }

    private ImmutableArray<ValuePart> ParseListEntry()
    {
        var parts = ParseValueParts(isInList: true);
        if (parts.IsEmpty && scanner.IsAt("{"))
            throw scanner.CreateError("is a list of sections; expected a list of strings");
        if (!IsAtEndOfValue && !scanner.IsAt("]"))
            throw scanner.CreateError(NeedsQuotesMessage);
        return parts.IsEmpty ? throw scanner.CreateError("has an empty list entry") : parts;
    }

    private ValuePart.Substitution ParseSubstitution()
    {
        var start = scanner.Position;
        scanner.TrySkip("${");
        var isOptional = scanner.TrySkip("?");
        var path = ParsePath("");
        if (!scanner.TrySkip("}"))
            throw scanner.CreateError("'${' is never closed", start);
        if (isOptional && path != scanner.KeyForErrors && HoconPath.Join(section, path) != scanner.KeyForErrors)
        {
            throw scanner.CreateError(
                "'${?...}' can only name the key itself, because the environment is not read here. Set the variable DCRON__SECTION__KEY instead",
                start
            );
        }

        return new ValuePart.Substitution(path, section, isOptional);
    }

    private void AddAssignment(string path, ImmutableArray<ValuePart> value, string origin)
    {
        if (assignments.Count == MaxAssignments)
            throw scanner.CreateError($"a file and its includes may have at most {MaxAssignments} settings", origin);
        assignments.Add(new Assignment(path, value, origin));
    }
}
