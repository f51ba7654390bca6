using System.Text.Encodings.Web;
using Dcron.Core.Definitions;

namespace Dcron.Core.Documents;

/// <summary>
/// Reads and writes job definitions as JSON. Names are camelCase, durations are text such as <c>90s</c>, times are RFC
/// 3339, and <c>null</c> is equivalent to an absent member.
/// </summary>
public static class JobDocument
{
    private const string Example = """{"schedule": "0 3 * * *", "work": {"kind": "shell", "command": "backup.sh"}}""";

    private static readonly TextRule PauseTextRule = new(2048, AllowsEmpty: true);

    /// <summary>Replaces the problems of a job in Dkron's format, which would have one for nearly every field.</summary>
    public static readonly Problem DkronJobProblem = new(
        "",
        "the job is in Dkron's format; copy such jobs with 'dcron migrate dkron --from URL', or send each to POST /v1/jobs"
    );

    /// <summary>The options for writing any job document. The relaxed encoder keeps <c>&amp;&amp;</c> and <c>é</c>
    /// readable, so the output is not safe to embed in HTML.</summary>
    public static readonly JsonWriterOptions WriterOptions = new()
    {
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    };

    /// <summary>The members of a document in the order in which they are written. It has either <c>schedule</c> or
    /// <c>after</c>.</summary>
    public static ImmutableArray<string> FieldNames => JobDocumentFields.FieldNames;

    /// <summary>
    /// Reads a document and reports all of its problems at once. After the first 100, they are only counted.
    /// </summary>
    /// <param name="nameFromUrl">The job's name from the request URL. If null, the document must contain a
    /// name.</param>
    /// <returns>True if the document is valid.</returns>
    public static bool TryRead(
        JsonElement root,
        JobId? nameFromUrl,
        [NotNullWhen(true)] out JobDefinition? definition,
        out IReadOnlyList<Problem> problems
    )
    {
        var read = ReadDocument(root, ReadJob, out problems);
        definition = problems.Count == 0 ? read : null;
        return definition is not null;

        JobDefinition ReadJob(JsonObjectReader document) => JobDocumentFields.Read(document, nameFromUrl);
    }

    /// <summary>Like <see cref="TryRead"/>, for a document that a cluster has accepted. Its time zones need not exist on
    /// this machine.</summary>
    public static bool TryReadStored(
        JsonElement root,
        JobId? name,
        [NotNullWhen(true)] out JobDefinition? definition,
        out IReadOnlyList<Problem> problems
    )
    {
        var read = ReadDocument(root, ReadJob, out problems);
        definition = problems.Count == 0 ? read : null;
        return definition is not null;

        JobDefinition ReadJob(JsonObjectReader document)
        {
            document.IsStored = true;
            return JobDocumentFields.Read(document, name);
        }
    }

    /// <summary>Reads an exported document, which may include the job's pause.</summary>
    /// <param name="paused">Null if the document has no pause.</param>
    public static bool TryReadExported(
        JsonElement root,
        [NotNullWhen(true)] out JobDefinition? definition,
        out Pause? paused,
        out IReadOnlyList<Problem> problems
    )
    {
        Pause? pause = null;
        var read = ReadDocument(root, ReadPauseAndJob, out problems);
        paused = pause;
        definition = problems.Count == 0 ? read : null;
        return definition is not null;

        JobDefinition ReadPauseAndJob(JsonObjectReader document)
        {
            pause = ReadPause(document);
            return JobDocumentFields.Read(document, null);
        }
    }

    /// <summary>Adds a job's pause to its document, for <see cref="TryReadExported"/>.</summary>
    public static void WritePause(Utf8JsonWriter writer, Pause pause)
    {
        writer.WriteStartObject("paused");
        // Sanitize the reason if needed, because earlier releases stored reasons that an import would reject.
        var reason = PauseTextRule.Validate(pause.Reason) is null
            ? pause.Reason
            : OperatorNote.Sanitize(pause.Reason, OperatorNote.MaxReasonLength);
        if (reason.Length > 0)
            writer.WriteString("reason", reason);
        if (pause.By.Length > 0)
            writer.WriteString("by", pause.By);
        if (pause.Until is { } until)
            writer.WriteString("until", Instants.FormatWithFullPrecision(until));
        writer.WriteEndObject();
    }

    /// <summary>
    /// Writes the document's members into the open object of <paramref name="writer"/>, so that callers can add their
    /// own. Default values are omitted, and equal definitions produce identical text.
    /// </summary>
    public static void Write(Utf8JsonWriter writer, JobDefinition definition) =>
        JobDocumentFields.All.Write(writer, definition);

    /// <summary>The whole document, on one line.</summary>
    public static string ToJson(JobDefinition definition)
    {
        var buffer = new ArrayBufferWriter<byte>(512);
        using (var writer = new Utf8JsonWriter(buffer, WriterOptions))
        {
            writer.WriteStartObject();
            Write(writer, definition);
            writer.WriteEndObject();
        }

        return Encoding.UTF8.GetString(buffer.WrittenSpan);
    }

    private static JobDefinition? ReadDocument(
        JsonElement root,
        Func<JsonObjectReader, JobDefinition?> read,
        out IReadOnlyList<Problem> problems
    )
    {
        var job = JsonObjectReader.ReadDocument(root, Example, read, out problems);
        if (problems.Count > 0 && !Has("work") && (Has("executor_config") || Has("executor")))
            problems = [DkronJobProblem];
        return job;

        bool Has(string name) => JsonText.FindMember(root, name) is not null;
    }

    private static Pause? ReadPause(JsonObjectReader document)
    {
        if (document.ReadObject("paused", """{"reason": "disk replacement"}""") is not { } pause)
            return null;
        var read = new Pause(default, pause.ReadString("reason", PauseTextRule) ?? "")
        {
            By = pause.ReadString("by", PauseTextRule) ?? "",
            Until = pause.ReadInstant("until"),
        };
        pause.ReportUnknownMembers();
        return read;
    }
}
