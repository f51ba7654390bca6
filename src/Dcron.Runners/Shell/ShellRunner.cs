using Dcron.Runners.Attempts;
using Dcron.Runners.Platform;
using Dcron.Runners.Shell.Cron;
using Dcron.Runners.Shell.Pam;
using Dcron.Runners.Shell.Shim;

namespace Dcron.Runners.Shell;

/// <summary>Checks a shell job against the node, and hands its command to a <see cref="Supervisor"/>.</summary>
/// <param name="shims">The shims that host the supervisor, or null to run it in this process.</param>
public sealed class ShellRunner(Shims? shims = null) : IWorkRunner
{
    public string Kind => ShellWork.KindName;

    internal NodeEnvironment NodeVariables { get; init; } = new(Environment.GetEnvironmentVariables());

    internal Unix Unix { get; init; } = Unix.Current;

    /// <summary>The command line of the PAM wrapper, or empty if this node cannot open PAM sessions.</summary>
    internal ImmutableArray<string> PamWrapperCommandLine { get; init; } =
        OperatingSystem.IsLinux()
        && Account.NodeIsRoot
        && shims?.ShimCommandLine is [.. var program, ShimProgram.SubcommandName]
            ? program.Add(PamProgram.SubcommandName)
            : [];

    public async ValueTask<RunEnd> RunAsync(Run run, CancellationToken stop)
    {
        if (stop.IsCancellationRequested)
            return RunEnd.Failed("stopped before it was started");
        try
        {
            var command = await SetUpStep.RunAsync(run, () => CreateCommand(run), stop);
            if (shims is not null)
                return await shims.RunAsync(command, run, stop);
            var supervisor = new Supervisor(command, run.Output, run.Clock)
            {
                OnProcessStarted = run.OnProcessStarted,
                OnResourceUsage = run.OnResourceUsage,
            };
            var end = await supervisor.RunAsync(stop, run.KillToken);
            await supervisor.MailOutputAsync(end, run.KillToken);
            return end;
        }
        catch (CannotStartException fault)
        {
            return RunEnd.Failed($"not started: {fault.Message}");
        }
    }

    /// <summary>The secrets that this run inherits from the node, for masking. A run with cron's environment inherits
    /// none.</summary>
    internal byte[][] GetInheritedSecrets(Run run) =>
        run.CronLaunch is { InheritsEnvironment: false }
            ? []
            : NodeVariables.GetSecretForms(run.Rules.InheritedVariables, isContainer: run.CronLaunch is not null);

    private Command CreateCommand(Run run)
    {
        var work = (ShellWork)run.Attempt.Work;
        var launch = Launch.Create(work, run, NodeVariables, Unix, PamWrapperCommandLine);
        return new(launch, run.Rules.Limits, run.Attempt.KillGrace)
        {
            Masking = run.Masking,
            OutputFiles = run.OutputFiles,
            Mail = CronMail.ForRun(work, run),
        };
    }
}
