using static Dcron.Core.Primitives.JsonText;

namespace Dcron.Core.Documents;

/// <summary>Reads the members of one JSON object by name and type. It records each problem under the member's path and
/// continues, so that all problems are reported at once. A method returns null for an absent, null or invalid
/// member.</summary>
public sealed class JsonObjectReader
{
    /// <summary>The problem that is reported for invalid Unicode in a request opened with
    /// <see cref="OpenFlatRequest"/>.</summary>
    public static readonly Problem InvalidUnicodeProblem = new("", "contains invalid Unicode");

    private const int MaxFlatRequestProblems = 20;
    private const string DuplicateMessage = "is specified twice; remove one";

    private readonly Dictionary<string, JsonElement> members = [];
    private readonly List<string> knownNames = [];
    private readonly string path;
    private readonly ProblemList problems;

    private JsonObjectReader(string path, ProblemList problems)
    {
        this.path = path;
        this.problems = problems;
    }

    /// <summary>The problems found so far in the whole document.</summary>
    public IReadOnlyList<Problem> Problems => problems.ToList();

    /// <summary>Whether the document was validated earlier or elsewhere, so that checks against this machine do not
    /// apply.</summary>
    internal bool IsStored
    {
        get => problems.IsForStoredDocument;
        set => problems.IsForStoredDocument = value;
    }

    /// <summary>Reads a whole document. The result is unreliable if there are problems.</summary>
    /// <returns>Null if the root is not an object.</returns>
    public static T? ReadDocument<T>(
        JsonElement root,
        string example,
        Func<JsonObjectReader, T?> read,
        out IReadOnlyList<Problem> problems
    )
        where T : class
    {
        var found = new ProblemList();
        var result = Open(root, "", found, example) is { } document ? read(document) : null;
        problems = found.ToList();
        return result;
    }

    /// <summary>Opens a request that has a fixed list of fields, and checks its members in document order.</summary>
    /// <param name="suggestFix">Returns the advice for an unknown member.</param>
    /// <param name="validateValue">Returns the problem with a known member's value, or null.</param>
    public static JsonObjectReader OpenFlatRequest(
        JsonElement root,
        string[] fields,
        Func<string, string> suggestFix,
        Func<string, JsonElement, Problem?>? validateValue = null
    )
    {
        var request = new JsonObjectReader("", new ProblemList());
        foreach (var problem in root.EnumerateObject().Select(AddMember).OfType<Problem>().Take(MaxFlatRequestProblems))
            request.problems.Add(problem);
        return request;

        Problem? AddMember(JsonProperty member)
        {
            if (DecodeName(member) is not { } name)
                return InvalidUnicodeProblem;
            if (!fields.Contains(name))
                return new Problem(Excerpt.TruncateForErrorMessage(name), "is not a known field; " + suggestFix(name));
            if (validateValue?.Invoke(name, member.Value) is { } problem)
                return problem;
            return request.members.TryAdd(name, member.Value) ? null : new Problem(name, DuplicateMessage);
        }
    }

    public bool HasMember(string name) => ReadRaw(name) is not null;

    public bool HasKeyword(string name, string keyword) => ReadRaw(name) is { } value && DecodeString(value) == keyword;

    public bool HasEmptyArray(string name) =>
        ReadRaw(name) is { ValueKind: JsonValueKind.Array } array && array.GetArrayLength() == 0;

    public void ReportIfMissing(string name, string? example, string message = "is missing")
    {
        if (!HasMember(name))
            AddProblem(name, message, example);
    }

    public void AddProblem(string name, string message, string? example = null) =>
        problems.Add(new Problem(GetPath(name), message, example));

    public JsonObjectReader? ReadObject(string name, string example) =>
        ReadRaw(name) is { } element ? Open(element, GetPath(name), problems, example) : null;

    internal string? ReadString(string name, TextRule rule) =>
        ReadRaw(name) is { } element ? ParseString(element, name, rule) : null;

    public bool? ReadBoolean(string name)
    {
        if (ReadRaw(name) is not { } element)
            return null;
        if (element.ValueKind is JsonValueKind.True or JsonValueKind.False)
            return element.GetBoolean();
        AddProblem(name, $"must be true or false, not {DescribeKind(element)}", "true");
        return null;
    }

