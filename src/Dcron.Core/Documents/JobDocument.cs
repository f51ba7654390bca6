using System.Buffers;
using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using Dcron.Core.Definitions;

namespace Dcron.Core.Documents;

/// <summary>
/// The JSON form of a job definition, both ways. Names are camelCase, durations are text such as <c>90s</c>, times are RFC 3339, and
/// <c>null</c> means the same as a member that is absent.
/// </summary>
public static class JobDocument
{
    /// <summary>
    /// The one way in which job documents are written as text. The relaxed encoder keeps <c>&amp;&amp;</c> and <c>é</c> legible; the text is
    /// JSON for programs, not to be pasted into HTML.
    /// </summary>
    public static readonly JsonWriterOptions WriterOptions = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    /// <summary>The members of a document in the order in which they are written. It has either <c>schedule</c> or <c>after</c>.</summary>
    public static ImmutableArray<string> Members => JobDocumentFields.Members;

    /// <summary>Reads a document and lists everything that is wrong with it at once (the first hundred, and how many more there are).</summary>
    /// <param name="nameFromUrl">The name by which the job is addressed; the document may then leave out its own. Null: the document must have one.</param>
    /// <returns>Whether there is a definition; then there are no problems.</returns>
    public static bool TryRead(JsonElement root, JobId? nameFromUrl, [NotNullWhen(true)] out JobDefinition? definition, out IReadOnlyList<Problem> problems)
    {
        var found = new JobDocumentProblems();
        definition = JobDocumentReader.Read(root, nameFromUrl, found);
        problems = found.ToList();
        if (problems.Count > 0) definition = null;
        return definition is not null;
    }

    /// <summary>Reads a document as exports have it: it may say that the job is paused.</summary>
    /// <param name="paused">Null: it does not say so.</param>
    public static bool TryReadExported(JsonElement root, [NotNullWhen(true)] out JobDefinition? definition, out Pause? paused, out IReadOnlyList<Problem> problems)
    {
        var found = new JobDocumentProblems();
        definition = JobDocumentReader.Read(root, null, found, out paused);
        problems = found.ToList();
        if (problems.Count > 0) definition = null;
        return definition is not null;
    }

    /// <summary>Writes the pause of a job beside its document, for <see cref="TryReadExported"/>.</summary>
    public static void WritePause(Utf8JsonWriter writer, Pause pause)
    {
        writer.WriteStartObject("paused");
        // Earlier releases stored reasons that an import refuses.
        var reason = JobDocumentReader.PauseText.Wrong(pause.Reason) is null ? pause.Reason : OperatorNote.Clean(pause.Reason, OperatorNote.LongestReason);
        if (reason.Length > 0) writer.WriteString("reason", reason);
        if (pause.By.Length > 0) writer.WriteString("by", pause.By);
        if (pause.Until is { } until) writer.WriteString("until", Instants.ExactText(until));
        writer.WriteEndObject();
    }

    /// <summary>
    /// Writes the members of the document into the object that is open in <paramref name="writer"/>, so that a caller can add its own beside
    /// them. Members equal to their default are left out; identical definitions give identical text.
    /// </summary>
    public static void Write(Utf8JsonWriter writer, JobDefinition definition) => JobDocumentFields.Write(writer, definition);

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
}
