using Dcron.Chaos.Checker;
using Dcron.Chaos.Failover;
using Dcron.Chaos.Workload;

namespace Dcron.Chaos.Tests.Failover;

/// <summary>Builds a failover round, with times in seconds after 08:00. The fault hits node a at 20.5 s, and the job
/// "j" is due every second from 10 s to 30 s.</summary>
internal sealed class RoundBuilder
{
    public const double FaultSecond = 20.5;

    private static readonly DateTimeOffset BaseTime = new(2026, 11, 24, 8, 0, 0, TimeSpan.Zero);

    private readonly List<LedgerLine> ledger = [];
    private readonly Dictionary<string, string> armed = [];
    private readonly List<AccountedDue> accounting = [];
    private readonly HashSet<string> touched = [];
    private readonly HashSet<string> maySkip = [];
    private readonly List<DueTime> due = [.. Enumerable.Range(10, 21).Select(s => new DueTime("j", At(s)))];

    public static DateTimeOffset At(double second) => BaseTime.AddSeconds(second);

    /// <summary>A round in which every due time ran on node b, 10 ms late.</summary>
    public static RoundBuilder Clean()
    {
        var scene = new RoundBuilder();
        foreach (var due in scene.due)
            scene.WithRun((due.Due - BaseTime).TotalSeconds, 10);
        return scene;
    }

    public RoundBuilder WithRun(double second, double lateMilliseconds, string node = "b")
    {
        var born = At(second).AddMilliseconds(lateMilliseconds);
        ledger.Add(new LedgerLine(ExecutionName.Format("j", At(second)), node, 1, 1, 1, IsStart: true, born, born));
        return this;
    }

    /// <summary>Removes the due time's start, and records the outcome if one is given.</summary>
    public RoundBuilder WithoutRun(double second, string? outcome = null, string reason = "a reason")
    {
        ledger.RemoveAll(l => l.Due == At(second));
        return outcome is null ? this : WithOutcome(second, outcome, reason);
    }

    public RoundBuilder WithOutcome(double second, string outcome, string reason = "a reason")
    {
        accounting.Add(new AccountedDue("j", At(second), outcome, reason));
        return this;
    }

    public RoundBuilder WithLateRun(double second, double lateMilliseconds) =>
        WithoutRun(second).WithRun(second, lateMilliseconds);

    public RoundBuilder WithArmedAttempt(double second, string node)
    {
        armed[ExecutionName.Format("j", At(second))] = node;
        return this;
    }

    public RoundBuilder WithEditedJob()
    {
        touched.Add("j");
        return this;
    }

    public RoundBuilder WithOverlapSkips()
    {
        maySkip.Add("j");
        return this;
    }

    public RoundResult Evaluate(string strike = "kill", double? newTerm = null) =>
        RoundResult.Evaluate(
            new Round
            {
                Strike = FailoverFault.All.Single(s => s.Name == strike),
                TargetNodes = ["a"],
                FaultTime = At(FaultSecond),
                Due = due,
                Armed = armed,
                RecentlyChangedJobs = touched,
                JobsThatMaySkip = maySkip,
                Ledger = ledger,
                Accounting = accounting,
                TimeToNewTerm = newTerm is { } seconds ? TimeSpan.FromSeconds(seconds) : null,
            }
        );
}
