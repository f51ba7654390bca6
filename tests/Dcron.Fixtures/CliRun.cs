using System.Text;
using Dcron.Cli.Output;
using Microsoft.Extensions.Time.Testing;

namespace Dcron.Fixtures;

/// <summary>An in-process run of <c>dcron</c> without a terminal, as in a script.</summary>
internal sealed record CliRun(int ExitCode, string Out, string Error)
{
    public string[] ErrorLines => Error.Split('\n', StringSplitOptions.RemoveEmptyEntries);

    /// <param name="change">Customizes the terminal, for example to simulate an interactive user.</param>
    public static async Task<CliRun> RunAsync(
        string[] args,
        string input = "",
        string? endpointVariable = null,
        Func<Terminal, Terminal>? change = null
    )
    {
        var output = CreateWriter();
        var error = CreateWriter();
        using var terminal = new Terminal(
            () => new MemoryStream(Encoding.UTF8.GetBytes(input)),
            output,
            error,
            OutIsTerminal: false,
            ErrorIsTerminal: false,
            name => name == "DCRON_ENDPOINT" ? endpointVariable : null,
            new FakeTimeProvider(new DateTimeOffset(2026, 11, 24, 7, 0, 0, TimeSpan.Zero))
        );
        var exitCode = await Dcron.Cli.CommandLine.RunAsync(args, change?.Invoke(terminal) ?? terminal);
        return new CliRun(exitCode, output.ToString(), error.ToString());
    }

    /// <summary>Ends lines with LF on Windows too, so that one expected text serves every platform.</summary>
    public static StringWriter CreateWriter() => new() { NewLine = "\n" };

    /// <summary>Stores the CLI context file in the given directory on every platform.</summary>
    public static Func<Terminal, Terminal> WithConfigIn(
        string folder,
        params (string Name, string Value)[] variables
    ) => WithVariables([("XDG_CONFIG_HOME", folder), ("APPDATA", folder), .. variables]);

    public static Func<Terminal, Terminal> WithVariables(params (string Name, string Value)[] variables) =>
        terminal =>
            terminal with
            {
                GetEnvironmentVariable = name =>
                    variables.Where(v => v.Name == name).Select(v => v.Value).FirstOrDefault()
                    ?? terminal.GetEnvironmentVariable(name),
            };
}
