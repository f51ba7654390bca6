using System.Text.Json;
using Dcron.Actors.Protocol;
using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Health;
using Dcron.Core.Jobs;
using Dcron.Core.Membership;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;
using Dcron.Core.Schedules;
using Dcron.Core.Work;
using Dcron.Storage.EtcdMembers;

namespace Dcron.Api.Tests;

/// <summary>The server's findings, as <c>dcron doctor</c> and <c>dcron status</c> show them.</summary>
public sealed class FindingsApiSpec : ApiSpec
{
    private static readonly DateTimeOffset Now = FakeClient.Now;

    private static readonly Dictionary<string, (Action<FakeClient> Arrange, int ExitCode, string Row)> Cases = new()
    {
        ["nothing"] = (_ => { }, 0, "work +ok +Due work is starting.*\ntargets +ok .*\nparents +ok "),
        ["unreachable"] = (
            WithSecondNode(b => b with { Status = NodeStatus.Unreachable }),
            0,
            @"(?s)cluster +warning .*nodes +warning +b cannot be reached\. Restart"
        ),
        ["no executor"] = (
            client => client.Nodes = [CreateNode("a") with { Roles = ["api"] }],
            1,
            "nodes +fail +no node has the executor role"
        ),
        ["clock skew"] = (
            WithSecondNode(b => b with { ClockOffset = TimeSpan.FromMilliseconds(900) }),
            0,
            @"clocks +warning +b is off by 900ms\. Synchronize"
        ),
        ["clock unknown"] = (
            WithSecondNode(b => b with { ClockOffset = null }),
            0,
            @"clocks +warning +not measured on b\. "
        ),
        ["single clock"] = (client => client.Nodes = [CreateNode("a") with { ClockOffset = null }], 0, "clocks +ok "),
        ["a setting named clock"] = (
            WithSecondNode(b => b with { Disagreement = "its channel around-the-clock differs" }),
            0,
            "(?s)settings +warning .*clocks +ok "
        ),
        ["versions"] = (
            WithSecondNode(b => b with { Version = "0.1.0" }),
            0,
            @"versions +warning +0\.1\.0 on b; .* on a\."
        ),
        ["adoption"] = (
            WithSecondNode(b => b with { CouldAdopt = true }),
            0,
            @"adoption +warning +running commands on b lose .* dcron\.executor\.orphans = adopt"
        ),
        ["environment"] = (
            WithSecondNode(b => b with { InheritsAllVariables = true }),
            0,
            @"environment +warning +jobs on b inherit .*inherit-environment"
        ),
        ["shim"] = (
            WithSecondNode(b => b with { Problems = NodeProblems.Create("It hangs.", null) }),
            0,
            "shim +warning +the shim .* a problem on b.*On b: It hangs"
        ),
        ["reload"] = (
            WithSecondNode(b => b with { Problems = NodeProblems.None.Add("reload", "a typo") }),
            0,
            "reload +warning +.* not in effect on b.*On b: a typo"
        ),
        ["downed"] = (
            WithDownedNode(ListChange.CrashedReason, hoursAgo: 23),
            0,
            "nodes +warning +downed after a failure and still missing: c. Run"
        ),
        ["downed after a split"] = (
            WithDownedNode(ListChange.SplitReason, hoursAgo: 1),
            0,
            "nodes +warning .*missing: c"
        ),
        ["downed and retired"] = (
            WithDownedNode(ListChange.CrashedReason, hoursAgo: 1) + (client => client.NodeRecords = []),
            0,
            "nodes +ok "
        ),
        ["absent"] = (
            client => client.NodeRecords = [FakeClient.CreateAbsentNode("c")],
            0,
            "(?s)2 of 3 nodes are up.*nodes +warning +c is absent since .*: it has crashed"
        ),
        ["disposable"] = (
            client =>
                client.NodeRecords = [FakeClient.CreateAbsentNode("c") with { ForgetAfter = TimeSpan.FromDays(1) }],
            0,
            "nodes +ok +2 of 3"
        ),
        ["downed long ago"] = (WithDownedNode(ListChange.LostContactReason, hoursAgo: 25), 0, "nodes +ok "),
        ["downed by an operator"] = (WithDownedNode("ada downed it", hoursAgo: 1), 0, "nodes +ok "),
        ["history"] = (
            client => client.Histories = [],
            0,
            @"history +warning +No history writer is responding\. Check the store"
        ),
        ["stall"] = (
            ArrangeStall,
            1,
            @"^Cause +Node a is stalled \(slots-full\): 2 of 2 in use. Jobs: x\nNext step +Kill(?!(?s:.*)work +ok)"
        ),
        ["no stall detection"] = (client => client.Stalls = null, 0, "work +warning +stalls are not detected"),
        ["restore"] = (PausedBy("backup restore"), 1, "^Cause +Jobs may be missing, and all are paused: unfinished"),
        ["all paused"] = (PausedBy("ada"), 0, "pause +warning +All jobs are paused since .* by ada: unfinished"),
        ["no scheduler"] = (
            client => client.Fault = new SchedulerUnavailableException("Silence."),
            1,
            "^Cause +Silence.\nNext step +Start a node with"
        ),
        ["no quorum"] = (
            ArrangeQuorumLoss,
            1,
            "^Cause +The store has no quorum: it needs 2 of a, b, c. Start dcrond on these nodes"
        ),
        ["tags"] = (
            WithJobs(CreateJob("j") with { Target = GpuTarget }),
            0,
            "targets +warning +j: none of 2 executors has gpu=a100. Start or undrain"
        ),
        ["upstream"] = (
            WithJobs(CreateDependentJob("j", AfterJoin.All, "gone")),
            0,
            "parents +warning +j: upstream job not found: gone. Create"
        ),
        ["one upstream of any"] = (
            WithJobs(CreateJob("a"), CreateDependentJob("j", AfterJoin.Any, "a", "gone")),
            0,
            "parents +warning +j: upstream job not found: gone. Create"
        ),
        ["schedule"] = (
            WithJobs(CreateJob("j", "0 3 1 * MON")),
            0,
            "schedules +warning +j: schedule: .* restricts both day fields"
        ),
        ["many jobs"] = (
            WithJobs([.. Enumerable.Range(10, 17).Select(i => CreateJob($"j{i}") with { Target = GpuTarget })]),
            0,
            "also no-node: j20, .* and 2 more"
        ),
        ["awaited"] = (
            ArrangeAwaitedAttempt,
            0,
            "awaited +warning +c is offline, and 1 attempt waits for it until 2026-11-24T07:01:00Z.*down c' only if the machine is dead"
        ),
    };

