namespace Dcron.Node.Spool;

/// <summary>A crontab in a private temporary directory. The file is named "crontab" so that editors select the right
/// syntax.</summary>
[SupportedOSPlatform("linux")]
internal sealed class CrontabDraft
{
    private static readonly string[] DefaultEditors = ["/usr/bin/sensible-editor", "/usr/bin/editor"];

    private readonly DirectoryInfo tempDirectory = Directory.CreateTempSubdirectory("crontab.");

    public CrontabDraft(byte[] content)
    {
        File.WriteAllBytes(Path, content);
        File.SetUnixFileMode(Path, SpoolFolder.OwnerOnlyFileMode);
    }

    public string Path => System.IO.Path.Combine(tempDirectory.FullName, "crontab");

    public string SavedEditsMessage => $"crontab: edits left in {Path}";

    public byte[] Read() =>
        CrontabContent.Read(Path)
        ?? throw new CrontabException($"crontab: the editor removed {Path}. The crontab is unchanged.");

    /// <summary>Returns an error message, or null if the editor succeeded.</summary>
    public string? RunEditor()
    {
        var editor = GetEnvironmentValue("VISUAL")
            ?? GetEnvironmentValue("EDITOR")
            ?? DefaultEditors.FirstOrDefault(File.Exists)
            ?? "vi";
        var escapedPath = Path.Replace("'", @"'\''", StringComparison.Ordinal);
        var status = CrontabLibC.RunInForeground($"cd /tmp; {editor} '{escapedPath}'");
        if (status == 0)
            return null;
        if (status < 0)
            return $"crontab: cannot start \"{editor}\"";

        var signal = status & 0x7f;
        if (signal == 0)
            return $"crontab: \"{editor}\" exited with status {status >> 8}";
        var hasCore = (status & 0x80) != 0;
        return $"crontab: \"{editor}\" killed; signal {signal} ({(hasCore ? "" : "no ")}core dumped)";
    }

    public void Delete() => tempDirectory.Delete(recursive: true);

    private static string? GetEnvironmentValue(string name) =>
        Environment.GetEnvironmentVariable(name) is [_, ..] value ? value : null;
}
