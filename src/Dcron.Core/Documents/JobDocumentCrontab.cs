using System.Text.Json;
using Dcron.Core.Definitions;

namespace Dcron.Core.Documents;

/// <summary>The member <c>crontab</c>. Clients cannot set it, but the trash and earlier revisions are read from documents.</summary>
internal static class JobDocumentCrontab
{
    private const int MaxNodes = 100_000;

    private static readonly TextRule Path = new(4096, "/etc/cron.d/backup");
    private static readonly TextRule Word = new(256);

    public static CrontabSource? Read(JobDocumentObject document)
    {
        if (document.Child("crontab", """{"file": "/etc/cron.d/backup", "line": 3}""") is not { } crontab) return null;
        var source = new CrontabSource
        {
            File = crontab.Text("file", Path) ?? "",
            Line = crontab.Whole("line", 1, int.MaxValue, 3) ?? 1,
            Nodes = crontab.Texts("nodes", MaxNodes, Word, """["web1"]""") ?? [],
            IsLocal = crontab.Flag("once") != true,
            Key = crontab.Text("key", Word) ?? "",
            Digest = crontab.Text("digest", Word) ?? "",
        };
        crontab.Close();
        if (source is { File: "" } or { Key: "" } or { Digest: "" } or { Nodes.IsEmpty: true })
            document.Wrong("crontab", "is set only by the node that watches a crontab; remove it");
        return source;
    }

    public static void Write(Utf8JsonWriter writer, CrontabSource? source)
    {
        if (source is null) return;
        writer.WriteStartObject("crontab");
        writer.WriteString("file", source.File);
        writer.WriteNumber("line", source.Line);
        JobDocumentWriter.Texts(writer, "nodes", source.Nodes);
        if (!source.IsLocal) writer.WriteBoolean("once", true);
        writer.WriteString("key", source.Key);
        writer.WriteString("digest", source.Digest);
        writer.WriteEndObject();
    }
}
