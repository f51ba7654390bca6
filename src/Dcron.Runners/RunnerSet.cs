using System.Collections.Frozen;
using Dcron.Core.Definitions;
using Dcron.Core.Executor;
using Dcron.Core.Nodes;
using Dcron.Runners.Attempts;
using Dcron.Runners.Connectors;
using Dcron.Runners.Http;
using Dcron.Runners.Output;
using Dcron.Runners.Platform;
using Dcron.Runners.Policy;
using Dcron.Runners.Secrets;
using Dcron.Runners.Shell;
using Dcron.Runners.Shell.Shim;

namespace Dcron.Runners;

/// <summary>A node's runners. It checks the node's policy, resolves secrets and dispatches each attempt by its work
/// kind.</summary>
public sealed class RunnerSet
{
    private readonly FrozenDictionary<string, IWorkRunner> runnersByKind;

    /// <exception cref="ArgumentException">Two runners claim one kind.</exception>
    public RunnerSet(params IReadOnlyCollection<IWorkRunner> runners) =>
        runnersByKind = runners.ToFrozenDictionary(r => r.Kind);

    /// <summary>Creates the runners for all work kinds that need no connector.</summary>
    public static RunnerSet CreateWithAllRunners() => CreateWithAllRunners(NodeRules.Default);

    public static RunnerSet CreateWithAllRunners(NodeRules rules, params IEnumerable<IConnector> connectors) =>
        CreateWithAllRunners(rules, connectors, shims: null);

    public static RunnerSet CreateWithAllRunners(NodeRules rules, IEnumerable<IConnector> connectors, Shims? shims) =>
        new([
            new NoopRunner(),
            new ShellRunner(shims),
            new HttpRunner(),
            new UnsupportedWorkRunner(),
            .. connectors.Select(c => new ConnectorRunner(c)),
        ])
        {
            Rules = rules,
            Shims = shims,
            MeasureOpenFiles = needed => FileDescriptors.MeasureNodeAndShim(shims?.CurrentShimPid, needed),
        };

    /// <summary>A reload replaces the rules. A running attempt keeps those from its start.</summary>
    public NodeRules Rules { get; set; } = NodeRules.Default;

    /// <summary>Null if commands run as direct children of this process.</summary>
    public Shims? Shims { get; private init; }

    /// <summary>Runs an attempt's set-up. Tests that advance a fake clock replace it, since that clock would not wait
    /// for another thread.</summary>
    internal Func<Run, Func<WorkSpec>, CancellationToken, Task<WorkSpec>> RunSetUpStep { get; init; } =
        SetUpStep.RunAsync;

    /// <summary>Given the descriptors that a fully loaded executor needs, returns the open file usage, or null if the
    /// limit is not at risk.</summary>
    public Func<long, OpenFiles?> MeasureOpenFiles { get; init; } = FileDescriptors.MeasureIfNearLimit;

    /// <summary>Runs once, when the first shell command is armed. Null if there is nothing to prepare.</summary>
    public Action? DeferredWarmUp { get; set; }

    public IEnumerable<string> Kinds => runnersByKind.Keys.Order(StringComparer.Ordinal);

    /// <summary>Call this when an attempt is armed, so that its start does not wait for the shim.</summary>
    public void PrepareFor(WorkSpec work)
    {
        if (DeferredWarmUp is not { } warmUp || work is not ShellWork)
            return;
        DeferredWarmUp = null;
        warmUp();
    }

    /// <summary>Never throws. An unknown work kind or a runner's exception fails the attempt.</summary>
    public ValueTask<RunEnd> RunAsync(Run run, CancellationToken stop)
    {
        var kind = run.Attempt.Work.Kind;
        if (!runnersByKind.TryGetValue(kind, out var runner))
            return new(RunEnd.Failed(WhyNoRunner(run, kind)));

        try
        {
            var rules = Rules;
            rules.Policy.CheckJob(run.Attempt);
            // A no-op runs on the actor's thread and needs no further checks.
            if (run.Attempt.Work is NoopWork)
                return CatchAsFailure(runner.RunAsync(run, stop), run);

            var ruled = run with { Rules = rules };
            if (NeedsSetUp(run.Attempt))
                return CatchAsFailureAsync(SetUpAndRunAsync(runner, ruled, stop), run);
            return CatchAsFailureAsync(RunWithoutSetUpAsync(runner, ruled, stop), run);
        }
        catch (Exception fault)
        {
            return new(ToFailure(run, fault));
        }
    }

    // Missing connectors are reported as a policy refusal, so that a retry goes to another node.
    private string WhyNoRunner(Run run, string kind) =>
        run.Attempt.Work is ConnectorWork
            ? NotAllowedResults.FormatReason(
                run.NodeName,
                $"{kind} work needs the connectors; {ConnectorTag.InstallHint}"
            )
            : $"Node {run.NodeName} cannot run work of kind '{kind}'; it can run: {string.Join(", ", Kinds)}. A newer Dcron may know it.";