    public static TheoryData<string> CaseNames => [.. Cases.Keys];

    private static Target GpuTarget => Target.AnyOneNode with { Tags = Target.AnyOneNode.Tags.Add("gpu", "a100") };

    [Theory, MemberData(nameof(CaseNames))]
    public async Task The_doctor_and_status_commands_show_the_same_finding_and_exit_code(string name)
    {
        Client.Nodes = [CreateNode("a"), CreateNode("b")];
        Client.Stalls = [];
        Cases[name].Arrange(Client);

        var doctor = await RunCliAsync("doctor");
        var status = await RunCliAsync("status");

        Assert.Matches(Cases[name].Row, doctor.Out);
        Assert.Equal((Cases[name].ExitCode, Cases[name].ExitCode), (doctor.ExitCode, status.ExitCode));
        var compatible = await RunCliAsync("doctor --compat 0.3 -o json");
        Assert.Distinct(
            JsonElement.Parse(compatible.Out).EnumerateArray().Select(row => $"{row.GetProperty("check")}")
        );
        Assert.Equal(
            (doctor.ExitCode, status.ExitCode),
            (compatible.ExitCode, (await RunCliAsync("status --compat 0.3")).ExitCode)
        );
        var report = (await Host.GetAsync("/api/findings")).Json;
        Assert.Matches($"^status +{report.GetProperty("status")}\n", status.Out);
        Assert.All(report.GetProperty("findings").EnumerateArray(), finding =>
            Assert.Equal(
                finding.GetProperty("severity").GetString() is "warning" or "critical",
                status.Out.Contains($"{finding.GetProperty("cause")}".TrimEnd('.'), StringComparison.Ordinal)
            )
        );
    }

    [Fact]
    public async Task Blocked_jobs_have_a_row_each_by_default_and_one_row_for_scripts_of_release_0_3()
    {
        Client.Nodes = [CreateNode("a")];
        Client.Stalls = [];
        Cases["many jobs"].Arrange(Client);
        Cases["upstream"].Arrange(Client);

        Assert.Matches(@"(\ntargets +warning .*){11}", (await RunCliAsync("doctor")).Out);
        Assert.Matches(
            "\ntargets +warning +j10: .*; j19: .* and 2 more",
            (await RunCliAsync("doctor --compat 0.3")).Out
        );
        var status = JsonElement.Parse((await RunCliAsync("status --compat 0.3 -o json")).Out);
        var rows = status
            .GetProperty("problems")
            .EnumerateArray()
            .ToDictionary(row => $"{row.GetProperty("check")}", row => $"{row.GetProperty("finding")}");
        Assert.Equal("18 blocked or unreported", rows["jobs"]);
        Assert.Empty(rows.Keys.Intersect(["targets", "parents"]));
    }

