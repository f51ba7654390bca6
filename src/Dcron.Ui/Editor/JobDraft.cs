using System.Collections.Immutable;
using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using Dcron.Core.Definitions;
using Dcron.Core.Documents;
using Dcron.Core.Nodes;
using Dcron.Core.Rules;
using Dcron.Core.Schedules;
using Dcron.Core.Work;
using Dcron.Core.Yaml;
using Dcron.Ui.Parts;

namespace Dcron.Ui.Editor;

/// <summary>
/// A job while somebody writes it: a document whose fields a form shows and changes, and the same document as YAML. What the form does not
/// know stays as it is. The server's own rules say what is wrong.
/// </summary>
public sealed class JobDraft
{
    private static readonly JsonSerializerOptions JsonText = new() { Encoder = JobDocument.WriterOptions.Encoder };

    private readonly JobId? fixedName;
    private readonly Func<JobId, bool>? isTaken;
    private readonly HashSet<string> begun = [];
    private readonly Dictionary<string, Action> unfinished = [];
    private JsonObject document;
    private bool allBegun;
    private string? nameOfLine;

    /// <param name="fixedName">The job that is edited; null: it is a new one.</param>
    /// <param name="isTaken">Whether there is a job of this name already; null: nobody asks.</param>
    public JobDraft(JsonObject document, JobId? fixedName, Func<JobId, bool>? isTaken = null)
    {
        (this.document, this.fixedName, this.isTaken) = (document, fixedName, isTaken);
        Yaml = "";
        Written();
    }

    /// <param name="timeZone">Of whoever writes it: what they call 3 o'clock is so there.</param>
    public static JobDraft New(string timeZone = "UTC", Func<JobId, bool>? isTaken = null, params IEnumerable<JobLabel> labels)
    {
        var document = new JsonObject { ["work"] = new JsonObject { ["kind"] = "shell" } };
        if (timeZone != "UTC") document.Insert(0, "timezone", timeZone);
        foreach (var label in labels) (document["labels"] ??= new JsonObject())[label.Name] = label.Value;
        return new JobDraft(document, null, isTaken);
    }

    public static JobDraft Of(JobDefinition job) => new(Parse(job), job.Name);

    /// <summary>The same under a name of its own.</summary>
    public static JobDraft CopyOf(JobDefinition job, JobId name, Func<JobId, bool>? isTaken = null) => new(Parse(job with { Name = name }), null, isTaken);

    public JsonObject Document => document;

    public string Yaml { get; private set; }

    /// <summary>Why the YAML cannot be read, and so the form shows what it last said; null: it can.</summary>
    public string? Unreadable { get; private set; }

    public IReadOnlyList<Problem> Problems { get; private set; } = [];

    /// <summary>Null while there are problems.</summary>
    public JobDefinition? Definition { get; private set; }

    /// <summary>The job as far as it takes to tell its due times; null: the schedule cannot be read yet.</summary>
    public JobDefinition? Timed
    {
        get
        {
            if (Definition is not null) return Definition;
            var name = JobId.TryOf(Text("name"), out var given) ? given : JobId.Of("job");
            return ScheduleParser.TryParse(Text("schedule"), Text("timezone") is { Length: > 0 } zone ? zone : null, name, out var schedule, out _)
                ? new JobDefinition { Name = name, Schedule = schedule, Work = new NoopWork() }
                : null;
        }
    }

    /// <summary>On which nodes it would run, as far as that is said.</summary>
    public Target Target => Definition?.Demand ?? new Target(Pairs("target.tags").ToImmutableSortedDictionary(), Text("target.nodes") == "all" ? null : 1);

    /// <summary>Jobs that this one is to run after, and that do not exist.</summary>
    public IReadOnlyList<string> MissingParents(Func<JobId, bool> exists)
    {
        var parents = Items("after.jobs").Where(name => JobId.TryOf(name, out _)).Select(JobId.Of);
        return [.. LostParents.Of(parents, exists).Select(job => job.Value)];
    }

    public bool Has(string path) => Find(path) is not null;

    /// <summary>A text, number or flag as a form shows it; empty where there is none.</summary>
    public string Text(string path) => Find(path) switch
    {
        null => "",
        JsonValue value when value.GetValueKind() == JsonValueKind.String => value.GetValue<string>(),
        var other => other.ToJsonString(JsonText),
    };

    /// <summary>The items of an array, or one that stands alone.</summary>
    public IReadOnlyList<string> Items(string path) => Find(path) switch
    {
        null => [],
        JsonArray items => [.. items.Select(TextOf)],
        var one => [TextOf(one)],
    };

    public IReadOnlyList<KeyValuePair<string, string>> Pairs(string path) =>
        Find(path) is JsonObject map ? [.. map.Select(m => KeyValuePair.Create(m.Key, TextOf(m.Value)))] : [];

    public string PairText(string path) => PairLines.Write(Find(path));

    public void Set(string path, string text) => Put(path, text.Length == 0 ? null : JsonValue.Create(text));

    /// <summary>As a number where it is one, written as numbers are; else as the text that it is, for the rules to refuse.</summary>
    public void SetNumber(string path, string text) => Put(path, text.Length == 0 ? null : NumberOrText(text));

    public void SetNumbers(string path, IReadOnlyList<string> items) => Put(path, items.Count == 0 ? null : new JsonArray([.. items.Select(NumberOrText)]));

    public void Set(string path, bool flag) => Put(path, flag ? JsonValue.Create(true) : null);

    public void Set(string path, IReadOnlyList<string> items) => Put(path, items.Count == 0 ? null : new JsonArray([.. items.Select(i => (JsonNode)JsonValue.Create(i))]));

