using System.Collections.Frozen;
using Dcron.Core.Connectors;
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

/// <summary>
/// A node's runners. It checks the node's policy, resolves secrets and dispatches each attempt by its work kind.
/// </summary>
public sealed class RunnerSet
{
    private readonly FrozenDictionary<string, IWorkRunner> byKind;

    /// <exception cref="ArgumentException">Two runners claim one kind.</exception>
    public RunnerSet(params IReadOnlyCollection<IWorkRunner> runners) =>
        byKind = runners.ToFrozenDictionary(r => r.Kind);

    /// <summary>Creates the runners for all work kinds that need no connector.</summary>
    public static RunnerSet All() => All(NodeRules.Default);

    public static RunnerSet All(NodeRules rules, params IEnumerable<IConnector> connectors) =>
        All(rules, connectors, shims: null);

    public static RunnerSet All(NodeRules rules, IEnumerable<IConnector> connectors, Shims? shims) =>
        new([
            new NoopRunner(),
            new ShellRunner(shims),
            new HttpRunner(),
            new ForeignRunner(),
            .. connectors.Select(c => new ConnectorRunner(c)),
        ])
        {
            Rules = rules,
            Shims = shims,
            MeasureOpenFiles = needed => FileDescriptors.MeasureWith(shims?.OwnPid, needed),
        };

    /// <summary>A reload replaces the rules. A running attempt keeps those from its start.</summary>
    public NodeRules Rules { get; set; } = NodeRules.Default;

    /// <summary>Null if commands run as direct children of this process.</summary>
    public Shims? Shims { get; private init; }

    /// <summary>
    /// Runs an attempt's set-up. Tests that advance a fake clock replace it, since that clock would not wait for
    /// another thread.
    /// </summary>
    internal Func<Run, Func<WorkSpec>, CancellationToken, Task<WorkSpec>> SetUp { get; init; } = SetUpStep.RunAsync;

    /// <summary>
    /// Given the descriptors that a fully loaded executor needs, returns the open file usage, or null if the limit is
    /// not at risk.
    /// </summary>
    public Func<long, OpenFiles?> MeasureOpenFiles { get; init; } = FileDescriptors.Measure;

    public IEnumerable<string> Kinds => byKind.Keys.Order(StringComparer.Ordinal);

    /// <summary>Never throws. An unknown work kind or a runner's exception fails the attempt.</summary>
    public ValueTask<RunEnd> RunAsync(Run run, CancellationToken stop)
    {
        var kind = run.Attempt.Work.Kind;
        if (!byKind.TryGetValue(kind, out var runner))
            return new(RunEnd.Failed(WhyNoRunner(run, kind)));

        try
        {
            var rules = Rules;
            rules.Allow.CheckJob(run.Attempt);
            // A no-op runs on the actor's thread and needs no further checks.
            if (run.Attempt.Work is NoopWork)
                return Guard(runner.RunAsync(run, stop), run);

            var ruled = run with { Rules = rules };
            return GuardAsync(
                NeedsSetUp(run.Attempt) ? SetUpAndRunAsync(runner, ruled, stop) : RunPlainAsync(runner, ruled, stop),
                run
            );
        }
        catch (Exception fault)
        {
            return new(ToFailure(run, fault));
        }
    }

    // Missing connectors are reported as a policy refusal, so that a retry goes to another node.
    private string WhyNoRunner(Run run, string kind) =>
        run.Attempt.Work is ConnectorWork
            ? NotAllowed.FormatReason(run.Node, $"{kind} work needs the connectors; {ConnectorTag.Remedy}")
            : $"Node {run.Node} cannot run work of kind '{kind}'; it can run: {string.Join(", ", Kinds)}. A newer Dcron may know it.";

    // Set-up runs on another thread because reading files may block. Most HTTP requests reference no files and skip it.
    private static bool NeedsSetUp(ArmedAttempt attempt) =>
        attempt
            is not {
                CopyOutput.IsEmpty: true,
                Request: null,
                Work: HttpWork { Tls: { CaFile: null, CertificateFile: null, KeyFile: null } } http
            }
        || SecretReferences.MayContainReference(http);

