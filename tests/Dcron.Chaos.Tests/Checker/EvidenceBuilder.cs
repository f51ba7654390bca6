using Dcron.Chaos.Checker;
using Dcron.Chaos.Nemesis;
using Dcron.Chaos.Operation;
using Dcron.Chaos.Topology;
using Dcron.Chaos.Workload;

namespace Dcron.Chaos.Tests.Checker;

/// <summary>Builds the evidence of a chaos run, with times in seconds after 08:00. The job "j" is due every ten seconds
/// on one node, at most once. Methods apply to it, or to the job last selected with <see cref="WithJob"/>.</summary>
internal sealed class EvidenceBuilder
{
    private static readonly DateTimeOffset BaseTime = new(2026, 11, 24, 8, 0, 0, TimeSpan.Zero);

    private readonly List<LedgerLine> ledger = [];
    private readonly List<RecordedExecution> history = [];
    private readonly List<AccountedDue> accounting = [];
    private readonly List<ClientCall> calls = [];
    private readonly List<NodeDeath> deaths = [];
    private readonly List<ClockShift> shifts = [];
    private readonly List<string> open = [];
    private readonly HashSet<string> present = ["j"];
    private readonly Dictionary<string, ChaosJob> jobs = [];
    private readonly Dictionary<(string Job, DateTimeOffset Due), DateTimeOffset> startTimes = [];
    private ChaosJob job = new()
    {
        Name = "j",
        Team = "t",
        Schedule = new PeriodicSchedule(10, 0),
    };
    private int processes;

    public static DateTimeOffset At(double second) => BaseTime.AddSeconds(second);

    public static string Id(double due, string suffix = "", string job = "j") =>
        $"{job}.{At(due).UtcDateTime:yyyyMMdd'T'HHmmss'Z'}{(suffix.Length == 0 ? "" : "." + suffix)}";

    /// <summary>A run without violations: the job is created at 1 s and runs at 10, 20 and 30 s. The run ends at 35
    /// s.</summary>
    public static EvidenceBuilder Clean(Func<ChaosJob, ChaosJob>? change = null)
    {
        var story = new EvidenceBuilder();
        story.WithJob(change?.Invoke(story.job) ?? story.job).Put(1);
        foreach (var due in new[] { 10, 20, 30 })
            story.WithRun(due, due, due + 2);
        return story;
    }

    /// <summary>Adds and selects a dependent job.</summary>
    public EvidenceBuilder WithDependentJob(After after, string name = "f") =>
        WithJob(new ChaosJob { Name = name, After = after }).Put(1);

    /// <summary>Adds a job and selects it for the calls that follow.</summary>
    public EvidenceBuilder WithJob(ChaosJob other)
    {
        job = jobs[other.Name] = other;
        present.Add(other.Name);
        return this;
    }

    public EvidenceBuilder SelectJob(string name) => WithJob(jobs[name]);

    public EvidenceBuilder Put(double at, bool acknowledged = true, int? edition = null)
    {
        job = jobs[job.Name] = job with { Edition = edition ?? job.Edition };
        return AddCall(CreateCall(CallKind.Put, at, acknowledged) with { Definition = job });
    }

    public EvidenceBuilder WithCall(
        CallKind kind,
        double at,
        bool acknowledged = true,
        string? execution = null,
        params string[] unreached
    ) => AddCall(CreateCall(kind, at, acknowledged) with { Execution = execution, Unreached = [.. unreached] });

    public EvidenceBuilder WithCall(ClientCall call)
    {
        calls.Add(call);
        return this;
    }

    /// <summary>Adds a run to the ledger, the history and, unless it has a suffix, the accounting.</summary>
    public EvidenceBuilder WithRun(
        double due,
        double from,
        double to,
        string node = "a",
        int attempt = 1,
        string outcome = "Succeeded",
        string suffix = "",
        string trigger = ""
    )
    {
        WithLedgerRun(due, from, to, node, attempt, suffix);
        WithHistoryRecord(due, outcome, from, to, node, attempt, suffix, trigger);
        return suffix.Length == 0 ? WithAccounting(due, outcome) : this;
    }

    /// <summary>Adds a run to the ledger only.</summary>
    public EvidenceBuilder WithLedgerRun(
        double due,
        double from,
        double? to,
        string node = "a",
        int attempt = 1,
        string suffix = ""
    )
    {
        var start = new LedgerLine(
            Id(due, suffix, job.Name),
            node,
            attempt,
            job.Edition,
            ++processes,
            IsStart: true,
            At(from),
            At(from)
        );
        ledger.Add(start);
        if (to is { } end)
            ledger.Add(start with { IsStart = false, At = At(end) });
        return this;
    }