    public void SetPairs(string path, string lines) => Put(path, PairLines.Read(lines, Find(path)) is { Count: > 0 } map ? map : null);

    /// <summary>Several members of the document at once; null removes one.</summary>
    public void Take(JsonObject members)
    {
        if (Unreadable is not null) return;
        foreach (var (name, value) in members) Place(name, value?.DeepClone());
        Written();
    }

    /// <summary>What a crontab's line says: when and what, and a name where nobody has given one.</summary>
    public void TakeLine(JobDefinition line)
    {
        var members = Parse(line);
        // While somebody types the line, each letter may make another name.
        if (Has("name") && Text("name") != nameOfLine) members.Remove("name");
        else nameOfLine = line.Name.Value;
        if (!members.ContainsKey("timezone")) members["timezone"] = null;
        members["after"] = null;
        Take(members);
    }

    /// <summary>Takes over what somebody wrote as YAML.</summary>
    public void Write(string yaml)
    {
        Yaml = yaml;
        allBegun = true;
        try
        {
            var documents = YamlDocuments.Parse(yaml, maxCopiedBytes: 2 << 20);
            Unreadable = documents.Count > 1 ? "The YAML contains multiple documents. A job must be a single document."
                : documents is not [{ ValueKind: JsonValueKind.Object }] ? "A job must be a YAML mapping, with fields such as schedule: 0 3 * * *"
                : null;
            if (Unreadable is null) document = (JsonObject)JsonNode.Parse(documents[0].GetRawText())!;
        }
        catch (UnreadableYamlException e)
        {
            Unreadable = $"Invalid YAML: {e.Message}";
        }

        Check();
    }

    /// <summary>Somebody is typing, and the document follows when they pause.</summary>
    /// <param name="write">Writes down what is there so far.</param>
    public void Typing(string path, Action write) => unfinished[path] = write;

    /// <summary>The document has what was typed there.</summary>
    public void Typed(string path) => unfinished.Remove(path);

    /// <summary>Writes down what is being typed. To be called before anything is done with the document.</summary>
    public void Finish()
    {
        foreach (var write in unfinished.Values.ToList()) write();
        unfinished.Clear();
    }

    /// <summary>Somebody has written there: from now on it is told what is wrong with it.</summary>
    public void Begun(string path) => begun.Add(path);

    public void BeginAll() => allBegun = true;

    public bool IsBegun(Problem problem) => allBegun || begun.Any(path => Concerns(problem, path));

    /// <summary>What is wrong with a field, or with something in it.</summary>
    public Problem? ProblemOf(string path) => Problems.FirstOrDefault(p => Concerns(p, path));

    /// <summary>The same in words, once somebody has written there; null: nothing to say.</summary>
    public string? Complaint(string path)
    {
        if (!allBegun && !begun.Contains(path)) return null;
        return ProblemOf(path)?.Sentence();
    }

    private static bool Concerns(Problem problem, string path) =>
        problem.Field.StartsWith(path, StringComparison.Ordinal) && (problem.Field.Length == path.Length || problem.Field[path.Length] is '.' or '[');

    public static JsonObject Parse(JobDefinition job) => (JsonObject)JsonNode.Parse(JobDocument.ToJson(job))!;

    public static string TextOf(JsonNode? node) =>
        node is JsonValue value && value.GetValueKind() == JsonValueKind.String ? value.GetValue<string>() : node?.ToJsonString(JsonText) ?? "";

    private static JsonNode NumberOrText(string text) =>
        double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var number) && double.IsFinite(number)
        && number.ToString(CultureInfo.InvariantCulture) == text ? JsonNode.Parse(text)! : JsonValue.Create(text);

    private JsonNode? Find(string path)
    {
        JsonNode? at = document;
        foreach (var name in path.Split('.'))
        {
            if (at is not JsonObject map || !map.TryGetPropertyValue(name, out at)) return null;
        }

        return at;
    }

    private void Put(string path, JsonNode? value)
    {
        // What somebody has begun to write as YAML is theirs to finish.
        if (Unreadable is not null) return;
        var names = path.Split('.');
        if (names.Length == 1)
        {
            Place(path, value);
        }
        else
        {
            // Two levels are as deep as documents go, maps aside.
            var parent = document[names[0]] as JsonObject ?? [];
            if (value is null) parent.Remove(names[1]);
            else parent[names[1]] = value;
            // Without its jobs an 'after' still says that it has no times of its own.
            var isEmpty = parent.Count == 0 && names[0] != "after";
            if (parent.Parent is null || isEmpty) Place(names[0], isEmpty ? null : parent);
        }

        Written();
    }

    private void Place(string name, JsonNode? value)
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
            // As the server writes them: a field that is filled in comes where people look for it.
            var place = JobDocument.Members.IndexOf(name);
            var before = document.TakeWhile(m => JobDocument.Members.IndexOf(m.Key) < place).Count();
            document.Insert(before, name, value);
        }
    }

    private void Written()
    {
        Yaml = YamlWriter.Write(Element());
        Unreadable = null;
        Check();
    }

    private void Check()
    {
        Definition = null;
        Problems = [];
        if (Unreadable is not null) return;
        JobDocument.TryRead(Element(), fixedName, out var definition, out var problems);
        Problems = [.. problems, .. PairLines.MissingValues(Find)];
        if (Problems.Count == 0) Definition = definition;
        if (isTaken is not null && JobId.TryOf(Text("name"), out var name) && isTaken(name)) Problems = [new Problem("name", "is already used by another job"), .. Problems];
    }

    private JsonElement Element() => JsonElement.Parse(document.ToJsonString(JsonText));
}
