using System.ComponentModel;
using System.Diagnostics;
using Dcron.Cli.Commands;
using Dcron.Cli.Output;
using Dcron.Cli.Primitives;

namespace Dcron.Cli.Store;

/// <summary><c>dcron store</c>. A copy runs dcrond instead of calling the API, because the node is stopped and only dcrond
/// can access stores.</summary>
internal static class StoreCommands
{
    private const int DcrondUsageExitCode = 64,
        DcrondConfigExitCode = 78;

    public static Command Build(GlobalOptions options) =>
        CommandGroup.Create(
            "store",
            "Migrates the store, or accepts a loss of its data.",
            BuildCopyVerb(options),
            BuildAcceptVerb(options)
        );

    private static Verb BuildAcceptVerb(GlobalOptions options) =>
        new(
            "accept",
            "Accepts that the store was rolled back or emptied, which ends the alert. It runs and restores nothing.",
            "dcron store accept",
            options,
            async (_, session, cancel) =>
            {
                var answer = await session.Api.AcceptStoreAsync(cancel);
                var incident = answer.Value.Incident;
                session.PrintMessage(
                    answer,
                    "store",
                    incident is "" ? "the store has no open incident" : $"accepted: {incident}"
                );
            }
        );

    private static Verb BuildCopyVerb(GlobalOptions options)
    {
        var dataDir = new Option<string>("--data-dir")
        {
            Description = "The node's data directory, which contains its node.conf.",
            HelpName = "DIR",
        };
        var files = new Option<string[]>("--config")
        {
            Description = "Configuration file, as for dcrond. Can be repeated.",
            HelpName = "FILE",
        };
        var settings = new Option<string[]>("--set")
        {
            Description = "Override a setting, as for dcrond. Can be repeated.",
            HelpName = "path=value",
        };
        var program = new Option<string>("--dcrond")
        {
            Description = "Path to dcrond, if it is not next to dcron or in PATH.",
            HelpName = "FILE",
        };
        return new Verb(
            "copy",
            "Copies all data of a stopped node from SQLite to the etcd or PostgreSQL store in its configuration, and verifies the copy.",
            "dcron store copy --data-dir /var/lib/dcron",
            options,
            (parsed, session, cancel) =>
            {
                var call = new ProcessStartInfo(parsed.GetValue(program) ?? FindDcrond(), ["store", "copy"]);
                ForwardOption(dataDir, [parsed.GetValue(dataDir)]);
                ForwardOption(files, parsed.GetValue(files));
                ForwardOption(settings, parsed.GetValue(settings));
                return RunDcrondAsync(call, session.Terminal, cancel);

                void ForwardOption(Option option, string?[]? values)
                {
                    foreach (var value in values?.OfType<string>() ?? [])
                        call.ArgumentList.Add($"{option.Name}={value}");
                }
            }
        )
        {
            dataDir,
            files,
            settings,
            program,
        };
    }

    // Searches the CLI's directory, then ../dcrond (the published layout), then PATH.
    private static string FindDcrond()
    {
        var name = OperatingSystem.IsWindows() ? "dcrond.exe" : "dcrond";
        var folder = AppContext.BaseDirectory;
        string[] near = [Path.Combine(folder, name), Path.Combine(folder, "..", "dcrond", name)];
        return Array.Find(near, File.Exists) ?? name;
    }

    private static async Task RunDcrondAsync(ProcessStartInfo call, Terminal terminal, CancellationToken cancel)
    {
        call.RedirectStandardOutput = call.RedirectStandardError = true;
        using var dcrond = StartDcrond(call);
        // Kill dcrond if the command is interrupted. A store copy can be killed safely at any point, and must not
        // continue unattended.
        await using var interrupted = cancel.Register(() => dcrond.Kill(entireProcessTree: true));
        var errorOutput = dcrond.StandardError.ReadToEndAsync(CancellationToken.None);
        while (await dcrond.StandardOutput.ReadLineAsync(CancellationToken.None) is { } line)
        {
            terminal.Out.WriteLine(line);
            terminal.Flush();
        }

        await dcrond.WaitForExitAsync(CancellationToken.None);
        if (dcrond.ExitCode == 0)
            return;
        var errors = await errorOutput;
        var lines = errors.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        var first = lines.FirstOrDefault()?.Replace("dcrond: ", "", StringComparison.Ordinal)
            ?? "The copy was interrupted. No data was lost; run it again.";
        var code =
            cancel.IsCancellationRequested ? ExitCode.Interrupted
            : dcrond.ExitCode is DcrondUsageExitCode or DcrondConfigExitCode ? ExitCode.UsageError
            : ExitCode.Refused;
        throw new Failure(code, first, [.. lines.Skip(1)]);
    }

    private static Process StartDcrond(ProcessStartInfo call)
    {
        try
        {
            return Process.Start(call)!;
        }
        catch (Exception e) when (e is Win32Exception or InvalidOperationException)
        {
            throw Failure.CreateUsageError(
                $"Cannot find or run '{call.FileName}'. Run this command on the node's machine, and set the path with --dcrond."
            );
        }
    }
}
