using Dcron.Core.Rules;
using Dcron.Core.Yaml;
using Dcron.Ui.Parts;

namespace Dcron.Ui.Editor;

/// <summary>A job being edited, as a JSON document for the form and as equivalent YAML. Fields that the form does not
/// show are preserved. It is validated with the server's rules.</summary>
public sealed class JobDraft
{
    private static readonly JsonSerializerOptions SerializerOptions = new()
    {
        Encoder = JobDocument.WriterOptions.Encoder,
    };

    private readonly JobId? existingJobName;
    private readonly Func<JobId, bool>? isNameTaken;
    private readonly HashSet<string> touchedPaths = [];
    private JsonObject document;
    private bool isAllTouched;
    private string? nameFromCrontabLine;

    /// <param name="fixedName">The name of the job being edited, or null for a new job.</param>
    /// <param name="isTaken">Checks whether a job name is in use. Null skips the check.</param>
    public JobDraft(JsonObject document, JobId? fixedName, Func<JobId, bool>? isTaken = null)
    {
        this.document = document;
        existingJobName = fixedName;
        isNameTaken = isTaken;
        Yaml = "";
        RegenerateYaml();
    }

    /// <param name="timeZone">The author's time zone, so that times mean their local time.</param>
    public static JobDraft ForNewJob(
        string timeZone = "UTC",
        Func<JobId, bool>? isTaken = null,
        params IEnumerable<JobLabel> labels
    )
    {
        var document = new JsonObject { ["work"] = new JsonObject { ["kind"] = "shell" } };
        if (timeZone != "UTC")
            document.Insert(0, "timezone", timeZone);
        foreach (var label in labels)
            (document["labels"] ??= new JsonObject())[label.Name] = label.Value;
        return new JobDraft(document, null, isTaken);
    }

    public static JobDraft ForEdit(JobDefinition job) => new(ToJsonObject(job), job.Name);

    /// <summary>A draft of a copy of the job, under a new name.</summary>
    public static JobDraft CopyOf(JobDefinition job, JobId name, Func<JobId, bool>? isTaken = null) =>
        new(ToJsonObject(job with { Name = name }), null, isTaken);

    public JsonObject Document => document;

    public string Yaml { get; private set; }

    /// <summary>The YAML parse error, or null. While it is set, the form shows the last valid document.</summary>
    public string? YamlError { get; private set; }

    public IReadOnlyList<Problem> Problems { get; private set; } = [];

    /// <summary>Null while there are problems.</summary>
    public JobDefinition? Definition { get; private set; }

    /// <summary>A definition with enough data to compute due times, or null if the schedule is invalid.</summary>
    public JobDefinition? SchedulePreview
    {
        get
        {
            if (Definition is not null)
                return Definition;
            var name = JobId.TryParse(GetText("name"), out var given) ? given : JobId.Parse("job");
            var zone = GetText("timezone") is { Length: > 0 } typed ? typed : null;
            if (!ScheduleParser.TryParse(GetText("schedule"), zone, name, out var schedule, out _))
                return null;
            return new JobDefinition
            {
                Name = name,
                Schedule = schedule,
                Work = new NoopWork(),
            };
        }
    }

    /// <summary>The node selector, also available while the draft is incomplete.</summary>
    public Target Target =>
        Definition?.EffectiveTarget
        ?? new Target(
            GetPairs("target.tags").ToImmutableSortedDictionary(),
            GetText("target.nodes") == "all" ? null : 1
        );

    public IReadOnlyList<string> FindMissingUpstreamJobs(Func<JobId, bool> exists)
    {
        var parents = GetItems("after.jobs").Where(name => JobId.TryParse(name, out _)).Select(JobId.Parse);
        return [.. MissingParentRules.FindMissingParents(parents, exists).Select(job => job.Value)];
    }

    public bool HasField(string path) => FindAtPath(path) is not null;

