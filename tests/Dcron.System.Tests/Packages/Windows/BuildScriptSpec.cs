using System.Runtime.Versioning;
using Dcron.Testing.Processes;

namespace Dcron.SystemTests.Packages.Windows;

/// <summary>Checks that build.ps1 and build.sh behave alike, with a <c>dotnet</c> stub that logs its calls.</summary>
[UnsupportedOSPlatform("windows")]
public sealed class BuildScriptSpec : IDisposable
{
    private const string LoggingStub = """
        #!/bin/sh
        echo "${0##*/} $(printf '[%s]' "$@") in $(pwd) with $(env | grep -E '^(DOTNET|DCRON|CsCheck|AKKA)_' | sort | xargs)" >>"$NOTES"
        exit $FAIL_WITH
        """;

    private readonly Scratch scratch = new();

    public void Dispose() => scratch.Dispose();

    [Fact]
    public async Task Build_ps1_matches_build_sh_for_every_verb_even_when_dotnet_fails()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "some verbs are of Linux");
        CreateStubRepository();
        var usage = await new Command("bash", "build.sh", "help").OutputAsync();
        var verbs = usage.Split('\n').Where(line => line is [' ', ' ', not ' ', ..]).Select(line => line.Split(' ')[2]);
        string[] lines =
        [
            .. verbs,
            "run -c 'my node.conf' -v",
            "test Core Node",
            "test all",
            "test release",
            "test vm",
            "test platforms",
            "test cron",
            "test kubernetes",
            "explore 7",
            "bench peers",
            "pack win-x64",
            "help",
            "nonsense",
            "",
        ];
        var calls = (from code in new[] { 0, 3 } from line in lines select (Code: code, Line: line)).ToList();

        // All verbs run in one shell session, so a variable that one of them leaks shows up in the next.
        var bashLog = await RunAndReadCallLogAsync(
            "bash",
            calls.Select(c => $"FAIL_WITH={c.Code} clone/build.sh {c.Line}; echo \"{c.Line}: $?\" >>$NOTES")
        );
        var powerShellLog = await RunAndReadCallLogAsync(
            PowerShell.Executable,
            calls.Select(c =>
                $"$env:FAIL_WITH = {c.Code}; clone/build.ps1 {c.Line}; \"{c.Line}: $LASTEXITCODE\" >>$env:NOTES"
            )
        );

        Assert.Superset(
            new HashSet<string>
            {
                "ci: 0",
                "ci: 1",
                "test all: 0",
                "test vm: 3",
                "publish: 0",
                "publish: 3",
                "nonsense: 64",
            },
            bashLog.ToHashSet()
        );
        foreach (var (bash, powerShell) in bashLog.Zip(powerShellLog))
            Assert.True(bash == powerShell, $"build.sh:  {bash}\nbuild.ps1: {powerShell}");
        Assert.Equal(bashLog.Length, powerShellLog.Length);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_run_verb_rebuilds_only_after_a_source_change_or_a_failed_build(bool inPowerShell)
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "the stubs are shell scripts");
        const string node = "src/Dcron.Node/bin/Release/net11.0/dcrond.dll";
        CreateStubRepository();
        foreach (
            var file in new[]
            {
                node,
                "src/Dcron.Node/Program.cs",
                "hocon/single.conf",
                "Directory.Build.props",
                "global.json",
            }
        )
            WriteExecutable(file, "");
        string[] lines =
        [
            Run(3),
            Run(0),
            Run(0),
            $"touch -d tomorrow clone/{node}",
            Run(0),
            "touch -d tomorrow clone/src/Dcron.Node/Program.cs",
            Run(0),
        ];

        var notes = await RunAndReadCallLogAsync(inPowerShell ? PowerShell.Executable : "bash", lines);

        Assert.Equal(
            "build build run run run build run",
            string.Join(' ', notes.Select(note => note.Contains("[build]") ? "build" : "run"))
        );

        string Run(int code) =>
            inPowerShell ? $"$env:FAIL_WITH = {code}; clone/build.ps1 run" : $"FAIL_WITH={code} clone/build.sh run";
    }

    private void CreateStubRepository()
    {
        foreach (var script in new[] { "build.sh", "build.ps1" })
            WriteExecutable(script, File.ReadAllText(Repository.PathOf(script)));
        WriteExecutable("packaging/test-deps.sh", "");
        string[] programs =
        [
            "bin/dotnet",
            "docs/examples/local-cluster.sh",
            "tests/vm/run.sh",
            "tests/platforms/run.sh",
            "tests/cron/run.sh",
            "artifacts/dcrond/dcrond",
            "artifacts/dcron/dcron",
            "tests/Dcron.Chaos/bin/Release/net11.0/Dcron.Chaos",
        ];
        foreach (var program in programs)
            WriteExecutable(program, LoggingStub);
    }

    private void WriteExecutable(string name, string text)
    {
        var file = scratch.PathOf($"clone/{name}");
        Directory.CreateDirectory(Path.GetDirectoryName(file)!);
        File.WriteAllText(file, text);
        File.SetUnixFileMode(file, UnixFileMode.UserRead | UnixFileMode.UserExecute);
    }

    private async Task<string[]> RunAndReadCallLogAsync(string shell, IEnumerable<string> lines)
    {
        var notes = scratch.PathOf(Path.GetFileName(shell));
        var variables = PowerShell.Variables;
        // Clear inherited variables, which would hide that one of the scripts fails to set them.
        foreach (var name in Environment.GetEnvironmentVariables().Keys.Cast<string>())
            if (name.Split('_') is ["DCRON", ..] or ["DOTNET", not "ROOT", ..])
                variables.TryAdd(name, null);
        variables["NOTES"] = notes;
        variables["HOME"] = scratch.Folder;
        // Put the stub on PATH only inside the shell, because PowerShell itself needs the real dotnet to start.
        var path = shell == "bash" ? "PATH=$PWD/clone/bin:$PATH" : "$env:PATH = \"$PWD/clone/bin:$env:PATH\"";
        await new Command(shell, "-c", string.Join('\n', lines.Prepend(path)))
        {
            Folder = scratch.Folder,
            Variables = variables,
        }.OutputAsync();
        return await File.ReadAllLinesAsync(notes);
    }
}
