using System.Collections.Immutable;
using System.Runtime.Versioning;
using Dcron.Core.Primitives;
using Dcron.Core.Work;
using Dcron.Runners.Shell;

namespace Dcron.Runners.Tests.Shell;

[UnsupportedOSPlatform("windows")]
public sealed class ShellStartFailureSpec : IDisposable
{
    private readonly DirectoryInfo folder = Directory.CreateTempSubdirectory("dcron-spec");

    public ShellStartFailureSpec() => Assert.SkipWhen(OperatingSystem.IsWindows(), "paths of Unix");

    public void Dispose() => folder.Delete(recursive: true);

    [Fact]
    public Task Names_a_program_that_is_not_in_PATH() =>
        AssertNotStartedAsync(
            new ShellWork { Arguments = ["no-such-program"], Environment = PathVariable("/usr/bin:/bin") },
            "the program 'no-such-program' was not found on node n1 (PATH is /usr/bin:/bin)"
        );

    [Fact]
    public Task Names_a_program_that_does_not_exist() =>
        AssertNotStartedAsync(
            new ShellWork { Arguments = ["/no/such/program"] },
            "the program '/no/such/program' does not exist on node n1"
        );

    [Fact]
    public Task Names_a_shell_that_does_not_exist() =>
        AssertNotStartedAsync(
            new ShellWork { Command = "true", Shell = "/bin/no-such-shell" },
            "'/bin/no-such-shell' does not exist"
        );

    [Fact]
    public Task Names_a_working_directory_that_does_not_exist() =>
        AssertNotStartedAsync(
            new ShellWork { Command = "true", WorkingDirectory = "/no/such/folder" },
            "the working directory '/no/such/folder' does not exist on node n1"
        );

    [Fact]
    public Task Names_a_working_directory_that_is_a_file() =>
        AssertNotStartedAsync(
            new ShellWork { Command = "true", WorkingDirectory = "/bin/sh" },
            "the working directory '/bin/sh' on node n1 is a file"
        );

    [Fact]
    public Task Reports_a_file_without_execute_permission() =>
        AssertNotStartedAsync(
            new ShellWork { Arguments = [WriteScript("#!/bin/sh\n", UnixFileMode.UserRead)] },
            "may not be executed"
        );

    [Fact]
    public Task Reports_that_the_program_is_a_directory() =>
        AssertNotStartedAsync(new ShellWork { Arguments = [folder.FullName] }, "is a directory, not a program");

    [Fact]
    public Task Reports_a_file_that_is_neither_a_binary_nor_a_script() =>
        AssertNotStartedAsync(
            new ShellWork { Arguments = [WriteScript("just text")] },
            "neither a program for this machine nor a script that begins with #!"
        );

    [Fact]
    public Task Reports_a_missing_script_interpreter() =>
        AssertNotStartedAsync(
            new ShellWork { Arguments = [WriteScript("#!/no/such/interpreter\n")] },
            "the interpreter that it names does not exist"
        );

    [Fact]
    public Task Reports_a_command_that_is_too_long() =>
        AssertNotStartedAsync(
            new ShellWork { Command = "true " + new string('x', 4_000_000) },
            "longer than the system allows"
        );

    [Fact]
    public Task Rejects_a_NUL_character_in_the_command() =>
        AssertNotStartedAsync(new ShellWork { Command = "echo a\0b" }, "NUL");

    [Fact]
    public Task Names_an_unknown_user() =>
        AssertNotStartedAsync(
            new ShellWork { Command = "true", User = "no-such-user" },
            "the user 'no-such-user' does not exist on node n1"
        );

    [Fact]
    public async Task Reports_that_only_root_can_run_as_another_user()
    {
        Assert.SkipWhen(
            Environment.UserName == "root" || !OperatingSystem.IsLinux(),
            "needs a node that does not run as root"
        );
        await AssertNotStartedAsync(
            new ShellWork { Command = "true", User = "root" },
            "node n1 does not run as root, so it cannot run a job as 'root'; start it as root"
        );
    }

    private string WriteScript(string text, UnixFileMode mode = UnixFileMode.UserRead | UnixFileMode.UserExecute)
    {
        var path = System.IO.Path.Combine(folder.FullName, "script");
        File.WriteAllText(path, text);
        File.SetUnixFileMode(path, mode);
        return path;
    }

    private static ImmutableSortedDictionary<string, string> PathVariable(string path) =>
        ImmutableSortedDictionary<string, string>.Empty.Add("PATH", path);

    private static async Task AssertNotStartedAsync(ShellWork work, string reason)
    {
        var end = await Runs.RunToEndAsync(new ShellRunner(), Runs.Create(work));
        Assert.Equal((Outcome.Failed, null), (end.Outcome, end.ExitCode));
        Assert.StartsWith("not started: ", end.Reason, StringComparison.Ordinal);
        Assert.Contains(reason, end.Reason, StringComparison.Ordinal);
    }
}
