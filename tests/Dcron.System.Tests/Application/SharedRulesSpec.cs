using System.Text.RegularExpressions;
using Dcron.Application.Jobs;
using Dcron.Application.Migration;
using Dcron.Application.Nodes;
using Dcron.Core.Calendars;
using Dcron.Core.Changes;
using Dcron.Core.Definitions;
using Dcron.Core.Identity;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;
using Dcron.SystemTests.Access;
using static Dcron.SystemTests.Application.Interfaces;

namespace Dcron.SystemTests.Application;

/// <summary>Tests each rule through the API, Dkron API, pbm and UI, including dry runs. A row omits an interface only
/// if it has no such request.</summary>
[Collection(AuthenticatedCollection.Name)]
public sealed class SharedRulesSpec(AuthenticatedCluster cluster)
{
    // Callers other than administrators are limited to their own team.
    private const string OwnTeam = "blue",
        OtherTeam = "red";
    private const string NotFound = "^404|Job '[^']+' does not exist|it has been deleted";

    private static readonly string LongReason = new('x', OperatorNote.MaxReasonLength + 1);
    private static readonly InterfaceCall[] RunCalls =
    [
        Native("POST /api/jobs/JOB/run"),
        Dkron("POST /v1/jobs/JOB/run"),
        Pbm("dcron run JOB"),
        InPage<JobService>((jobs, job) => GetRejectionsAsync(jobs.RunAll([job.Definition.Name], ""))),
    ];

    // Where a pattern has two wordings, the second is for /v1, which keeps its released messages.
    private static readonly Dictionary<string, Rule> Rules = new()
    {
        ["a viewer runs no job"] = new(Role.Viewer, OwnTeam, "may not run", RunCalls),
        ["running another team's job is denied"] = new(Role.Operator, OtherTeam, NotFound, RunCalls)
        {
            DeniedAs = "job.run",
        },
        ["pausing another team's job is denied"] = new(
            Role.Operator,
            OtherTeam,
            NotFound,
            [Dkron("POST /v1/jobs/JOB/toggle"), .. PauseCalls("")]
        )
        {
            DeniedAs = "job.pause",
        },
        ["deleting another team's job is denied"] = new(
            Role.Editor,
            OtherTeam,
            NotFound,
            [Native("DELETE /api/jobs/JOB"), Dkron("DELETE /v1/jobs/JOB"), PageChange(job => Proposal.Delete([job]))]
        )
        {
            DeniedAs = "job.delete",
        },
        ["a pause's reason is short"] = new(Role.Operator, OwnTeam, "one line of at most 500", PauseCalls(LongReason)),
        ["a pause's reason has no control character"] = new(
            Role.Operator,
            OwnTeam,
            "one line of at most 500|control character",
            PauseCalls("a\u001b[2J")
        ),
        ["a drain's reason is short"] = new(
            Role.Administrator,
            OwnTeam,
            "one line of at most 500",
            DrainCalls("a", LongReason)
        ),
        ["only an executor is drained"] = new(
            Role.Administrator,
            OwnTeam,
            "does not have the executor role",
            DrainCalls("b", "")
        ),
        ["only a member is drained"] = new(
            Role.Administrator,
            OwnTeam,
            "Node 'z' is not in the cluster|the node is not currently in the cluster",
            DrainCalls("z", "")
        ),
        ["the last scheduler stays"] = new(
            Role.Administrator,
            OwnTeam,
            "only scheduler node that is up|No standby scheduler node is up",
            [
                Native("POST /api/cluster/leave", "{'node': 'a'}"),
                Native("POST /api/cluster/handover"),
                Pbm("cluster leave a"),
                InPage<NodeService>(
                    async (nodes, _) =>
                        (await nodes.HandOverAsync(new("", ""), force: false, CancellationToken.None)).SchedulerNode
                ),
            ]
        ),
        ["another team's name is taken"] = new(
            Role.Editor,
            OtherTeam,
            "is (used|taken) by a job",
            [
                .. PutCalls(OwnTeam),
                InPage<JobService>((jobs, job) => GetRejectionsAsync(jobs.ImportAll([new(1, job.Definition)]))),
            ]
        ),
        ["a job stays within its editor's labels"] = new(
            Role.Editor,
            OwnTeam,
            "would not have those labels|would be none of these",
            [
                .. PutCalls(OtherTeam),
                .. EditCalls(job => job with { Labels = job.Labels.SetItem("team", OtherTeam) }),
                .. ChangeCalls($"'action': 'edit', 'jobs': ['JOB'], 'set': {{'labels': {{'team': '{OtherTeam}'}}}}"),
            ]
        ),
        ["a job names only calendars that exist"] = new(
            Role.Editor,
            OwnTeam,
            "uses the calendar",
            [
                .. ApplyCalls(OwnTeam, "'schedule': '@daily', 'calendars': ['absent']"),
                .. EditCalls(job => job with { Calendars = [CalendarId.Parse("absent")] }),
            ]
        ),
        ["dependencies form no cycle"] = new(
            Role.Editor,
            OwnTeam,
            "would run after itself",
            [
                .. ApplyCalls(OwnTeam, "'after': {'jobs': ['JOB-child']}"),
                .. DkronPutCalls(OwnTeam, "'parent_job': 'JOB-child'"),
            ]
        ),
        ["a cycle through another team's job is refused"] = new(
            Role.Editor,
            OwnTeam,
            @"itself: [\w-]+ \S+ [\w-]+-hidden \S+ [\w-]+-last \S+ [\w-]+; (remove|take) one of these",
            [
                .. ApplyCalls(OwnTeam, "'after': {'jobs': ['JOB-last']}"),
                .. DkronPutCalls(OwnTeam, "'parent_job': 'JOB-last'"),
            ]
        )
        {
            Setup =
            [
                ("PUT /api/jobs/JOB-hidden", DependentJobJson("JOB", OtherTeam)),
                ("PUT /api/jobs/JOB-last", DependentJobJson("JOB-hidden", OwnTeam)),
            ],
        },
        ["a calendar in use stays"] = new(
            Role.Administrator,
            OwnTeam,
            "is used by 1 job: rule-",
            [
                PageForecast(job => Proposal.DeleteCalendar(job.Definition.Calendars.Single())),
                PageChange(job => Proposal.DeleteCalendar(job.Definition.Calendars.Single())),
                Native("DELETE /api/calendars/JOB"),
            ]
        )
        {
            Setup =
            [
                ("PUT /api/calendars/JOB", "{'dates': ['05-01']}"),
                ("PUT /api/jobs/JOB", "{'schedule': '0 0 29 2 *', 'calendars': ['JOB'], 'work': {'kind': 'noop'}}"),
            ],
        },
        ["a job has one backfill at a time"] = new(
            Role.Operator,
            OwnTeam,
            "^409 .*is in progress",
            [
                Native("POST /api/jobs/JOB/backfill", $"{{{YearRangeJson(2020)}, 'dryRun': true}}"),
                Native("POST /api/jobs/JOB/backfill", $"{{{YearRangeJson(2020)}}}"),
            ]
        )
        {
            Setup = [("POST /api/jobs/JOB/pause", null), ("POST /api/jobs/JOB/backfill", $"{{{YearRangeJson(2024)}}}")],
        },
    };

