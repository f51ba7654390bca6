using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text;
using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Primitives;
using Dcron.Core.Work;
using Dcron.Runners;
using Dcron.Runners.Attempts;
using Dcron.Runners.Output;
using Dcron.Runners.Platform;
using Dcron.Runners.Shell.Shim;
using Microsoft.Extensions.Time.Testing;

namespace Dcron.SystemTests.Adoption;

/// <summary>Simulates a node process as the client of its shims, without Akka. It enforces no timeouts.</summary>
internal sealed class ShimClient : IBootClock
{
    public const string Node = "n1";

    public static readonly DateTimeOffset Due = new(2026, 11, 24, 7, 0, 0, TimeSpan.Zero);

    private static readonly ConcurrentDictionary<string, DateTimeOffset> DueTimeByTest = [];

    private readonly BootClock bootClock = new();

    public ShimClient(ShimOptions options, NodeRules rules)
    {
        Shims = new Shims(options, Clock, this, Warnings.Enqueue);
        Runners = RunnerSet.CreateWithAllRunners(rules, [], Shims);
    }

    public Shims Shims { get; }

    public RunnerSet Runners { get; }

    /// <summary>Drives the pings and the attach timeout, so that a slow machine cannot make a shim look
    /// frozen.</summary>
    public FakeTimeProvider Clock { get; } = new();

    /// <summary>How far the timestamps of messages to the shim are backdated. The shim measures the time until it
    /// terminates (fences) commands from the last message.</summary>
    public TimeSpan Lag { get; set; }

    public ConcurrentQueue<string> Warnings { get; } = [];

    /// <summary>Adopted commands by job name.</summary>
    public Dictionary<string, ShimCommand> Adopted { get; private set; } = [];

    long IBootClock.ElapsedMilliseconds => bootClock.ElapsedMilliseconds - (long)Lag.TotalMilliseconds;

    /// <summary>Creates an adoptable attempt that has no timeout and is never fenced. Its context is the job's
    /// name.</summary>
    public static Run CreateRun(string job, ShellWork work)
    {
        // After a shim dies, its node searches the whole machine for attempts, so IDs must be unique per test.
        var due = DueTimeByTest.GetOrAdd(TestContext.Current.Test!.UniqueID, _ =>
            Due.AddSeconds(-RandomNumberGenerator.GetInt32(1_000_000_000))
        );
        var id = new AttemptId(ExecutionId.Scheduled(JobId.Parse(job), due), Node, 1);
        var attempt = new ArmedAttempt(
            id,
            Due,
            Trigger.Schedule,
            1,
            work,
            null,
            TimeSpan.FromHours(1),
            HistoryPolicy.Default
        );
        return new Run(attempt, Node, new OutputBuffer(), TimeProvider.System)
        {
            AdoptionInfo = new AdoptionInfo(Encoding.UTF8.GetBytes(job), Due, MaxNodeDowntime: null),
        };
    }

    public static Run CreateRun(string job, string command) => CreateRun(job, new ShellWork { Command = command });

    public async Task OpenAsync()
    {
        await Shims.OpenAsync().WaitAsync(Until.Patience, TimeProvider.System);
        Adopted = Shims
            .TakeAdoptedCommands()
            .ToDictionary(command => Encoding.UTF8.GetString(command.EncodedAttempt.Span));
    }

    public FollowedCommand Start(string job, string command) => Start(CreateRun(job, command));

    public FollowedCommand Start(Run run) => new(run, (its, stop) => Runners.RunAsync(its, stop).AsTask());

    public FollowedCommand Follow(string job) =>
        new(CreateRun(job, "") with { Output = Adopted[job].Output }, Adopted[job].WaitForResultAsync);

    /// <summary>Waits until the start requests have been sent. The shim may not have read them yet.</summary>
    public Task UntilSentAsync(int commands) =>
        Until.TrueAsync($"{commands} commands are ordered", () => Shims.AdoptableCommandCount == commands);

    /// <summary>Closes the connection, which a shim cannot distinguish from a crash.</summary>
    public Task CrashAsync() => Shims.DetachAsync().WaitAsync(Until.Patience, TimeProvider.System);

    public void Settle(params string[] jobs)
    {
        foreach (var job in jobs)
            Shims.MarkResultAcknowledged(CreateRun(job, "").Attempt.Id);
        Shims.ReleaseAcknowledgedResults();
    }
}
