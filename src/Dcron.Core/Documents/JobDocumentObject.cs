using System.Collections.Immutable;
using System.Text.Json;

namespace Dcron.Core.Documents;

/// <summary>Reads the members of one JSON object by name and type, and records problems under their paths. <see cref="Close"/> reports the members that were never read.</summary>
internal sealed class JobDocumentObject
{
    private readonly Dictionary<string, JsonElement> members = [];
    private readonly List<string> known = [];
    private readonly string path;
    private readonly JobDocumentProblems problems;

    private JobDocumentObject(JsonElement element, string path, JobDocumentProblems problems)
    {
        (this.path, this.problems) = (path, problems);
        foreach (var member in element.EnumerateObject())
        {
            if (NameOf(member) is not { } name) Wrong("", "has a field whose name is not valid Unicode");
            else if (!members.TryAdd(name, member.Value)) Wrong(name, "is specified twice; remove one");
        }
    }

    /// <summary>Reports a problem and returns null if the element is not an object.</summary>
    public static JobDocumentObject? Open(JsonElement element, string path, JobDocumentProblems problems, string example)
    {
        if (element.ValueKind == JsonValueKind.Object) return new JobDocumentObject(element, path, problems);
        problems.Add(path, $"must be an object, not {Kind(element)}", example);
        return null;
    }

    public bool Has(string name) => Take(name) is not null;

    public void Wrong(string name, string message, string? example = null) => this.problems.Add(PathOf(name), message, example);

    public JobDocumentObject? Child(string name, string example) =>
        Take(name) is { } element ? Open(element, PathOf(name), this.problems, example) : null;

    public string? Text(string name, TextRule rule) => Take(name) is { } element ? TextOf(element, name, rule) : null;

    public bool? Flag(string name)
    {
        switch (Take(name)?.ValueKind)
        {
            case null: return null;
            case JsonValueKind.True: return true;
            case JsonValueKind.False: return false;
            default:
                Wrong(name, $"must be true or false, not {Kind(members[name])}", "true");
                return null;
        }
    }

    public int? Whole(string name, int least, int most, int example) =>
        Take(name) is { } element ? WholeOf(element, name, least, most, example) : null;

    public double? Number(string name, double least, double most, string example)
    {
        if (Take(name) is not { } element) return null;
        if (element.ValueKind == JsonValueKind.Number && element.TryGetDouble(out var number) && number >= least && number <= most) return number;
        Wrong(name, $"must be a number from {least} to {most}", example);
        return null;
    }

    public TimeSpan? Duration(string name, TimeSpan least, TimeSpan most, string example)
    {
        if (Take(name) is not { } element) return null;
        var text = element.ValueKind == JsonValueKind.Number ? element.GetRawText() : StringOf(element);
        if (DurationText.AskForUnit(text) is { } question)
            Wrong(name, question);
        else if (element.ValueKind != JsonValueKind.String)
            Wrong(name, $"must be a duration string, not {Kind(element)}", example);
        else if (!DurationText.TryParse(text, out var duration))
            Wrong(name, $"is not a valid duration: expected {DurationText.Rule}", example);
        else if (duration < least)
            Wrong(name, $"must be at least {DurationText.Format(least)}", example);
        else if (duration > most)
            Wrong(name, $"must be at most {DurationText.Format(most)}", example);
        else
            return duration;
        return null;
    }

    public DateTimeOffset? Instant(string name)
    {
        if (Take(name) is not { } element) return null;
        if (element.ValueKind == JsonValueKind.String && StringOf(element) is { } text && Instants.TryParse(text, out var instant)) return instant;
        Wrong(name, "must be an RFC 3339 timestamp with a date, time and offset", "2027-01-31T07:00:00Z");
        return null;
    }

    public T? Word<T>(string name, JobDocumentWords<T> words)
        where T : struct, Enum
    {
        if (Take(name) is not { } element) return null;
        var text = element.ValueKind == JsonValueKind.String ? StringOf(element) : null;
        if (text is not null && words.Value(text) is { } value) return value;
        var given = text is null ? Kind(element) : $"'{TextRule.Shown(text)}'";
        Wrong(name, $"must be one of {string.Join(", ", words.All)}, not {given}", (text is null ? null : NearestWord.Of(text, words.All)) ?? words.All.First());
        return null;
    }

    /// <summary>Reads an object of strings. <paramref name="wrongName"/> returns an error for an invalid key, or null.</summary>
    public ImmutableSortedDictionary<string, string>? Map(
        string name, int most, TextRule rule, string example, Func<string, string?> wrongName, bool acceptsScalars = false)
    {
        if (Child(name, example) is not { } map) return null;
        if (map.members.Count > most) Wrong(name, $"must not have more than {most} key-value pairs");
        var read = ImmutableSortedDictionary.CreateBuilder<string, string>(StringComparer.Ordinal);
        foreach (var (key, element) in map.members)
        {
            if (wrongName(key) is { } wrong) map.Wrong(key, wrong, example);
            else if (element.ValueKind == JsonValueKind.Null) continue;
            else if (acceptsScalars && element.ValueKind is JsonValueKind.True or JsonValueKind.False or JsonValueKind.Number)
            {
                if (rule.Wrong(element.GetRawText()) is { } invalid) map.Wrong(key, invalid, rule.Example);
                else read[key] = element.GetRawText();
            }
            else if (map.TextOf(element, key, rule) is { } text) read[key] = text;
        }

        return read.ToImmutable();
    }

