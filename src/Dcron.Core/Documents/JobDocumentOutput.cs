using System.Text.Json;
using Dcron.Core.Work;

namespace Dcron.Core.Documents;

/// <summary>The member <c>copyOutput</c> of a document: where the output goes besides the history.</summary>
internal static class JobDocumentOutput
{
    private const string Example = """[{"to": "file", "folder": "/var/log/jobs"}]""";
    private const int MaxCopies = 10;

    private static readonly TextRule DirectoryRule = new(4096, "/var/log/jobs");

    public static ImmutableArray<OutputCopy> Read(JsonObjectReader document) =>
        [.. document.ReadObjects("copyOutput", MaxCopies, Example).Select(ReadCopy).OfType<OutputCopy>()];

    public static void Write(Utf8JsonWriter writer, ImmutableArray<OutputCopy> copies)
    {
        if (copies.IsEmpty)
            return;
        writer.WriteStartArray("copyOutput");
        foreach (var copy in copies)
        {
            writer.WriteStartObject();
            writer.WriteString("to", JobDocumentWords.OutputPlace.Format(copy.To));
            if (copy.Folder is { } folder)
                writer.WriteString("folder", folder);
            if (!copy.InHistory)
                writer.WriteBoolean("inHistory", false);
            if (copy.BodyOnly)
                writer.WriteBoolean("bodyOnly", true);
            writer.WriteEndObject();
        }

        writer.WriteEndArray();
    }

    private static OutputCopy? ReadCopy(JsonObjectReader copy)
    {
        if (!copy.Has("to"))
            copy.AddProblem(
                "to",
                $"is missing; expected one of {string.Join(", ", JobDocumentWords.OutputPlace.All)}",
                "file"
            );
        var to = copy.ReadEnum("to", JobDocumentWords.OutputPlace);
        var folder = copy.ReadString("folder", DirectoryRule);
        if (to == OutputPlace.File && !copy.Has("folder"))
            copy.AddProblem("folder", "is required when copying output to files", DirectoryRule.Example);
        else if (to is not null and not OutputPlace.File && copy.Has("folder"))
            copy.AddProblem("folder", "applies only when copying output to files; omit it");
        else if (folder is not null && !OutputCopy.IsAbsolute(folder))
            copy.AddProblem("folder", "must be an absolute path", DirectoryRule.Example);
        var inHistory = copy.ReadBoolean("inHistory") ?? true;
        var bodyOnly = copy.ReadBoolean("bodyOnly") ?? false;
        copy.ReportUnknownMembers();
        return to is { } place ? new OutputCopy(place, folder, inHistory) { BodyOnly = bodyOnly } : null;
    }
}