    public static TheoryData<string> Names => [.. Rules.Keys];

    [Theory]
    [MemberData(nameof(Names))]
    public async Task Every_interface_enforces_the_same_rules(string name)
    {
        var rule = Rules[name];
        var job = JobId.Parse($"rule-{StableHash.Compute(name):x}");
        await cluster.SendAsAdminAsync(
            $"PUT /api/jobs/{job}",
            AuthenticatedCluster.CreateJobJson(job.Value, rule.Team)
        );
        await cluster.SendAsAdminAsync($"PUT /api/jobs/{job}-child", DependentJobJson(job.Value, rule.Team));
        foreach (var (request, body) in rule.Setup)
            await cluster.SendAsAdminAsync(
                request.Replace("JOB", job.Value),
                body?.Replace("JOB", job.Value).Replace('\'', '"')
            );
        var token = await cluster.CreateTokenAsync(
            job.Value,
            rule.Role,
            rule.Role == Role.Administrator ? null : OwnTeam
        );
        var before = await GetJobStateAsync(job);

        foreach (var (i, call) in rule.Calls.Index())
        {
            var answer = await call.SendAsync(cluster, token, job);
            Assert.True(
                Regex.IsMatch(answer, rule.Refusal, RegexOptions.None, Patience),
                $"Call {i} ({call.Interface}): {answer}"
            );
        }

        Assert.Equal(before, await GetJobStateAsync(job));
        if (rule.DeniedAs is not { } action)
            return;
        foreach (var call in rule.Calls)
            await UntilAuditedAsync($"job/{job}", $"{call.Interface} {action} Denied");
        Assert.DoesNotContain(await GetAuditEntriesAsync($"job/{job}"), entry =>
            entry.Contains(" Failed", StringComparison.Ordinal)
        );
    }

