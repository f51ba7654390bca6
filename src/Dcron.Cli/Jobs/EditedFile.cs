using System.Diagnostics;
using Dcron.Cli.Output;
using Dcron.Cli.Primitives;

namespace Dcron.Cli.Jobs;

/// <summary>A text in a file of its own that only this account can read, for an editor.</summary>
internal sealed class EditedFile
{
    private readonly string folder = Directory.CreateTempSubdirectory("dcron-").FullName;
    private readonly string before;

    public EditedFile(string name, string text)
    {
        Path = System.IO.Path.Combine(folder, name);
        File.WriteAllText(Path, before = text);
    }

    public string Path { get; }

    /// <exception cref="Failure">There is no editor, or it failed.</exception>
    public async Task OpenAsync(Terminal terminal, CancellationToken cancel)
    {
        var editor = new[] { "VISUAL", "EDITOR" }.Select(terminal.Variable).FirstOrDefault(command => !string.IsNullOrWhiteSpace(command));
        using var process = Start(editor ?? (OperatingSystem.IsWindows() ? "notepad" : "vi"));
        await process.WaitForExitAsync(cancel);
        if (process.ExitCode != 0)
            throw Failure.WrongCall($"The editor exited with code {process.ExitCode}. Nothing was applied. Your edits are in {Path}.");
    }

    /// <summary>An empty file means that whoever emptied it has thought better of it.</summary>
    public bool IsChanged() => File.ReadAllText(Path) is var now && now != before && !string.IsNullOrWhiteSpace(now);

    public void Delete() => Directory.Delete(folder, recursive: true);

    // The variable holds a command line, such as 'code --wait', which the shell splits as its writer expects.
    private Process Start(string editor)
    {
        // cmd.exe does not read the quotes that a list of arguments would be given.
        var start = OperatingSystem.IsWindows()
            ? new ProcessStartInfo("cmd.exe", $"/d /s /c \"{editor} \"{Path}\"\"") { UseShellExecute = false }
            : new ProcessStartInfo("/bin/sh", ["-c", editor + " \"$1\"", "sh", Path]) { UseShellExecute = false };
        return Process.Start(start) ?? throw Failure.WrongCall($"Cannot start the editor '{editor}'. Set EDITOR to another one.");
    }
}
