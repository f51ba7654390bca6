using System.Text.Json;

namespace Dcron.Core.Documents;

/// <summary>
/// Reads the members of one JSON object by name and type, and records problems under their paths.
/// <see cref="ReportUnknownMembers"/> reports the members that were never read.
/// </summary>
internal sealed class JobDocumentObject
{
    private readonly Dictionary<string, JsonElement> members = [];
    private readonly List<string> knownNames = [];
    private readonly string path;
    private readonly JobDocumentProblems problems;

    private JobDocumentObject(JsonElement element, string path, JobDocumentProblems problems)
    {
        this.path = path;
        this.problems = problems;
        foreach (var member in element.EnumerateObject())
        {
            if (DecodeName(member) is not { } name)
                AddProblem("", "has a field whose name is not valid Unicode");
            else if (!members.TryAdd(name, member.Value))
                AddProblem(name, "is specified twice; remove one");
        }
    }

    /// <summary>Reports a problem and returns null if the element is not an object.</summary>
    public static JobDocumentObject? Open(
        JsonElement element,
        string path,
        JobDocumentProblems problems,
        string example
    )
    {
        if (element.ValueKind == JsonValueKind.Object)
            return new JobDocumentObject(element, path, problems);
        problems.Add(path, $"must be an object, not {DescribeKind(element)}", example);
        return null;
    }

    public bool Has(string name) => ReadRaw(name) is not null;

    public void AddProblem(string name, string message, string? example = null) =>
        this.problems.Add(GetPath(name), message, example);

    public JobDocumentObject? ReadObject(string name, string example) =>
        ReadRaw(name) is { } element ? Open(element, GetPath(name), this.problems, example) : null;

    public string? ReadString(string name, TextRule rule) =>
        ReadRaw(name) is { } element ? ParseString(element, name, rule) : null;

    public bool? ReadBoolean(string name)
    {
        switch (ReadRaw(name)?.ValueKind)
        {
            case null:
                return null;
            case JsonValueKind.True:
                return true;
            case JsonValueKind.False:
                return false;
            default:
                AddProblem(name, $"must be true or false, not {DescribeKind(members[name])}", "true");
                return null;
        }
    }

    public int? ReadInteger(string name, int least, int most, int example) =>
        ReadRaw(name) is { } element ? ParseInteger(element, name, least, most, example) : null;

    public double? ReadNumber(string name, double least, double most, string example)
    {
        if (ReadRaw(name) is not { } element)
            return null;
        if (
            element.ValueKind == JsonValueKind.Number
            && element.TryGetDouble(out var number)
            && number >= least
            && number <= most
        )
            return number;
        AddProblem(name, $"must be a number from {least} to {most}", example);
        return null;
    }

    public TimeSpan? ReadDuration(string name, TimeSpan least, TimeSpan most, string example)
    {
        if (ReadRaw(name) is not { } element)
            return null;
        var text = element.ValueKind == JsonValueKind.Number ? element.GetRawText() : DecodeString(element);
        if (DurationText.GetMissingUnitHint(text) is { } question)
            AddProblem(name, question);
        else if (element.ValueKind != JsonValueKind.String)
            AddProblem(name, $"must be a duration string, not {DescribeKind(element)}", example);
        else if (!DurationText.TryParse(text, out var duration))
            AddProblem(name, $"is not a valid duration: expected {DurationText.Rule}", example);
        else if (duration < least)
            AddProblem(name, $"must be at least {DurationText.Format(least)}", example);
        else if (duration > most)
            AddProblem(name, $"must be at most {DurationText.Format(most)}", example);
        else
            return duration;
        return null;
    }

    public DateTimeOffset? ReadInstant(string name)
    {
        if (ReadRaw(name) is not { } element)
            return null;
        if (
            element.ValueKind == JsonValueKind.String
            && DecodeString(element) is { } text
            && Instants.TryParse(text, out var instant)
        )
            return instant;
        AddProblem(name, "must be an RFC 3339 timestamp with a date, time and offset", "2027-01-31T07:00:00Z");
        return null;
    }

    public T? ReadEnum<T>(string name, JobDocumentWords<T> words)
        where T : struct, Enum
    {
        if (ReadRaw(name) is not { } element)
            return null;
        var text = element.ValueKind == JsonValueKind.String ? DecodeString(element) : null;
        if (text is not null && words.Parse(text) is { } value)
            return value;
        var given = text is null ? DescribeKind(element) : $"'{TextRule.ToPrintable(text)}'";
        AddProblem(
            name,
            $"must be one of {string.Join(", ", words.All)}, not {given}",
            (text is null ? null : NearestWord.Find(text, words.All)) ?? words.All.First()
        );
        return null;
    }

    /// <summary>
    /// Reads an object of strings. <paramref name="wrongName"/> returns an error for an invalid key, or null.
    /// </summary>
    public ImmutableSortedDictionary<string, string>? ReadMap(
        string name,
        int most,
        TextRule rule,
        string example,
        Func<string, string?> wrongName,
        bool acceptsScalars = false
    )
    {
        if (ReadObject(name, example) is not { } map)
            return null;
        if (map.members.Count > most)
            AddProblem(name, $"must not have more than {most} key-value pairs");
        var read = ImmutableSortedDictionary.CreateBuilder<string, string>(StringComparer.Ordinal);
        foreach (var (key, element) in map.members)
        {
            if (wrongName(key) is { } wrong)
                map.AddProblem(key, wrong, example);
            else if (element.ValueKind == JsonValueKind.Null)
                continue;
            else if (
                acceptsScalars && element.ValueKind is JsonValueKind.True or JsonValueKind.False or JsonValueKind.Number
            )
            {
                if (rule.Validate(element.GetRawText()) is { } invalid)
                    map.AddProblem(key, invalid, rule.Example);
                else
                    read[key] = element.GetRawText();
            }
            else if (map.ParseString(element, key, rule) is { } text)
                read[key] = text;
        }

        return read.ToImmutable();
    }