    [Fact]
    public async Task Every_interface_accepts_a_tab_in_a_reason()
    {
        var job = JobId.Parse("rule-tab");
        var token = await cluster.CreateTokenAsync("rule-tab", Role.Operator, OwnTeam);
        await cluster.SendAsAdminAsync($"PUT /api/jobs/{job}", AuthenticatedCluster.CreateJobJson(job.Value, OwnTeam));
        var pauses = 0;

        foreach (var call in PauseCalls("disk\tfull"))
        {
            Assert.DoesNotContain("one line", await call.SendAsync(cluster, token, job));
            if ((await cluster.SendAsAdminAsync($"GET /api/jobs/{job}")).GetRawText().Contains(@"disk\tfull"))
                pauses++;
            await cluster.SendAsAdminAsync($"POST /api/jobs/{job}/resume");
        }

        // The other two of the six calls are dry runs.
        Assert.Equal(4, pauses);
    }

    [Fact]
    public async Task The_audit_log_records_the_label_of_a_pause()
    {
        var id = PauseRule.GetId(new JobLabel("team", "green"));
        var token = await cluster.CreateTokenAsync("rule-pauses", Role.Operator, OwnTeam);
        await cluster.SendAsAdminAsync("POST /api/pauses", """{"label": "team=green"}""");
        await cluster.SendAsync(token, $"DELETE /api/pauses/{id}");
        await cluster.SendAsAdminAsync($"DELETE /api/pauses/{id}");

        await UntilAuditedAsync($"pause/{id}", "api pause.set Done label team=green");
        await UntilAuditedAsync($"pause/{id}", "api pause.lift Done label team=green");
        await UntilAuditedAsync($"pause/{id}", "the pause of team=green may also affect other jobs");
    }