    // Set-up runs on another thread because reading files may block. Most HTTP requests reference no files and skip it.
    private static bool NeedsSetUp(ArmedAttempt attempt) =>
        attempt is not { CopyOutput.IsEmpty: true, Request: null, Work: HttpWork http }
        || http.Tls is not { CaFile: null, CertificateFile: null, KeyFile: null }
        || SecretReferences.MayContainReference(http);

    private static ValueTask<RunEnd> RunWithoutSetUpAsync(IWorkRunner runner, Run run, CancellationToken stop)
    {
        run.Rules.Policy.CheckWork(run.Attempt);
        return runner.RunAsync(run, stop);
    }

    // Only the runner sees secret values. The executor's ledger, its file of started attempts and its reports keep the
    // unresolved attempt.
    private async ValueTask<RunEnd> SetUpAndRunAsync(IWorkRunner runner, Run run, CancellationToken stop)
    {
        var secrets = new Dictionary<string, string>();
        IReadOnlyList<OutputFile> files = [];
        var work = await RunSetUpStep(run, CheckAndResolve, stop);
        var resolved = run with
        {
            Attempt = run.Attempt with { Work = work },
            UnresolvedWork = run.Attempt.Work,
            OutputFiles = files,
        };
        foreach (var (name, value) in GetSecretInputs(run.Attempt))
            secrets[name] = value;
        var forms = SecretForms.Generate(secrets.Values.Concat(GetLiteralSecrets(work)));
        if (runner is ShellRunner shell)
            forms = [.. forms, .. shell.GetInheritedSecrets(run)];
        if (secrets.Count == 0 && forms.Length == 0)
            return await runner.RunAsync(resolved, stop);
        return await RunMaskedAsync(runner, resolved, Masking.Create(forms, secrets), stop);

        WorkSpec CheckAndResolve()
        {
            run.Rules.Policy.CheckWork(run.Attempt);
            if (!run.Attempt.CopyOutput.IsEmpty)
                files = OutputFile.AllForAttempt(run.Attempt, run.Rules.Policy);
            if (run.CronLaunch is { MayUseSecrets: false })
                return run.Attempt.Work;
            return SecretReferences.Resolve(run.Attempt.Work, name =>
                secrets.GetValueOrDefault(name)
                ?? (secrets[name] = run.Rules.Secrets.Read(name, run.Attempt, run.NodeName))
            );
        }
    }

    // The run request names the secret inputs, and the work's environment holds their values. The "input:" prefix
    // distinguishes their names from those of the node's secrets.
    private static IEnumerable<(string Name, string Value)> GetSecretInputs(ArmedAttempt attempt) =>
        from variable in attempt.Request?.Overrides.SecretInputs ?? []
        let value = (attempt.Work as ShellWork)?.Environment.GetValueOrDefault(variable) ?? ""
        where value.Length > 0
        select ($"input:{JobInput.ToInputName(variable)}", value);

    // Literal passwords in the job or the run's inputs. Viewers must not see them, but a shell or a server may echo
    // them.
    private static IEnumerable<string> GetLiteralSecrets(WorkSpec work) =>
        work switch
        {
            ShellWork shell => SecretForms.GetSensitiveValues(shell.Environment),
            ConnectorWork connector => new[] { "password", "token", "credentials", "nkeySeed" }
                .Select(connector.Text)
                .OfType<string>(),
            _ => [],
        };

    private static async ValueTask<RunEnd> RunMaskedAsync(
        IWorkRunner runner,
        Run run,
        Masking masking,
        CancellationToken stop
    )
    {
        run.Output.BeginMasking(new SecretMask(masking.EncodedSecrets));
        var end = await CatchAsFailureAsync(StartAsync(), run);
        run.Output.EndMasking();
        // For shell work the supervisor appends the notice, because this process may exit before the command does.
        if (runner is not ShellRunner)
            run.Output.Append(masking.UnmaskedSecretsNotice);
        return end with { Reason = SecretMask.MaskText(masking.EncodedSecrets, end.Reason) };

        // This wrapper is async, so that an exception that the runner throws synchronously also becomes a failure with
        // a masked reason.
        async ValueTask<RunEnd> StartAsync() => await runner.RunAsync(run with { Masking = masking }, stop);
    }

    private static ValueTask<RunEnd> CatchAsFailure(ValueTask<RunEnd> running, Run run) =>
        running.IsCompletedSuccessfully ? running : CatchAsFailureAsync(running, run);

    private static async ValueTask<RunEnd> CatchAsFailureAsync(ValueTask<RunEnd> running, Run run)
    {
        try
        {
            return await running;
        }
        catch (Exception fault)
        {
            return ToFailure(run, fault);
        }
    }

    private static RunEnd ToFailure(Run run, Exception fault) =>
        RunEnd.Failed(
            fault switch
            {
                NotAllowedException => NotAllowedResults.FormatReason(run.NodeName, fault.Message),
                CannotStartException => $"not started: {fault.Message}",
                _ => $"The runner of '{run.Attempt.Work.Kind}' failed with {fault.GetType().Name}: {fault.Message}",
            }
        );
}