    /// <summary>A field's value as form text, or empty if it is not set.</summary>
    public string GetText(string path) => FormatValue(FindAtPath(path));

    /// <summary>The items of an array. A scalar counts as one item.</summary>
    public IReadOnlyList<string> GetItems(string path) =>
        FindAtPath(path) switch
        {
            null => [],
            JsonArray items => [.. items.Select(FormatValue)],
            var one => [FormatValue(one)],
        };

    public IReadOnlyList<KeyValuePair<string, string>> GetPairs(string path) =>
        FindAtPath(path) is JsonObject map
            ? [.. map.Select(m => KeyValuePair.Create(m.Key, FormatValue(m.Value)))]
            : [];

    public string GetPairsAsText(string path) => KeyValueLines.Format(FindAtPath(path));

    public void Set(string path, string text) => SetAtPath(path, text.Length == 0 ? null : JsonValue.Create(text));

    /// <summary>Stores the text as a JSON number if it is a number in canonical form. Other text is stored as a string,
    /// and left to validation.</summary>
    public void SetNumber(string path, string text)
    {
        SetAtPath(path, text.Length == 0 ? null : ToNumberOrString(text));
        // A new job on all nodes gets independent nodes. An existing job keeps its behaviour.
        if (path == "target.nodes" && (existingJobName is null || int.TryParse(text, out _)))
            Set("target.independent", text == "all" && !HasField("cooldown"));
    }

    public void SetNumbers(string path, IReadOnlyList<string> items) =>
        SetAtPath(path, items.Count == 0 ? null : new JsonArray([.. items.Select(ToNumberOrString)]));

    public void Set(string path, bool flag) => SetAtPath(path, flag ? JsonValue.Create(true) : null);

    public void Set(string path, IReadOnlyList<string> items) =>
        SetAtPath(path, items.Count == 0 ? null : new JsonArray([.. items.Select(i => (JsonNode)JsonValue.Create(i))]));

    public void SetPairs(string path, string lines) =>
        SetAtPath(path, KeyValueLines.Parse(lines, FindAtPath(path)) is { Count: > 0 } map ? map : null);

    /// <summary>A null value removes the field.</summary>
    public void SetTopLevelFields(JsonObject members)
    {
        if (YamlError is not null)
            return;
        foreach (var (name, value) in members)
            SetTopLevelField(name, value?.DeepClone());
        RegenerateYaml();
    }

    /// <summary>Applies a crontab line's schedule and command, and its name unless the user typed one.</summary>
    public void ApplyCrontabLine(JobDefinition line)
    {
        var members = ToJsonObject(line);
        // Keep a name that the user typed. Replace a name generated from the crontab line, because that name can change
        // with each keystroke.
        if (HasField("name") && GetText("name") != nameFromCrontabLine)
            members.Remove("name");
        else
            nameFromCrontabLine = line.Name.Value;
        if (!members.ContainsKey("timezone"))
            members["timezone"] = null;
        members["after"] = null;
        SetTopLevelFields(members);
    }

    /// <summary>Replaces the document with the user's YAML.</summary>
    public void SetYaml(string yaml)
    {
        Yaml = yaml;
        isAllTouched = true;
        try
        {
            var documents = YamlDocuments.Parse(yaml, maxCopiedBytes: 2 << 20);
            YamlError =
                documents.Count > 1 ? "The YAML contains multiple documents. A job must be a single document."
                : documents is not [{ ValueKind: JsonValueKind.Object }]
                    ? "A job must be a YAML mapping, with fields such as schedule: 0 3 * * *"
                : null;
            if (YamlError is null)
                document = (JsonObject)JsonNode.Parse(documents[0].GetRawText())!;
        }
        catch (UnreadableYamlException e)
        {
            YamlError = $"Invalid YAML: {e.Message}";
        }

        Validate();
    }

    /// <summary>Marks a field as edited, so that its validation errors are shown.</summary>
    public void MarkTouched(string path) => touchedPaths.Add(path);

