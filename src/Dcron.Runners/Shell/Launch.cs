using Dcron.Runners.Attempts;
using Dcron.Runners.Limits;
using Dcron.Runners.Platform;
using Dcron.Runners.Shell.Cron;
using Dcron.Runners.Shell.Pam;
using Dcron.Runners.Shell.Windows;

namespace Dcron.Runners.Shell;

/// <summary>
/// A fully resolved and validated process to start, so that configuration errors are reported before anything runs.
/// </summary>
/// <param name="Program">Absolute path.</param>
/// <param name="Arguments">The arguments, excluding the program name.</param>
/// <param name="RawArguments">On Windows, a verbatim command line that replaces the arguments.</param>
/// <param name="Stdin">The standard input, or null for none.</param>
public sealed record Launch(
    string Program,
    ImmutableArray<string> Arguments,
    string? RawArguments,
    string WorkingDirectory,
    IReadOnlyDictionary<string, string> Environment,
    string? Stdin
)
{
    /// <summary>Environment variables that identify a process's attempt.</summary>
    public const string ExecutionIdVariableName = "DCRON_EXECUTION_ID",
        NodeVariableName = "DCRON_NODE",
        AttemptVariableName = "DCRON_ATTEMPT";

    /// <summary>Replaces <see cref="Environment"/> in a shim, which passes the <see cref="NulTerminatedStrings"/> on
    /// without decoding it.</summary>
    public ReadOnlyMemory<byte>? EncodedEnvironment { get; init; }

    /// <summary>The user that <see cref="Program"/> switches to first, or null to keep the node's user.</summary>
    public string? RunAsUser { get; init; }

    /// <summary>The user and group that must be able to open the standard streams by path, such as <c>/dev/stderr</c>.
    /// Null means the node's.</summary>
    public (uint User, uint Group)? StreamOwner { get; init; }

    /// <summary>Memory limit in bytes for the process tree, or null for no limit.</summary>
    public long? MemoryLimit { get; init; }

    /// <summary>Whether to sample peak memory, which scans all processes every second.</summary>
    public bool SamplesMemory { get; init; } = true;

    public Encoding OutputEncoding { get; init; } = Encoding.UTF8;

    /// <summary>On Windows, the code page for lines that are not valid UTF-8. Null if all output is in
    /// <see cref="OutputEncoding"/>.</summary>
    public Encoding? CodePage { get; init; }

    public Unix UnixPlatform { get; init; } = Unix.Current;

    /// <inheritdoc cref="ShellWork.MarkStderr"/>
    public bool MarkStderr { get; init; }

    /// <inheritdoc cref="ShellWork.SuccessExitCodes"/>
    public ImmutableArray<int> SuccessExitCodes { get; init; } = [];

    /// <summary>Null if the program starts without the PAM wrapper.</summary>
    internal PamRequest? PamRequest { get; init; }

    /// <summary>The <see cref="PamProgram.ChannelDescriptor"/>, set only when launching the PAM wrapper
    /// itself.</summary>
    internal SafeHandle? PamChannel { get; init; }

    /// <param name="pamWrapper">The command line of <see cref="PamProgram"/>, or empty if this node cannot use
    /// it.</param>
    /// <exception cref="CannotStartException"/>
    public static Launch Create(
        ShellWork work,
        Run run,
        NodeEnvironment node,
        Unix? unix = null,
        ImmutableArray<string> pamWrapper = default
    )
    {
        unix ??= Unix.Current;
        if (run.CronLaunch is { } cron)
            work = CronEnvironment.ApplyCrontabVariables(work, cron);
        var account = work.User is null ? null : FindAccount(work.User, unix, run.NodeName);
        var isLikeCron = run.CronLaunch is not null && account is not null;
        var pam = PamRequest.ForRun(work, run, account, pamWrapper);
        var (inherited, own) = isLikeCron
            ? CronEnvironment.Build(
                work,
                account!,
                run.CronLaunch!.Flavor,
                node.CopyInheritedVariables(run.Rules.InheritedVariables)
            )
            : BuildEnvironment(work, run, account, node);
        if (run.TraceParent is { } trace)
            own.TryAdd("TRACEPARENT", trace);
        AddAttemptVariables(run, own);

        // With PAM, the working directory is not validated here. The PAM wrapper enters it as the job's user after
        // opening the session, which may create or mount it.
        var (directory, fallback) = WorkingDirectories.Resolve(work, account, isLikeCron, node.StartDirectory);
        if (isLikeCron && run.CronLaunch!.Flavor.RequiresHomeDirectory)
            fallback = null;
        if (pam is null)
            directory = WorkingDirectories.ValidateOrFallBack(directory, fallback, run.NodeName);
        else
            pam = pam with
            {
                InheritedEnvironment = NulTerminatedStrings.Encode(inherited),
                FallbackDirectory = fallback ?? "",
            };

        var environment = inherited;
        foreach (var (name, value) in own)
            environment[name] = value;
        // For a crontab line, build the program's path without checking that it exists. The node runs as root, so its
        // error would reveal whether a file that the user cannot see exists.
        Func<string, string> find = isLikeCron
            ? name => Path.GetFullPath(name, directory)
            : name => ProgramResolver.Find(name, directory, environment, run.NodeName);
        Launch launch;
        if (work.Command is { } command)
        {
            var shell = find(work.Shell ?? DefaultShell);
            launch = ForShellCommand(command, work.Arguments, shell, directory, environment, run.NodeName);
        }
        else
            launch = ForArguments(work.Arguments, directory, environment, run.NodeName);
        if (pam is not null)
            launch = launch with { PamRequest = pam, Environment = own };
        var program = run.Rules.Policy.CheckLaunch(run.Attempt, work, launch.Program, launch.WorkingDirectory);
        if (work.MemoryLimit is not null && !unix.HasProcFileSystem)
            throw new CannotStartException(
                $"node {run.NodeName} cannot limit memory, which only nodes on Linux can; leave out 'memoryLimit' or target another node"
            );
        launch = launch with
        {
            Program = program,
            Stdin = work.Stdin is "" ? null : work.Stdin,
            MemoryLimit = work.MemoryLimit,
            OutputEncoding = GetOutputEncoding(work, run.NodeName),
            MarkStderr = work.MarkStderr,
            SuccessExitCodes = work.SuccessExitCodes,
            UnixPlatform = unix,
        };
        if (OperatingSystem.IsWindows() && work.OutputEncoding is null)
            launch = launch with { CodePage = ConsoleOutputDecoder.CodePage };
        RejectNulCharacters(launch);
        return ApplyUserAndLimits(launch, account, run.Rules.Limits, isLikeCron, run.NodeName);
    }

    private static string DefaultShell => OperatingSystem.IsWindows() ? WindowsCommand.CmdExePath : "/bin/sh";

    // A PAM session's variables override <c>Inherited</c> but not <c>Own</c>.
    private static (Dictionary<string, string> Inherited, Dictionary<string, string> Own) BuildEnvironment(
        ShellWork work,
        Run run,
        Account? account,
        NodeEnvironment node
    )
    {
        var isContainer = run.CronLaunch is { InheritsEnvironment: true };
        var inherited = node.CopyInheritedVariables(run.Rules.InheritedVariables, isContainer);
        var own = new Dictionary<string, string>(inherited.Comparer);
        if (!OperatingSystem.IsWindows())
            inherited.TryAdd("PATH", ProgramResolver.DefaultPath);
        if (account is not null)
            AddAccountVariables(account, work, own);
        else if (!OperatingSystem.IsWindows())
            AddMissingUserVariables(work, inherited);
        foreach (var (name, value) in work.Environment)
            own[name] = value;
        return (inherited, own);
    }

    private static Launch ApplyUserAndLimits(
        Launch launch,
        Account? account,
        AttemptLimits limits,
        bool isLikeCron,
        string node
    )
    {
        if (OperatingSystem.IsWindows() && limits != AttemptLimits.None)
            throw new CannotStartException(
                $"node {node} runs on Windows, where {AttemptLimits.ConfigSection} cannot be held; take them out of its settings"
            );
        // macOS accepts the memory rlimit but does not enforce it.
        if (limits.MaxMemoryBytes > 0 && !launch.UnixPlatform.HasProcFileSystem)
            throw new CannotStartException(
                $"node {node} runs on macOS, where {AttemptLimits.ConfigSection}.memory cannot be held; take it out of its settings"
            );
        var steps = limits.GetLimitShellCommands(keepsLower: launch.PamRequest is not null).ToList();
        launch = launch with
        {
            MemoryLimit = limits.GetMonitoredMemoryLimit(launch.MemoryLimit),
            Stdin = limits.Cgroups is null ? launch.Stdin : "\n" + launch.Stdin,
        };
        if (launch.PamRequest is null && isLikeCron)
            steps.Add("umask 022");
        if (launch.PamRequest is null && account is { IsNodeUser: false })
            return RunAs.Wrap(launch, account, steps, node);
        return steps.Count == 0 ? launch : ShellPrelude.Wrap(launch, steps);
    }

    private static Encoding GetOutputEncoding(ShellWork work, string node) =>
        work.OutputEncoding is not { } name
            ? Encoding.UTF8
            : TextEncodings.Find(name)
                ?? throw new CannotStartException($"node {node} does not know the encoding '{name}' of its output");

    private static Launch ForShellCommand(
        string command,
        ImmutableArray<string> arguments,
        string program,
        string directory,
        Dictionary<string, string> environment,
        string node
    )
    {
        if (
            OperatingSystem.IsWindows()
            && WindowsCommand.GetRawShellArguments(program, command, !arguments.IsDefaultOrEmpty, node) is { } raw
        )
            return new(program, [], raw, directory, environment, null);

        // The arguments after the command become its $0, $1, $2 and so on.
        string[] positional = arguments.IsDefaultOrEmpty ? [] : [program, .. arguments];
        return new(program, ["-c", command, .. positional], null, directory, environment, null);
    }

    private static Launch ForArguments(
        ImmutableArray<string> arguments,
        string directory,
        Dictionary<string, string> environment,
        string node
    )
    {
        if (arguments.IsDefaultOrEmpty)
            throw new CannotStartException("the job has neither a command nor arguments");
        var program = ProgramResolver.Find(arguments[0], directory, environment, node);
        return new(program, arguments[1..], null, directory, environment, null);
    }

    internal static Account FindAccount(string user, Unix unix, string node)
    {
        if (OperatingSystem.IsWindows())
            throw new CannotStartException(
                $"node {node} runs on Windows, where a job cannot run as another user; leave out 'user' and run the node as '{user}'"
            );
        var account = Account.Find(user)
            ?? throw new CannotStartException($"the user '{user}' does not exist on node {node}");
        if (!account.IsNodeUser && !unix.HasSetpriv)
            throw new CannotStartException(
                $"node {node} runs on macOS, where a job cannot run as another user; run a node as '{user}', or target another"
            );
        if (!account.IsNodeUser && !Account.NodeIsRoot)
            throw new CannotStartException(
                $"node {node} does not run as root, so it cannot run a job as '{user}'; start it as root, run it as '{user}', or target another node"
            );
        return account;
    }

    // Sets the same variables as cron. The job's environment can override them.
    private static void AddAccountVariables(Account account, ShellWork work, Dictionary<string, string> environment)
    {
        environment["HOME"] = account.Home;
        environment["USER"] = account.Name;
        environment["LOGNAME"] = account.Name;
        environment["SHELL"] = work.Shell ?? "/bin/sh";
    }

    // A node started by a service manager may lack these variables, and "rm -rf $HOME/tmp/*" would then clear /tmp.
    private static void AddMissingUserVariables(ShellWork work, Dictionary<string, string> environment)
    {
        environment.TryAdd("SHELL", work.Shell ?? "/bin/sh");
        if (new[] { "HOME", "USER", "LOGNAME" }.All(environment.ContainsKey) || Account.FindNodeUser() is not { } own)
            return;
        environment.TryAdd("HOME", own.Home);
        environment.TryAdd("USER", own.Name);
        environment.TryAdd("LOGNAME", own.Name);
    }

    private static void AddAttemptVariables(Run run, Dictionary<string, string> environment)
    {
        var execution = run.Attempt.Id.Execution;
        environment["DCRON_JOB"] = execution.Job.Value;
        environment[ExecutionIdVariableName] = execution.ToString();
        environment[AttemptVariableName] = run.Attempt.Id.Number.ToString(CultureInfo.InvariantCulture);
        environment["DCRON_DUE_TIME"] = FormatDueTime(execution);
        environment["DCRON_TRIGGER"] = run.Attempt.Trigger switch
        {
            Trigger.Schedule => "schedule",
            Trigger.CatchUp => "catch-up",
            Trigger.Manual => "manual",
            Trigger.After => "after",
            Trigger.Backfill => "backfill",
            var other => throw new CannotStartException(
                $"this node does not know the trigger {(int)other}; it is older than its scheduler"
            ),
        };
        environment[NodeVariableName] = run.NodeName;
    }

    /// <summary>RFC 3339 in UTC, as <c>2026-11-24T07:00:00Z</c>.</summary>
    public static string FormatDueTime(ExecutionId execution) => Instants.Format(execution.Due);

    private static void RejectNulCharacters(Launch launch)
    {
        if (launch.Arguments.Any(a => a.Contains('\0')) || launch.RawArguments?.Contains('\0') is true)
            throw new CannotStartException(
                "the command or an argument contains a NUL character, which no process can be given"
            );
        if (launch.Environment.FirstOrDefault(e => e.Key.Contains('\0') || e.Value.Contains('\0')) is { Key: { } name })
            throw new CannotStartException(
                $"the environment variable '{name.Replace("\0", "\\0", StringComparison.Ordinal)}' contains a NUL character, which no process can be given"
            );
    }
}
