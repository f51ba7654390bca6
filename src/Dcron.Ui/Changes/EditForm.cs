namespace Dcron.Ui.Changes;

/// <summary>The raw form values of a bulk edit, one line per field.</summary>
internal sealed class EditForm
{
    public static readonly (string Member, string Name, string Hint)[] Fields =
    [
        ("tags", "Node tags", "dc=eu sets a tag, -dc removes it"),
        ("labels", "Labels", "team=billing, -old"),
        ("timezone", "Time zone", "For example Europe/Berlin"),
        ("minute", "Minute", "0 to 59, or H to hash the job name"),
        ("timeout", "Timeout", "For example 10m, or none"),
        ("jitter", "Jitter", "For example 5m, or none"),
        ("retries", "Retries", "After the first attempt: 0 to 99"),
        ("owner", "Owner", "Ops <ops@example.org>, or none"),
    ];

    private readonly Dictionary<string, string> textByField = [];
    private readonly List<Problem> problems = [];

    /// <summary>Null if the form is empty or invalid.</summary>
    public JobEdit? ParsedEdit { get; private set; }

    public string this[string member]
    {
        get => textByField.GetValueOrDefault(member, "");
        set
        {
            textByField[member] = value;
            problems.Clear();
            var document = new JsonObject();
            foreach (var (name, line) in textByField.Where(one => !string.IsNullOrWhiteSpace(one.Value)))
                AddFieldToDocument(document, name, line.Trim());
            JobEdit.TryRead(JsonSerializer.SerializeToElement(document), out var edit, out var found);
            problems.AddRange(found);
            ParsedEdit = problems.Count == 0 && edit is { EditedFieldNames.Length: > 0 } ? edit : null;
        }
    }

    /// <summary>Null if the field is valid.</summary>
    public string? ErrorFor(string member) =>
        problems
            .Find(problem => problem.Field.Split('.')[0].Contains(member, StringComparison.OrdinalIgnoreCase))
            ?.Message;

    private void AddFieldToDocument(JsonObject document, string member, string line)
    {
        if (member is "tags" or "labels")
            (document[member], document[member is "tags" ? "removeTags" : "removeLabels"]) = ParsePairs(member, line);
        else if (member is "owner")
            document[member] = OwnerText.Parse(line);
        else if (member is "retries" && int.TryParse(line, out var count))
            document[member] = count;
        else
            document[member] = line;
    }

    private (JsonObject Set, JsonArray Removed) ParsePairs(string member, string line)
    {
        var set = new JsonObject();
        var removed = new JsonArray();
        foreach (var part in line.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries))
        {
            var sides = part.Split('=', StringSplitOptions.TrimEntries);
            if (part is ['-', _, ..] && !part.Contains('='))
                removed.Add((JsonNode)part[1..]);
            else if (part[0] != '-' && sides is [{ Length: > 0 } name, var value])
                set[name] = value;
            else
                problems.Add(new(member, $"'{part}' must be name=value or -name; separate entries with commas"));
        }

        return (set, removed);
    }
}