    public int? ReadInteger(string name, int min, int max, int example) =>
        ReadRaw(name) is { } element ? ParseInteger(element, name, min, max, example) : null;

    public double? ReadNumber(string name, double min, double max, string example)
    {
        if (ReadRaw(name) is not { } element)
            return null;
        var isNumber = element.ValueKind == JsonValueKind.Number;
        if (isNumber && element.TryGetDouble(out var number) && number >= min && number <= max)
            return number;
        AddProblem(name, $"must be a number from {min} to {max}", example);
        return null;
    }

    public TimeSpan? ReadDuration(string name, TimeSpan min, TimeSpan max, string example)
    {
        if (ReadRaw(name) is not { } element)
            return null;
        var text = element.ValueKind == JsonValueKind.Number ? element.GetRawText() : DecodeString(element);
        if (DurationText.GetMissingUnitHint(text) is { } question)
            AddProblem(name, question);
        else if (element.ValueKind != JsonValueKind.String)
            AddProblem(name, $"must be a duration string, not {DescribeKind(element)}", example);
        else if (!DurationText.TryParse(text, out var duration))
            AddProblem(name, $"is not a valid duration: expected {DurationText.FormatDescription}", example);
        else if (duration < min)
            AddProblem(name, $"must be at least {DurationText.Format(min)}", example);
        else if (duration > max)
            AddProblem(name, $"must be at most {DurationText.Format(max)}", example);
        else
            return duration;
        return null;
    }

    public DateTimeOffset? ReadInstant(string name)
    {
        if (ReadRaw(name) is not { } element)
            return null;
        if (DecodeString(element) is { } text && Instants.TryParse(text, out var instant))
            return instant;
        AddProblem(name, "must be an RFC 3339 timestamp with a date, time and offset", "2027-01-31T07:00:00Z");
        return null;
    }

    internal T? ReadEnum<T>(string name, JobDocumentWords<T> words)
        where T : struct, Enum
    {
        if (ReadRaw(name) is not { } element)
            return null;
        var text = DecodeString(element);
        if (text is not null && words.Parse(text) is { } value)
            return value;
        var given = text is null ? DescribeKind(element) : $"'{TextRule.ToPrintable(text)}'";
        var near = text is null ? null : NearestWord.Find(text, words.All);
        AddProblem(name, $"must be one of {string.Join(", ", words.All)}, not {given}", near ?? words.All.First());
        return null;
    }

