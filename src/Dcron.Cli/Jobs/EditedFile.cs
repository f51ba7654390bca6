using System.Diagnostics;
using Dcron.Cli.Output;
using Dcron.Cli.Primitives;

namespace Dcron.Cli.Jobs;

/// <summary>A temporary owner-only file that the user edits in an external editor.</summary>
internal sealed class EditedFile
{
    private readonly string tempDirectory = Directory.CreateTempSubdirectory("dcron-").FullName;
    private readonly string originalText;

    public EditedFile(string name, string text)
    {
        Path = System.IO.Path.Combine(tempDirectory, name);
        File.WriteAllText(Path, originalText = text);
    }

    public string Path { get; }

    /// <exception cref="Failure">The editor cannot be started, or it failed.</exception>
    public async Task OpenInEditorAsync(Terminal terminal, CancellationToken cancel)
    {
        var editor = new[] { "VISUAL", "EDITOR" }
            .Select(terminal.GetEnvironmentVariable)
            .FirstOrDefault(command => !string.IsNullOrWhiteSpace(command));
        using var process = StartEditor(editor ?? (OperatingSystem.IsWindows() ? "notepad" : "vi"));
        await process.WaitForExitAsync(cancel);
        if (process.ExitCode != 0)
            throw Failure.CreateUsageError(
                $"The editor exited with code {process.ExitCode}. Nothing was applied. Your edits are in {Path}."
            );
    }

    /// <summary>An emptied file counts as unchanged, because emptying it cancels the edit.</summary>
    public bool IsChanged() =>
        File.ReadAllText(Path) is var now && now != originalText && !string.IsNullOrWhiteSpace(now);

    public void Delete() => Directory.Delete(tempDirectory, recursive: true);

    // The editor setting is a command line, such as 'code --wait', so a shell must parse it.
    private Process StartEditor(string editor)
    {
        // cmd.exe does not understand the quoting that ArgumentList applies.
        var start = OperatingSystem.IsWindows()
            ? new ProcessStartInfo("cmd.exe", $"/d /s /c \"{editor} \"{Path}\"\"") { UseShellExecute = false }
            : new ProcessStartInfo("/bin/sh", ["-c", editor + " \"$1\"", "sh", Path]) { UseShellExecute = false };
        return Process.Start(start)
            ?? throw Failure.CreateUsageError($"Cannot start the editor '{editor}'. Set EDITOR to another one.");
    }
}