    public void MarkAllTouched() => isAllTouched = true;

    public bool IsTouched(Problem problem) =>
        isAllTouched || touchedPaths.Any(path => IsProblemUnderPath(problem, path));

    /// <summary>The first problem with a field or its children.</summary>
    public Problem? FindProblem(string path) => Problems.FirstOrDefault(p => IsProblemUnderPath(p, path));

    /// <summary>A field's error message, or null if it is valid or untouched.</summary>
    public string? ErrorFor(string path) =>
        isAllTouched || touchedPaths.Contains(path) ? FindProblem(path)?.ToDisplayText() : null;

    private static bool IsProblemUnderPath(Problem problem, string path) =>
        problem.Field.StartsWith(path, StringComparison.Ordinal)
        && (problem.Field.Length == path.Length || problem.Field[path.Length] is '.' or '[');

    public static JsonObject ToJsonObject(JobDefinition job) => (JsonObject)JsonNode.Parse(JobDocument.ToJson(job))!;

    public static string FormatValue(JsonNode? node) =>
        node is JsonValue value && value.GetValueKind() == JsonValueKind.String
            ? value.GetValue<string>()
            : node?.ToJsonString(SerializerOptions) ?? "";

    private static JsonNode ToNumberOrString(string text) =>
        double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var number)
        && double.IsFinite(number)
        && number.ToString(CultureInfo.InvariantCulture) == text
            ? JsonNode.Parse(text)!
            : JsonValue.Create(text);

    private JsonNode? FindAtPath(string path)
    {
        JsonNode? at = document;
        foreach (var name in path.Split('.'))
        {
            if (at is not JsonObject map || !map.TryGetPropertyValue(name, out at))
                return null;
        }

        return at;
    }

    private void SetAtPath(string path, JsonNode? value)
    {
        // Do not overwrite YAML that the user is still editing.
        if (YamlError is not null)
            return;
        var names = path.Split('.');
        if (names.Length == 1)
        {
            SetTopLevelField(path, value);
        }
        else
        {
            // Documents are at most two levels deep, apart from maps.
            var parent = document[names[0]] as JsonObject ?? [];
            if (value is null)
                parent.Remove(names[1]);
            else
                parent[names[1]] = value;
            // Keep an empty 'after', which marks the job as dependent instead of scheduled.
            var isEmpty = parent.Count == 0 && names[0] != "after";
            if (parent.Parent is null || isEmpty)
                SetTopLevelField(names[0], isEmpty ? null : parent);
        }

        RegenerateYaml();
    }

    private void SetTopLevelField(string name, JsonNode? value)
    {
        if (value is null)
        {
            document.Remove(name);
        }
        else if (document.ContainsKey(name))
        {
            document[name] = value;
        }
        else
        {
            // Insert in the server's field order, so that the field appears where users expect it.
            var place = JobDocument.FieldNames.IndexOf(name);
            var before = document.TakeWhile(m => JobDocument.FieldNames.IndexOf(m.Key) < place).Count();
            document.Insert(before, name, value);
        }
    }

    private void RegenerateYaml()
    {
        Yaml = YamlWriter.Write(ToJsonElement());
        YamlError = null;
        Validate();
    }

    private void Validate()
    {
        Definition = null;
        Problems = [];
        if (YamlError is not null)
            return;
        JobDocument.TryRead(ToJsonElement(), existingJobName, out var definition, out var problems);
        Problems = [.. problems, .. KeyValueLines.FindMissingValues(FindAtPath)];
        if (Problems.Count == 0)
            Definition = definition;
        if (isNameTaken is not null && JobId.TryParse(GetText("name"), out var name) && isNameTaken(name))
            Problems = [new Problem("name", "is already used by another job"), .. Problems];
    }

    private JsonElement ToJsonElement() => JsonElement.Parse(document.ToJsonString(SerializerOptions));
}