    [Fact]
    public async Task The_job_list_warns_when_it_is_outdated()
    {
        WithJobs(CreateJob("j"))(Client);
        var endpoint = Host.Http.BaseAddress!.ToString();
        Assert.Empty((await CliRun.RunAsync(["job", "list"], endpointVariable: endpoint)).Error);

        Client.Projection.StaleSince = Now;
        var list = await CliRun.RunAsync(["job", "list"], endpointVariable: endpoint);

        Assert.Equal(0, list.ExitCode);
        Assert.StartsWith("This list is outdated", list.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_cluster_warning_shows_only_on_the_unfiltered_badge_and_a_stall_on_every_badge()
    {
        WithJobs(CreateJob("j"))(Client);
        Assert.Equal(("degraded", "no jobs"), (await BadgeAsync(""), await BadgeAsync("?label=team=a")));

        ArrangeStall(Client);
        Assert.Equal(("stalled", "stalled"), (await BadgeAsync(""), await BadgeAsync("?label=team=a")));

        async Task<string> BadgeAsync(string query) =>
            (await Host.GetAsync("/api/badge" + query)).Text.Split("</title>")[0].Split(": ")[^1];
    }

    private static NodeView CreateNode(string name) =>
        new(name, "", ["executor", "scheduler"], Target.AnyOneNode.Tags, NodeStatus.Up, 0, 0, 0, TimeSpan.Zero)
        {
            Version = Release.Version,
        };

    private static JobDefinition CreateJob(string name, string schedule = "@daily") =>
        new()
        {
            Name = JobId.Parse(name),
            Schedule = ScheduleParser.Parse(schedule, null, JobId.Parse(name)),
            Work = new NoopWork(),
        };

    private static JobDefinition CreateDependentJob(string name, AfterJoin join, params string[] parents) =>
        CreateJob(name) with
        {
            Schedule = new AfterSchedule([.. parents.Select(parent => JobId.Parse(parent))], default, join),
        };

    private static JobView CreateView(JobDefinition job) => new(job, 1, Now, Now, null, Now, [], [], []);

    private static Action<FakeClient> WithJobs(params JobDefinition[] jobs) =>
        client => Array.ForEach(jobs, job => client.SetJob(CreateView(job)));

    private static Action<FakeClient> WithSecondNode(Func<NodeView, NodeView> change) =>
        client => client.Nodes = [CreateNode("a"), change(CreateNode("b"))];

    private static Action<FakeClient> PausedBy(string by) =>
        client => client.Pauses.Add(new PauseRule(null, "unfinished", by, Now, null));

    private static Action<FakeClient> WithDownedNode(string why, int hoursAgo) =>
        client =>
            client.MembershipTable = new MemberList(
                "id",
                "dcron",
                1,
                [],
                [
                    new ListChange(
                        "1",
                        ListChangeKind.TakenOut,
                        "a",
                        why,
                        Now.AddHours(-hoursAgo),
                        [new(new Incarnation(3), "c", "")]
                    ),
                ]
            );

    private static void ArrangeStall(FakeClient client) =>
        client.Stalls = [new Stall("a", StallCauses.SlotsFull, Now, "2 of 2 in use", [JobId.Parse("x")])];

    private static void ArrangeQuorumLoss(FakeClient client)
    {
        client.Fault = new SchedulerUnavailableException("No scheduler answered.");
        client.Store = StoreReport.ForLostQuorum(new SavedMembership(["a", "b", "c"], 3, null)).CombineWith(null);
    }

    private static void ArrangeAwaitedAttempt(FakeClient client)
    {
        var id = ExecutionId.Scheduled(JobId.Parse("j"), Now);
        var attempt = new AttemptView(new AttemptId(id, "c", 1), AttemptState.Running, Now, Now, null)
        {
            NodeRestartDeadline = Now.AddMinutes(1),
        };
        client.SetJob(
            CreateView(CreateJob("j")) with
            {
                OpenExecutions = [new ExecutionView(id, Trigger.Schedule, 1, [attempt])],
            }
        );
    }

    private Task<CliRun> RunCliAsync(string command) =>
        CliRun.RunAsync(command.Split(' '), endpointVariable: Host.Http.BaseAddress!.ToString());
}
