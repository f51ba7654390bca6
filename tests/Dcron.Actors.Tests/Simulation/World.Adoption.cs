using Dcron.Actors.Protocol;
using Dcron.Actors.Scheduler;

namespace Dcron.Actors.Tests.Simulation;

// Events of nodes whose commands outlive their process.
internal sealed partial class World
{
    private static readonly TimeSpan RestartShutdownTime = TimeSpan.FromMilliseconds(700);

    private readonly Dictionary<string, TimeSpan> returnGraces = [];
    private readonly HashSet<SimulatedExecutor> restarting = [];

    /// <summary>Some commands outlast a restart, and some the return grace.</summary>
    public bool HasLongCommands { get; private set; }

    /// <summary>Sets the return grace of the node's next process. Zero disables adoption.</summary>
    public void SetReturnGrace(string name, TimeSpan grace) => returnGraces[name] = grace;

    public void LoseMachine(int which)
    {
        var executor = latestExecutors[$"n{which % 3}"];
        executor.LoseMachine();
        if (links.Exists(link => link.Executor == executor))
            removals.TryAdd(executor, Now + RemovalDelay);
    }

    /// <summary>A service manager restarts a dead process, perhaps before the cluster has removed it.</summary>
    public void RestartDead(string name, bool hasStartLedger)
    {
        if (!latestExecutors[name].Alive)
            StartExecutor(name, hasStartLedger);
    }

    /// <summary>
    /// Crashes a node while it runs a command, then restarts it. Random steps rarely produce this main case of
    /// adoption.
    /// </summary>
    public void CrashBusyNode(TimeSpan away, bool failsOver)
    {
        Run(TimeSpan.FromSeconds(1));
        if (links.FindIndex(link => link.Executor.RunsCommands) is not (>= 0 and var busy))
            return;
        var name = links[busy].Executor.Node.Name;
        CrashExecutor(busy);
        Run(away);
        if (failsOver)
            CrashScheduler(written: true);
        RestartDead(name, hasStartLedger: true);
    }

    /// <summary>Shuts a node down gracefully and leaves its commands running.</summary>
    public void StopForRestart(int which)
    {
        if (
            PickLink(which) is not { Executor: { Alive: true, Stopping: false } executor, Reachable: true }
            || executor.ReturnGrace == TimeSpan.Zero
        )
            return;
        executor.Stop();
        restarting.Add(executor);
        shutdownDeadlines[executor] = Now + RestartShutdownTime;
        scheduler.Tell(new NodeLeaving(executor.Node.Incarnation));
    }

    /// <summary>An operator marks a dead node as down, whether or not its commands still run.</summary>
    public void DownNode(string name)
    {
        if (latestExecutors[name].Alive)
            return;
        latestExecutors[name].MarkRemoved();
        scheduler.Tell(new DownNodes([name], ""));
    }

    /// <summary>Runs the cluster normally for the given time, without restarting dead nodes.</summary>
    public void Run(TimeSpan time)
    {
        for (var until = Now + time; Now < until; )
        {
            Advance(TimeSpan.FromMilliseconds(500), 100);
            Persist();
        }
    }
}
