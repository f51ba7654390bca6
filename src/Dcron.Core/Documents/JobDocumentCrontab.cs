using System.Text.Json;
using Dcron.Core.Definitions;

namespace Dcron.Core.Documents;

/// <summary>
/// The member <c>crontab</c>. Clients cannot set it, but the trash and earlier revisions are read from documents.
/// </summary>
internal static class JobDocumentCrontab
{
    private const int MaxNodes = 100_000;

    private static readonly TextRule PathRule = new(4096, "/etc/cron.d/backup");
    private static readonly TextRule WordRule = new(256);

    public static CrontabSource? Read(JsonObjectReader document)
    {
        if (document.ReadObject("crontab", """{"file": "/etc/cron.d/backup", "line": 3}""") is not { } crontab)
            return null;
        var source = new CrontabSource
        {
            File = crontab.ReadString("file", PathRule) ?? "",
            Line = crontab.ReadInteger("line", 1, int.MaxValue, 3) ?? 1,
            Nodes = crontab.ReadStrings("nodes", MaxNodes, WordRule, """["web1"]""") ?? [],
            IsLocal = crontab.ReadBoolean("once") != true,
            Key = crontab.ReadString("key", WordRule) ?? "",
            Digest = crontab.ReadString("digest", WordRule) ?? "",
        };
        crontab.ReportUnknownMembers();
        if (source is { File: "" } or { Key: "" } or { Digest: "" } or { Nodes.IsEmpty: true })
            document.AddProblem("crontab", "is set only by the node that watches a crontab; remove it");
        return source;
    }

    public static void Write(Utf8JsonWriter writer, CrontabSource? source)
    {
        if (source is null)
            return;
        writer.WriteStartObject("crontab");
        writer.WriteString("file", source.File);
        writer.WriteNumber("line", source.Line);
        JobDocumentWriter.WriteTexts(writer, "nodes", source.Nodes);
        if (!source.IsLocal)
            writer.WriteBoolean("once", true);
        writer.WriteString("key", source.Key);
        writer.WriteString("digest", source.Digest);
        writer.WriteEndObject();
    }
}