    /// <summary>Adds a run to the history only. A cancelled run also gets a kill request, which
    /// <see cref="WithoutKillRequests"/> removes.</summary>
    public EvidenceBuilder WithHistoryRecord(
        double due,
        string? outcome,
        double? from,
        double? to,
        string node = "a",
        int attempt = 1,
        string suffix = "",
        string trigger = ""
    )
    {
        if (trigger.Length == 0)
            trigger =
                suffix.Length > 0 ? "manual"
                : job.After is null ? "schedule"
                : "after";
        var id = Id(due, suffix, job.Name);
        if (outcome == "Cancelled" && to is { } killed)
            WithCall(CallKind.Kill, killed, execution: id);
        var record = new RecordedAttempt(
            node,
            attempt,
            outcome,
            from is { } f ? At(f) : null,
            to is { } t ? At(t) : null,
            "",
            ExitCodeOf(outcome)
        );
        var old = history.FirstOrDefault(e => e.Id == id);
        if (old is not null)
            history.Remove(old);
        history.Add(new RecordedExecution(id, trigger, outcome, [.. old?.Attempts ?? [], record]));
        return this;
    }

    public EvidenceBuilder WithoutKillRequests()
    {
        calls.RemoveAll(c => c.Kind == CallKind.Kill);
        return this;
    }

    public EvidenceBuilder WithAccounting(double due, string outcome, string reason = "a reason", string suffix = "")
    {
        accounting.RemoveAll(a => a.Job == job.Name && a.Due == At(due) && a.Suffix == suffix);
        accounting.Add(new AccountedDue(job.Name, At(due), outcome, reason, suffix));
        return this;
    }

    /// <summary>Removes the due time from the ledger, the history and the accounting.</summary>
    public EvidenceBuilder WithoutDueTime(double due)
    {
        ledger.RemoveAll(l => l.Execution == Id(due, job: job.Name));
        history.RemoveAll(e => e.Id == Id(due, job: job.Name));
        accounting.RemoveAll(a => a.Job == job.Name && a.Due == At(due));
        return this;
    }

    public EvidenceBuilder WithoutHistoryRecord(double due)
    {
        history.RemoveAll(e => e.Id == Id(due, job: job.Name));
        return this;
    }

    public EvidenceBuilder WithNodeDeath(double at, string node = "a")
    {
        deaths.Add(new NodeDeath(node, At(at), "killed"));
        return this;
    }

    public EvidenceBuilder WithClockShift(double from, double to, double seconds, string node = "a")
    {
        shifts.Add(new ClockShift(node, At(from), At(to), TimeSpan.FromSeconds(seconds)));
        return this;
    }

    public EvidenceBuilder WithJitteredStart(double due, double at)
    {
        startTimes[(job.Name, At(due))] = At(at);
        return this;
    }

    public EvidenceBuilder WithOpenExecution(double due)
    {
        open.Add($"{Id(due)} a attempt 1 running");
        return this;
    }

    public EvidenceBuilder WithAllJobsMissing()
    {
        present.Clear();
        return this;
    }

    /// <summary>The distinct names of the violated rules, sorted.</summary>
    public IReadOnlyList<string> GetViolatedRules() =>
        [.. Verdict.FindViolations(Build()).Select(v => v.Rule).Distinct().Order(StringComparer.Ordinal)];

    public Evidence Build() =>
        new()
        {
            Jobs = jobs,
            StartTimes = startTimes,
            JobsAtEnd = present,
            Ledger = [.. ledger.OrderBy(l => l.ProcessCreatedAt)],
            History = history,
            Accounting = accounting,
            Calls = calls,
            Deaths = deaths,
            Shifts = shifts,
            StillOpen = open,
            End = At(35),
        };

    private static int? ExitCodeOf(string? outcome) =>
        outcome switch
        {
            "Succeeded" => 0,
            "Failed" => 3,
            _ => null,
        };

    private ClientCall CreateCall(CallKind kind, double at, bool acknowledged) =>
        new(kind, job.Name, At(at), At(at + 0.2), acknowledged);

    private EvidenceBuilder AddCall(ClientCall call)
    {
        calls.Add(call);
        return this;
    }
}
