using System.Diagnostics;
using Dcron.Actors.Executor.Starts;
using Dcron.Actors.Settings;
using Dcron.Core.Definitions;
using Dcron.Core.Primitives;
using Dcron.Runners.Platform;

namespace Dcron.Actors.Tests.Executor.Starts;

/// <summary>Real processes, treated as orphans of an earlier process of the node.</summary>
public sealed class OrphanMonitorSpec
{
    private readonly TaskCompletionSource<OrphanEnded> ended = new(TaskCreationOptions.RunContinuationsAsynchronously);

    [Fact]
    public async Task Kills_an_orphan_and_its_children_in_other_process_groups()
    {
        using var work = StartSessionLeader("trap '' TERM; set -m; sleep 1000 & echo $!; wait");
        var child = int.Parse((await work.StandardOutput.ReadLineAsync())!);
        using var orphans = new OrphanMonitor(OrphanPolicy.Kill, new FastClock(), ended.SetResult);

        Assert.Null(orphans.Watch(Attempt(ProcessIdentity.Find(work.Id))));

        Assert.Contains("was ended", (await ended.Task.WaitAsync(Patience, TimeProvider.System)).Reason);
        Assert.Null(ProcessIdentity.Find(work.Id));
        Assert.Null(ProcessIdentity.Find(child));
    }

    // The session leader dies of a broken pipe when the node dies, but its children keep running.
    [Fact]
    public async Task Kills_the_remaining_children_of_an_exited_session_leader()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "elsewhere nobody knows what belongs to it");
        using var work = StartSessionLeader("sleep 1000 & echo $!; read line");
        var child = int.Parse((await work.StandardOutput.ReadLineAsync())!);
        var identity = ProcessIdentity.Find(work.Id);
        await work.StandardInput.WriteLineAsync("go");
        await work.WaitForExitAsync();
        Assert.NotNull(ProcessIdentity.Find(child));
        using var orphans = new OrphanMonitor(OrphanPolicy.Kill, new FastClock(), ended.SetResult);

        Assert.Null(orphans.Watch(Attempt(identity)));

        await ended.Task.WaitAsync(Patience, TimeProvider.System);
        Assert.Null(ProcessIdentity.Find(child));
    }

    // The node died after starting the process but before recording its PID.
    [Fact]
    public async Task Finds_an_unrecorded_orphan_by_its_environment_variables()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "elsewhere a process does not show its environment");
        var attempt = Attempt(null) with
        {
            Id = new AttemptId(ExecutionId.Scheduled(JobId.Parse("unnoted"), DateTimeOffset.UnixEpoch), "n1", 3),
        };
        using var work = StartSessionLeader(
            "echo; sleep 1000",
            new()
            {
                ["DCRON_EXECUTION_ID"] = "unnoted.19700101T000000Z",
                ["DCRON_NODE"] = "n1",
                ["DCRON_ATTEMPT"] = "3",
            }
        );
        await work.StandardOutput.ReadLineAsync();
        using var orphans = new OrphanMonitor(OrphanPolicy.Kill, TimeProvider.System, ended.SetResult);

        Assert.NotNull(orphans.Watch(attempt with { Id = attempt.Id with { Number = 2 } }));
        Assert.Null(orphans.Watch(attempt));

        await ended.Task.WaitAsync(Patience, TimeProvider.System);
        Assert.Null(ProcessIdentity.Find(work.Id));
    }

    [Fact]
    public async Task The_wait_policy_lets_an_orphan_finish()
    {
        using var work = StartSessionLeader("echo begun; read line");
        // By now the process is a session leader, so signals to the session reach it.
        Assert.Equal("begun", await work.StandardOutput.ReadLineAsync());
        using var orphans = new OrphanMonitor(OrphanPolicy.Wait, TimeProvider.System, ended.SetResult);

        orphans.Watch(Attempt(ProcessIdentity.Find(work.Id)));
        Assert.False(ended.Task.IsCompleted);
        await work.StandardInput.WriteLineAsync("go");

        Assert.Contains("went on to its end", (await ended.Task.WaitAsync(Patience, TimeProvider.System)).Reason);
    }

    // As on a live node, a job's background processes are not waited for.
    [Fact]
    public async Task Waits_for_the_session_leader_but_not_for_its_background_processes()
    {
        using var work = StartSessionLeader("sleep 1000 & echo $!; read line");
        var child = int.Parse((await work.StandardOutput.ReadLineAsync())!);
        using var orphans = new OrphanMonitor(OrphanPolicy.Wait, TimeProvider.System, ended.SetResult);

        Assert.Null(orphans.Watch(Attempt(ProcessIdentity.Find(work.Id))));
        await work.StandardInput.WriteLineAsync("go");

        await ended.Task.WaitAsync(Patience, TimeProvider.System);
        Assert.NotNull(ProcessIdentity.Find(child));
        using var background = Process.GetProcessById(child);
        background.Kill();
    }

    [Fact]
    public async Task Killing_the_attempt_terminates_the_orphan_despite_the_wait_policy()
    {
        using var work = StartSessionLeader("echo begun; read line");
        // By now the process is a session leader, so signals to the session reach it.
        Assert.Equal("begun", await work.StandardOutput.ReadLineAsync());
        using var orphans = new OrphanMonitor(OrphanPolicy.Wait, TimeProvider.System, ended.SetResult);
        orphans.Watch(Attempt(ProcessIdentity.Find(work.Id)));

        orphans.Terminate(Attempt(null).Id);

        Assert.Contains("was ended", (await ended.Task.WaitAsync(Patience, TimeProvider.System)).Reason);
    }

    [Fact]
    public void Returns_a_result_immediately_if_the_process_is_gone()
    {
        using var orphans = new OrphanMonitor(OrphanPolicy.Kill, TimeProvider.System, ended.SetResult);

        Assert.NotNull(orphans.Watch(Attempt(null)));
        Assert.NotNull(
            orphans.Watch(
                Attempt(new ProcessIdentity(Environment.ProcessId, 1)) with
                {
                    Id = Attempt(null).Id with { Number = 2 },
                }
            )
        );
    }

    // Like all shell work, the script runs in its own session.
    private static Process StartSessionLeader(string script, Dictionary<string, string>? environment = null)
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "needs Unix sessions and the setsid program of Linux");
        var start = new ProcessStartInfo("/usr/bin/setsid", ["sh", "-c", script])
        {
            UseShellExecute = false,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
        };
        foreach (var (name, value) in environment ?? [])
            start.Environment[name] = value;
        return Process.Start(start)!;
    }

    private static StartedAttempt Attempt(ProcessIdentity? process) =>
        new(
            new AttemptId(ExecutionId.Scheduled(JobId.Parse("a"), DateTimeOffset.UnixEpoch), "n1", 1),
            DateTimeOffset.UnixEpoch,
            Trigger.Schedule,
            1,
            HistoryPolicy.Default
        )
        {
            Process = process,
        };

    /// <summary>A clock whose wall time runs a hundred times as fast as its timers.</summary>
    private sealed class FastClock : TimeProvider
    {
        private readonly DateTimeOffset began = System.GetUtcNow();

        public override DateTimeOffset GetUtcNow() => began + 100 * (System.GetUtcNow() - began);
    }
}
