using System.Collections.Immutable;
using System.Text.Json;
using Dcron.Core.Work;

namespace Dcron.Core.Documents;

/// <summary>The member <c>copyOutput</c> of a document: where the output goes besides the history.</summary>
internal static class JobDocumentOutput
{
    private const string Example = """[{"to": "file", "folder": "/var/log/jobs"}]""";
    private const int Max = 10;

    private static readonly TextRule Folder = new(4096, "/var/log/jobs");

    public static ImmutableArray<OutputCopy> Read(JobDocumentObject document) =>
        [.. document.Children("copyOutput", Max, Example).Select(ReadOne).OfType<OutputCopy>()];

    public static void Write(Utf8JsonWriter writer, ImmutableArray<OutputCopy> copies)
    {
        if (copies.IsEmpty) return;
        writer.WriteStartArray("copyOutput");
        foreach (var copy in copies)
        {
            writer.WriteStartObject();
            writer.WriteString("to", JobDocumentWords.OutputPlace.Of(copy.To));
            if (copy.Folder is { } folder) writer.WriteString("folder", folder);
            if (!copy.InHistory) writer.WriteBoolean("inHistory", false);
            if (copy.BodyOnly) writer.WriteBoolean("bodyOnly", true);
            writer.WriteEndObject();
        }

        writer.WriteEndArray();
    }

    private static OutputCopy? ReadOne(JobDocumentObject copy)
    {
        if (!copy.Has("to")) copy.Wrong("to", $"is missing; expected one of {string.Join(", ", JobDocumentWords.OutputPlace.All)}", "file");
        var to = copy.Word("to", JobDocumentWords.OutputPlace);
        var folder = copy.Text("folder", Folder);
        if (to == OutputPlace.File && !copy.Has("folder")) copy.Wrong("folder", "is required when copying output to files", Folder.Example);
        else if (to is not null and not OutputPlace.File && copy.Has("folder")) copy.Wrong("folder", "applies only when copying output to files; omit it");
        else if (folder is not null && !OutputCopy.IsAbsolute(folder)) copy.Wrong("folder", "must be an absolute path", Folder.Example);
        var inHistory = copy.Flag("inHistory") ?? true;
        var bodyOnly = copy.Flag("bodyOnly") ?? false;
        copy.Close();
        return to is { } place ? new OutputCopy(place, folder, inHistory) { BodyOnly = bodyOnly } : null;
    }
}