    /// <summary>Reads an object of strings.</summary>
    /// <param name="whyInvalidKey">Returns the error for an invalid key, or null.</param>
    internal ImmutableSortedDictionary<string, string>? ReadMap(
        string name,
        int maxCount,
        TextRule rule,
        string example,
        Func<string, string?> whyInvalidKey,
        bool acceptsScalars = false
    )
    {
        if (ReadObject(name, example) is not { } map)
            return null;
        if (map.members.Count > maxCount)
            AddProblem(name, $"must not have more than {maxCount} key-value pairs");
        var read = ImmutableSortedDictionary.CreateBuilder<string, string>(StringComparer.Ordinal);
        foreach (var (key, element) in map.members)
        {
            var isScalar = element.ValueKind is JsonValueKind.True or JsonValueKind.False or JsonValueKind.Number;
            if (whyInvalidKey(key) is { } wrong)
                map.AddProblem(key, wrong, example);
            else if (element.ValueKind == JsonValueKind.Null)
                continue;
            else if (acceptsScalars && isScalar)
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

    internal ImmutableArray<string>? ReadStrings(string name, int maxCount, TextRule rule, string example)
    {
        if (ReadArrayItems(name, maxCount, example) is not { } items)
            return null;
        var read = ImmutableArray.CreateBuilder<string>(items.Count);
        foreach (var (element, item) in items)
            if (ParseString(element, item, rule) is { } text)
                read.Add(text);

        return read.ToImmutable();
    }

    /// <summary>Reads an array of objects. Other items are reported and skipped.</summary>
    public IReadOnlyList<JsonObjectReader> ReadObjects(string name, int maxCount, string example) =>
        [
            .. (ReadArrayItems(name, maxCount, example) ?? [])
                .Select(item => Open(item.Element, GetPath(item.Name), problems, example))
                .OfType<JsonObjectReader>(),
        ];

    /// <summary>Reads an array of integers, or a single integer.</summary>
    public ImmutableArray<int>? ReadIntegers(string name, int maxCount, int min, int max, int example)
    {
        if (ReadRaw(name) is { ValueKind: JsonValueKind.Number } one)
            return ParseInteger(one, name, min, max, example) is { } only ? [only] : null;
        if (ReadArrayItems(name, maxCount, $"[{example}]") is not { } items)
            return null;
        var read = ImmutableArray.CreateBuilder<int>(items.Count);
        foreach (var (element, item) in items)
            if (ParseInteger(element, item, min, max, example) is { } number)
                read.Add(number);

        return read.ToImmutable();
    }

    /// <summary>Returns the raw member, or null if it is absent or null. It marks the member as known, so the caller
    /// must validate it.</summary>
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
            if (!knownNames.Contains(name))
                AddProblem(name, "is not a known field; " + (hint?.Invoke(name) ?? Suggest(name)));

        string Suggest(string unknown) =>
            UnusualSpaces.DescribeFirst(unknown) is { } space ? $"its name contains {space}"
            : NearestWord.Find(unknown, knownNames) is { } near ? $"did you mean '{near}'?"
            : $"valid fields: {string.Join(", ", knownNames.Order(StringComparer.Ordinal))}";
    }

    private static JsonObjectReader? Open(JsonElement element, string path, ProblemList problems, string example)
    {
        if (element.ValueKind != JsonValueKind.Object)
        {
            problems.Add(new Problem(path, $"must be an object, not {DescribeKind(element)}", example));
            return null;
        }

        var reader = new JsonObjectReader(path, problems);
        foreach (var member in element.EnumerateObject())
        {
            if (DecodeName(member) is not { } name)
                reader.AddProblem("", "has a field whose name is not valid Unicode");
            else if (!reader.members.TryAdd(name, member.Value))
                reader.AddProblem(name, DuplicateMessage);
        }

        return reader;
    }

    private string GetPath(string name)
    {
        if (name.Length == 0)
            return path;

        var shown = TextRule.ToPrintable(name);
        return path.Length == 0 ? shown : $"{path}.{shown}";
    }

    // Pairs each array item with its name for problem reports, such as "jobs[0]".
    private List<(JsonElement Element, string Name)>? ReadArrayItems(string name, int maxCount, string example)
    {
        if (ReadRaw(name) is not { } element)
            return null;
        if (element.ValueKind != JsonValueKind.Array)
            AddProblem(name, $"must be an array, not {DescribeKind(element)}", example);
        else if (element.GetArrayLength() == 0)
            AddProblem(name, "must not be empty; omit the field instead", example);
        else if (element.GetArrayLength() > maxCount)
            AddProblem(name, $"must not have more than {maxCount} items", example);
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

    private int? ParseInteger(JsonElement element, string name, int min, int max, int example)
    {
        var isNumber = element.ValueKind == JsonValueKind.Number;
        if (isNumber && element.TryGetInt32(out var number) && number >= min && number <= max)
            return number;
        AddProblem(name, $"must be a whole number from {min} to {max}", example.ToString());
        return null;
    }

    // The list is limited, so that a hostile request cannot cause an even larger response.
    private sealed class ProblemList
    {
        private const int MaxListed = 100;

        private readonly List<Problem> listedProblems = [];
        private int omittedCount;

        public bool IsForStoredDocument { get; set; }

        public void Add(Problem problem)
        {
            if (listedProblems.Count < MaxListed)
                listedProblems.Add(problem);
            else
                omittedCount++;
        }

        public IReadOnlyList<Problem> ToList() =>
            omittedCount == 0
                ? listedProblems
                : [.. listedProblems, new Problem("", $"{omittedCount} more problems are not shown")];
    }
}