    private static ValueTask<RunEnd> RunPlainAsync(IWorkRunner runner, Run run, CancellationToken stop)
    {
        run.Rules.Allow.CheckWork(run.Attempt);
        return runner.RunAsync(run, stop);
    }

    // Only the runner sees secret values. The executor's ledger, its file of started attempts and its reports keep the
    // unresolved attempt.
    private async ValueTask<RunEnd> SetUpAndRunAsync(IWorkRunner runner, Run run, CancellationToken stop)
    {
        var secrets = new Dictionary<string, string>();
        IReadOnlyList<OutputFile> files = [];
        var work = await SetUp(run, CheckAndResolve, stop);
        var resolved = run with
        {
            Attempt = run.Attempt with { Work = work },
            UnresolvedWork = run.Attempt.Work,
            OutputFiles = files,
        };
        foreach (var (name, value) in SecretInputs(run.Attempt))
            secrets[name] = value;
        var forms = SecretForms.Generate(secrets.Values.Concat(LiteralSecrets(work)));
        if (runner is ShellRunner shell)
            forms = [.. forms, .. shell.InheritedSecrets(run)];
        if (secrets.Count == 0 && forms.Length == 0)
            return await runner.RunAsync(resolved, stop);
        return await RunMaskedAsync(runner, resolved, Masking.Create(forms, secrets), stop);

        WorkSpec CheckAndResolve()
        {
            run.Rules.Allow.CheckWork(run.Attempt);
            if (!run.Attempt.CopyOutput.IsEmpty)
                files = OutputFile.AllForAttempt(run.Attempt, run.Rules.Allow);
            if (run.Cron is { MayUseSecrets: false })
                return run.Attempt.Work;
            return SecretReferences.Resolve(run.Attempt.Work, name =>
                secrets.GetValueOrDefault(name) ?? (secrets[name] = run.Rules.Secrets.Read(name, run.Attempt, run.Node))
            );
        }
    }

    // The request has the input names and the work has their values. The prefix separates them from the node's secrets.
    private static IEnumerable<(string Name, string Value)> SecretInputs(ArmedAttempt attempt) =>
        from variable in attempt.Request?.Overrides.SecretInputs ?? []
        let value = (attempt.Work as ShellWork)?.Environment.GetValueOrDefault(variable) ?? ""
        where value.Length > 0
        select ($"input:{JobInput.ToInputName(variable)}", value);

    // Literal passwords in the job or the run's inputs. Viewers must not see them, but a shell or a server may echo
    // them.
    private static IEnumerable<string> LiteralSecrets(WorkSpec work) =>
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
        run.Output.BeginMasking(new SecretMask(masking.Forms));
        var end = await GuardAsync(StartAsync(), run);
        run.Output.EndMasking();
        // For shell work the supervisor appends the notice, because this process may exit before the command does.
        if (runner is not ShellRunner)
            run.Output.Append(masking.Notice);
        return end with { Reason = SecretMask.Hide(masking.Forms, end.Reason) };

        // Async, so that a synchronous exception from the runner is masked too.
        async ValueTask<RunEnd> StartAsync() => await runner.RunAsync(run with { Masking = masking }, stop);
    }

    private static ValueTask<RunEnd> Guard(ValueTask<RunEnd> running, Run run) =>
        running.IsCompletedSuccessfully ? running : GuardAsync(running, run);

    private static async ValueTask<RunEnd> GuardAsync(ValueTask<RunEnd> running, Run run)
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
                NotAllowedException => NotAllowed.FormatReason(run.Node, fault.Message),
                CannotStartException => $"not started: {fault.Message}",
                _ => $"The runner of '{run.Attempt.Work.Kind}' failed with {fault.GetType().Name}: {fault.Message}",
            }
        );
}