    public ImmutableArray<string>? ReadStrings(string name, int most, TextRule rule, string example)
    {
        if (ReadArrayItems(name, most, example) is not { } items)
            return null;
        var read = ImmutableArray.CreateBuilder<string>(items.Count);
        foreach (var (element, item) in items)
            if (ParseString(element, item, rule) is { } text)
                read.Add(text);

        return read.ToImmutable();
    }

    /// <summary>Reads an array of objects. Other items are reported and skipped.</summary>
    public IReadOnlyList<JobDocumentObject> ReadObjects(string name, int most, string example) =>
        [
            .. (ReadArrayItems(name, most, example) ?? [])
                .Select(item => Open(item.Element, GetPath(item.Name), this.problems, example))
                .OfType<JobDocumentObject>(),
        ];

    /// <summary>Reads an array of integers, or a single integer.</summary>
    public ImmutableArray<int>? ReadIntegers(string name, int most, int least, int greatest, int example)
    {
        if (ReadRaw(name) is { ValueKind: JsonValueKind.Number } one)
            return ParseInteger(one, name, least, greatest, example) is { } only ? [only] : null;
        if (ReadArrayItems(name, most, $"[{example}]") is not { } items)
            return null;
        var read = ImmutableArray.CreateBuilder<int>(items.Count);
        foreach (var (element, item) in items)
            if (ParseInteger(element, item, least, greatest, example) is { } number)
                read.Add(number);

        return read.ToImmutable();
    }

    /// <summary>
    /// Returns the raw member, or null if it is absent or null. It marks the member as known, so the caller must
    /// validate it.
    /// </summary>
    public JsonElement? ReadRaw(string name)
    {
        if (!knownNames.Contains(name))
            knownNames.Add(name);
        return members.TryGetValue(name, out var element) && element.ValueKind != JsonValueKind.Null ? element : null;
    }

    /// <summary>
    /// Reports the members that were never read. <paramref name="hint"/> can replace the default spelling suggestion.
    /// </summary>
    public void ReportUnknownMembers(Func<string, string?>? hint = null)
    {
        foreach (var name in members.Keys)
        {
            if (knownNames.Contains(name))
                continue;
            var fields = string.Join(", ", knownNames.Order(StringComparer.Ordinal));
            var remedy = hint?.Invoke(name)
                ?? (
                    NearestWord.Find(name, knownNames) is { } near
                        ? $"did you mean '{near}'?"
                        : $"valid fields: {fields}"
                );
            AddProblem(name, "is not a known field; " + remedy);
        }
    }

    private string GetPath(string name)
    {
        if (name.Length == 0)
            return this.path;

        var shown = TextRule.ToPrintable(name);
        return this.path.Length == 0 ? shown : $"{this.path}.{shown}";
    }

    // Pairs each array item with its name for problem reports, such as "jobs[0]".
    private List<(JsonElement Element, string Name)>? ReadArrayItems(string name, int most, string example)
    {
        if (ReadRaw(name) is not { } element)
            return null;
        if (element.ValueKind != JsonValueKind.Array)
            AddProblem(name, $"must be an array, not {DescribeKind(element)}", example);
        else if (element.GetArrayLength() == 0)
            AddProblem(name, "must not be empty; omit the field instead", example);
        else if (element.GetArrayLength() > most)
            AddProblem(name, $"must not have more than {most} items", example);
        else
            return [.. element.EnumerateArray().Select((item, i) => (item, $"{name}[{i}]"))];
        return null;
    }

    private string? ParseString(JsonElement element, string name, TextRule rule)
    {
        if (element.ValueKind != JsonValueKind.String)
        {
            AddProblem(name, $"must be a string, not {DescribeKind(element)}", rule.Example);
            return null;
        }

        var text = DecodeString(element);
        var wrong = text is null ? "is not valid Unicode" : rule.Validate(text);
        if (wrong is null)
            return text;
        AddProblem(name, wrong, rule.Example);
        return null;
    }

    private int? ParseInteger(JsonElement element, string name, int least, int most, int example)
    {
        if (
            element.ValueKind == JsonValueKind.Number
            && element.TryGetInt32(out var number)
            && number >= least
            && number <= most
        )
            return number;
        AddProblem(name, $"must be a whole number from {least} to {most}", example.ToString());
        return null;
    }

    public static bool IsWord(JsonElement element, string word) =>
        element.ValueKind == JsonValueKind.String && DecodeString(element) == word;

    // A lone escaped surrogate or invalid UTF-8 is detected only when the string is decoded.
    private static string? DecodeString(JsonElement element)
    {
        try
        {
            return element.GetString();
        }
        catch (InvalidOperationException)
        {
            return null;
        }
    }

    private static string? DecodeName(JsonProperty member)
    {
        try
        {
            return member.Name;
        }
        catch (InvalidOperationException)
        {
            return null;
        }
    }

    private static string DescribeKind(JsonElement element) =>
        element.ValueKind switch
        {
            JsonValueKind.Object => "an object",
            JsonValueKind.Array => "an array",
            JsonValueKind.String => "a string",
            JsonValueKind.Number => "a number",
            JsonValueKind.True or JsonValueKind.False => "a boolean",
            _ => "null",
        };
}