    [Fact]
    public async Task Another_teams_upstream_job_is_not_reported_missing_and_cannot_be_probed()
    {
        await cluster.SendAsAdminAsync(
            "PUT /api/jobs/rule-parent",
            AuthenticatedCluster.CreateJobJson("rule-parent", OtherTeam)
        );
        await cluster.SendAsAdminAsync("PUT /api/jobs/rule-joined", DependentJobJson("rule-parent", OwnTeam));
        var token = await cluster.CreateTokenAsync("rule-joined", Role.Viewer, OwnTeam);

        var list = await cluster.SendAsync(token, "GET /api/jobs?q=rule-joined");
        var one = await cluster.SendAsync(token, "GET /api/jobs/rule-joined");
        var probe = await cluster.SendAsync(
            token,
            "POST /api/preview",
            DependentJobJson("rule-parent", OwnTeam).Insert(1, "\"name\": \"rule-probe\", ")
        );

        Assert.All([list.Text, one.Text], text => Assert.Contains("rule-parent", text, StringComparison.Ordinal));
        Assert.DoesNotContain("does not exist yet", list.Text + one.Text, StringComparison.Ordinal);
        Assert.Contains("does not exist yet", probe.Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Dkron_import_requires_an_unrestricted_editor_and_hides_the_password()
    {
        await using var dkron = await FakeServer.StartAsync(_ => (401, "{}"));
        await cluster.SendAsAdminAsync(
            "PUT /api/jobs/rule-import",
            AuthenticatedCluster.CreateJobJson("rule-import", OwnTeam)
        );
        var address = dkron.Url.Replace("://", "://me:s%40fe@", StringComparison.Ordinal) + "/v1";
        var thing = $"dkron/{new Uri(dkron.Url).Authority}";
        var look = InPage<DkronImporter>(
            async (importer, _) => $"{(await importer.PreviewAsync(address, CancellationToken.None)).Count} jobs"
        );

        Assert.Contains(
            "cannot make this node fetch",
            await FetchAsEditorAsync("rule-import-own", OwnTeam),
            StringComparison.Ordinal
        );
        Assert.Empty(dkron.Requests);
        var refusal = await FetchAsEditorAsync("rule-import-all", team: null);

        Assert.Equal("GET /v1/jobs", Assert.Single(dkron.Requests).Request);
        Assert.Equal("Basic " + Convert.ToBase64String("me:s@fe"u8), dkron.Headers["Authorization"]);
        Assert.Equal($"Cannot read jobs from {dkron.Url}/v1/jobs: the server returned status 401.", refusal);
        await UntilAuditedAsync(thing, "ui dkron.read Denied");
        await UntilAuditedAsync(thing, $"ui dkron.read Failed {dkron.Url}/v1/jobs; {refusal}");

        async Task<string> FetchAsEditorAsync(string name, string? team) =>
            await look.SendAsync(
                cluster,
                await cluster.CreateTokenAsync(name, Role.Editor, team),
                JobId.Parse("rule-import")
            );
    }

    private static string DependentJobJson(string parent, string team) =>
        $"{{'labels': {{'team': '{team}'}}, 'after': {{'jobs': ['{parent}']}}, 'work': {{'kind': 'noop'}}}}".Replace(
            '\'',
            '"'
        );

    private static string EscapeJson(string text) =>
        text.Replace("\u001b", @"\u001b", StringComparison.Ordinal).Replace("\t", @"\t", StringComparison.Ordinal);

    private static string YearRangeJson(int year) =>
        $"'from': '{year}-01-01T00:00:00Z', 'to': '{year}-12-31T00:00:00Z'";

    private static InterfaceCall[] PauseCalls(string reason) =>
        [
            Native("POST /api/jobs/JOB/pause", $"{{'reason': '{EscapeJson(reason)}'}}"),
            Pbm($"dcron pause JOB -r '{reason}'"),
            PageChange(job => Proposal.Pause([job], reason, "", null)),
            PageForecast(job => Proposal.Pause([job], reason, "", null)),
            .. ChangeCalls($"'action': 'pause', 'jobs': ['JOB'], 'reason': '{EscapeJson(reason)}'"),
        ];

    private static InterfaceCall[] DrainCalls(string node, string reason) =>
        [
            Native($"POST /api/nodes/{node}/drain", $"{{'reason': '{reason}'}}"),
            Pbm($"dcron drain {node} -r '{reason}'"),
            PageChange(_ => Proposal.Drain(node, reason, "")),
            PageForecast(_ => Proposal.Drain(node, reason, "")),
            .. ChangeCalls($"'action': 'drain', 'node': '{node}', 'reason': '{reason}'"),
        ];

    private static InterfaceCall[] ChangeCalls(string members) =>
        [Native("POST /api/changes?dryRun=true", $"{{{members}}}"), Native("POST /api/changes", $"{{{members}}}")];

    private static InterfaceCall[] EditCalls(Func<JobDefinition, JobDefinition> edit) =>
        [
            PageForecast(job => Proposal.EditJob(job, edit(job.Definition))),
            PageChange(job => Proposal.EditJob(job, edit(job.Definition))),
        ];

    private static InterfaceCall[] PutCalls(string team) =>
        [.. ApplyCalls(team, "'schedule': '@daily'"), .. DkronPutCalls(team, "'schedule': '@daily'")];

    private static InterfaceCall[] ApplyCalls(string team, string members)
    {
        var job = $"{{'name': 'JOB', 'labels': {{'team': '{team}'}}, 'work': {{'kind': 'noop'}}, {members}}}";
        return
        [
            Native("POST /api/jobs:apply?dryRun=true", $"[{job}]"),
            Native("POST /api/jobs:apply", $"[{job}]"),
            Native("PUT /api/jobs/JOB", job),
        ];
    }

    private static InterfaceCall[] DkronPutCalls(string team, string members)
    {
        var job =
            $"{{'name': 'JOB', 'metadata': {{'team': '{team}'}}, 'executor': 'shell', 'executor_config': {{'command': 'true'}}, {members}}}";
        return [Dkron("POST /v1/jobs?dryrun", job), Dkron("POST /v1/jobs", job)];
    }

    private async Task<string> GetJobStateAsync(JobId job) =>
        (await cluster.SendAsAdminAsync($"GET /v1/jobs/{job}")).GetRawText()
        + (await cluster.SendAsAdminAsync($"GET /api/jobs/{job}/executions")).GetRawText();

    private async Task<List<string>> GetAuditEntriesAsync(string resource) =>
        [
            .. (await cluster.SendAsAdminAsync($"GET /api/audit?thing={Uri.EscapeDataString(resource)}"))
                .GetProperty("items")
                .EnumerateArray()
                .Select(one =>
                    $"{one.GetProperty("door")} {one.GetProperty("action")} {one.GetProperty("outcome")} {one.GetProperty("detail")}"
                ),
        ];

    // Denials are recorded asynchronously.
    private Task UntilAuditedAsync(string resource, string part) =>
        Until.TrueAsync($"the audit of {resource} has '{part}'", async () =>
            (await GetAuditEntriesAsync(resource)).Exists(entry => entry.Contains(part, StringComparison.Ordinal))
        );

    /// <param name="Team">The team that owns the target job.</param>
    /// <param name="Refusal">A pattern that every response must match.</param>
    private sealed record Rule(Role Role, string Team, string Refusal, InterfaceCall[] Calls)
    {
        /// <summary>The action that the audit log must record as denied for each interface. Null skips the
        /// check.</summary>
        public string? DeniedAs { get; init; }

        /// <summary>Requests that an administrator sends before the test.</summary>
        public (string Request, string? Body)[] Setup { get; init; } = [];
    }
}