    public ImmutableArray<string>? Texts(string name, int most, TextRule rule, string example)
    {
        if (Items(name, most, example) is not { } items) return null;
        var read = ImmutableArray.CreateBuilder<string>(items.Count);
        foreach (var (element, item) in items)
            if (TextOf(element, item, rule) is { } text) read.Add(text);

        return read.ToImmutable();
    }

    /// <summary>Reads an array of objects. Other items are reported and skipped.</summary>
    public IReadOnlyList<JobDocumentObject> Children(string name, int most, string example) =>
        [.. (Items(name, most, example) ?? []).Select(item => Open(item.Element, PathOf(item.Name), this.problems, example)).OfType<JobDocumentObject>()];

    /// <summary>Reads an array of integers, or a single integer.</summary>
    public ImmutableArray<int>? Wholes(string name, int most, int least, int greatest, int example)
    {
        if (Take(name) is { ValueKind: JsonValueKind.Number } one) return WholeOf(one, name, least, greatest, example) is { } only ? [only] : null;
        if (Items(name, most, $"[{example}]") is not { } items) return null;
        var read = ImmutableArray.CreateBuilder<int>(items.Count);
        foreach (var (element, item) in items)
            if (WholeOf(element, item, least, greatest, example) is { } number) read.Add(number);

        return read.ToImmutable();
    }

    /// <summary>Returns the raw member, or null if it is absent or null. It marks the member as known, so the caller must validate it.</summary>
    public JsonElement? Take(string name)
    {
        if (!known.Contains(name)) known.Add(name);
        return members.TryGetValue(name, out var element) && element.ValueKind != JsonValueKind.Null ? element : null;
    }

    /// <summary>Reports the members that were never read. <paramref name="hint"/> can replace the default spelling suggestion.</summary>
    public void Close(Func<string, string?>? hint = null)
    {
        foreach (var name in members.Keys)
        {
            if (known.Contains(name)) continue;
            var fields = string.Join(", ", known.Order(StringComparer.Ordinal));
            var remedy = hint?.Invoke(name)
                ?? (NearestWord.Of(name, known) is { } near ? $"did you mean '{near}'?" : $"valid fields: {fields}");
            Wrong(name, "is not a known field; " + remedy);
        }
    }

    private string PathOf(string name)
    {
        if (name.Length == 0) return this.path;

        var shown = TextRule.Shown(name);
        return this.path.Length == 0 ? shown : $"{this.path}.{shown}";
    }

    // Pairs each array item with its name for problem reports, such as "jobs[0]".
    private List<(JsonElement Element, string Name)>? Items(string name, int most, string example)
    {
        if (Take(name) is not { } element) return null;
        if (element.ValueKind != JsonValueKind.Array)
            Wrong(name, $"must be an array, not {Kind(element)}", example);
        else if (element.GetArrayLength() == 0)
            Wrong(name, "must not be empty; omit the field instead", example);
        else if (element.GetArrayLength() > most)
            Wrong(name, $"must not have more than {most} items", example);
        else
            return [.. element.EnumerateArray().Select((item, i) => (item, $"{name}[{i}]"))];
        return null;
    }

    private string? TextOf(JsonElement element, string name, TextRule rule)
    {
        if (element.ValueKind != JsonValueKind.String)
        {
            Wrong(name, $"must be a string, not {Kind(element)}", rule.Example);
            return null;
        }

        var text = StringOf(element);
        var wrong = text is null ? "is not valid Unicode" : rule.Wrong(text);
        if (wrong is null) return text;
        Wrong(name, wrong, rule.Example);
        return null;
    }

    private int? WholeOf(JsonElement element, string name, int least, int most, int example)
    {
        if (element.ValueKind == JsonValueKind.Number && element.TryGetInt32(out var number) && number >= least && number <= most) return number;
        Wrong(name, $"must be a whole number from {least} to {most}", example.ToString());
        return null;
    }

    public static bool IsWord(JsonElement element, string word) => element.ValueKind == JsonValueKind.String && StringOf(element) == word;

    // A lone escaped surrogate or invalid UTF-8 is detected only when the string is decoded.
    private static string? StringOf(JsonElement element)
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

    private static string? NameOf(JsonProperty member)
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

    private static string Kind(JsonElement element) => element.ValueKind switch
    {
        JsonValueKind.Object => "an object",
        JsonValueKind.Array => "an array",
        JsonValueKind.String => "a string",
        JsonValueKind.Number => "a number",
        JsonValueKind.True or JsonValueKind.False => "a boolean",
        _ => "null",
    };
}
