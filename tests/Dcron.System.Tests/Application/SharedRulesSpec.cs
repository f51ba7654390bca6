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

/// <summary>Tests each rule through the API, Dkron API, pbm and UI, including dry runs. A row omits an interface only if it has no such request.</summary>
[Collection(AskingCollection.Name)]
public sealed class SharedRulesSpec(AskingCluster cluster)
{
    // Callers other than administrators are limited to their own team.
    private const string Own = "blue", Other = "red";
    private const string NotFound = "^404|Job '[^']+' does not exist|it has been deleted";

    private static readonly string LongReason = new('x', OperatorNote.LongestReason + 1);
    private static readonly InterfaceCall[] Runs =
    [
        Native("POST /api/jobs/JOB/run"), Dkron("POST /v1/jobs/JOB/run"), Pbm("dcron run JOB"),
        InPage<JobService>((jobs, job) => RefusalsAsync(jobs.RunAll([job.Definition.Name], ""))),
    ];

    // Where a pattern has two wordings, the second is for /v1, which keeps its released messages.
    private static readonly Dictionary<string, Rule> Rules = new()
    {
        ["a viewer runs no job"] = new(Role.Viewer, Own, "may not run", Runs),
        ["running another team's job is denied"] = new(Role.Operator, Other, NotFound, Runs) { DeniedAs = "job.run" },
        ["pausing another team's job is denied"] = new(Role.Operator, Other, NotFound, [Dkron("POST /v1/jobs/JOB/toggle"), .. Pauses("")])
        {
            DeniedAs = "job.pause",
        },
        ["deleting another team's job is denied"] = new(Role.Editor, Other, NotFound,
            [Native("DELETE /api/jobs/JOB"), Dkron("DELETE /v1/jobs/JOB"), PageChange(job => Proposal.Delete([job]))])
        {
            DeniedAs = "job.delete",
        },
        ["a pause's reason is short"] = new(Role.Operator, Own, "one line of at most 500", Pauses(LongReason)),
        ["a pause's reason has no control character"] = new(Role.Operator, Own, "one line of at most 500|control character", Pauses("a\u001b[2J")),
        ["a drain's reason is short"] = new(Role.Administrator, Own, "one line of at most 500", Drains("a", LongReason)),
        ["only an executor is drained"] = new(Role.Administrator, Own, "does not have the executor role", Drains("b", "")),
        ["only a member is drained"] = new(Role.Administrator, Own, "Node 'z' is not in the cluster|the node is not currently in the cluster", Drains("z", "")),
        ["the last scheduler stays"] = new(Role.Administrator, Own, "only scheduler node that is up|No standby scheduler node is up",
        [
            Native("POST /api/cluster/leave", "{'node': 'a'}"), Native("POST /api/cluster/handover"), Pbm("cluster leave a"),
            InPage<NodeService>(async (nodes, _) => (await nodes.HandOverAsync(new("", ""), force: false, CancellationToken.None)).SchedulerNode),
        ]),
        ["another team's name is taken"] = new(Role.Editor, Other, "is (used|taken) by a job",
            [.. Puts(Own), InPage<JobService>((jobs, job) => RefusalsAsync(jobs.ImportAll([new(1, job.Definition)])))]),
        ["a job stays within its editor's labels"] = new(Role.Editor, Own, "would not have those labels|would be none of these",
        [
            .. Puts(Other), .. Edits(job => job with { Labels = job.Labels.SetItem("team", Other) }),
            .. Changes($"'action': 'edit', 'jobs': ['JOB'], 'set': {{'labels': {{'team': '{Other}'}}}}"),
        ]),
        ["a job names only calendars that exist"] = new(Role.Editor, Own, "uses the calendar",
            [.. Applies(Own, "'schedule': '@daily', 'calendars': ['absent']"), .. Edits(job => job with { Calendars = [CalendarId.Of("absent")] })]),
        ["dependencies form no cycle"] = new(Role.Editor, Own, "would run after itself",
        [
            .. Applies(Own, "'after': {'jobs': ['JOB-child']}"), .. DkronPuts(Own, "'parent_job': 'JOB-child'"),
        ]),
        ["a cycle through another team's job is refused"] = new(
            Role.Editor, Own, @"itself: [\w-]+ \S+ [\w-]+-hidden \S+ [\w-]+-last \S+ [\w-]+; (remove|take) one of these",
            [.. Applies(Own, "'after': {'jobs': ['JOB-last']}"), .. DkronPuts(Own, "'parent_job': 'JOB-last'")])
        {
            Setup = [("PUT /api/jobs/JOB-hidden", Child("JOB", Other)), ("PUT /api/jobs/JOB-last", Child("JOB-hidden", Own))],
        },
        ["a calendar in use stays"] = new(Role.Administrator, Own, "is used by 1 job: rule-",
        [
            PageForecast(job => Proposal.DeleteCalendar(job.Definition.Calendars.Single())),
            PageChange(job => Proposal.DeleteCalendar(job.Definition.Calendars.Single())), Native("DELETE /api/calendars/JOB"),
        ])
        {
            Setup =
            [
                ("PUT /api/calendars/JOB", "{'dates': ['05-01']}"),
                ("PUT /api/jobs/JOB", "{'schedule': '0 0 29 2 *', 'calendars': ['JOB'], 'work': {'kind': 'noop'}}"),
            ],
        },
        ["a job has one backfill at a time"] = new(Role.Operator, Own, "^409 .*is in progress",
            [Native("POST /api/jobs/JOB/backfill", $"{{{Year(2020)}, 'dryRun': true}}"), Native("POST /api/jobs/JOB/backfill", $"{{{Year(2020)}}}")])
        {
            Setup = [("POST /api/jobs/JOB/pause", null), ("POST /api/jobs/JOB/backfill", $"{{{Year(2024)}}}")],
        },
    };

    public static TheoryData<string> Names => [.. Rules.Keys];

    [Theory]
    [MemberData(nameof(Names))]
    public async Task Every_interface_enforces_the_same_rules(string name)
    {
        var (rule, job) = (Rules[name], JobId.Of($"rule-{StableHash.Of(name):x}"));
        await cluster.DoAsync($"PUT /api/jobs/{job}", AskingCluster.Document(job.Value, rule.Team));
        await cluster.DoAsync($"PUT /api/jobs/{job}-child", Child(job.Value, rule.Team));
        foreach (var (request, body) in rule.Setup)
            await cluster.DoAsync(request.Replace("JOB", job.Value), body?.Replace("JOB", job.Value).Replace('\'', '"'));
        var token = await cluster.TokenAsync(job.Value, rule.Role, rule.Role == Role.Administrator ? null : Own);
        var before = await StateAsync(job);

        foreach (var (i, call) in rule.Calls.Index())
        {
            var answer = await call.SendAsync(cluster, token, job);
            Assert.True(Regex.IsMatch(answer, rule.Refusal, RegexOptions.None, Patience), $"Call {i} ({call.Door}): {answer}");
        }

        Assert.Equal(before, await StateAsync(job));
        if (rule.DeniedAs is not { } action) return;
        foreach (var call in rule.Calls) await AuditedAsync($"job/{job}", $"{call.Door} {action} Denied");
        Assert.DoesNotContain(await AuditAsync($"job/{job}"), entry => entry.Contains(" Failed", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Every_interface_accepts_a_tab_in_a_reason()
    {
        var (job, token) = (JobId.Of("rule-tab"), await cluster.TokenAsync("rule-tab", Role.Operator, Own));
        await cluster.DoAsync($"PUT /api/jobs/{job}", AskingCluster.Document(job.Value, Own));
        var pauses = 0;

        foreach (var call in Pauses("disk\tfull"))
        {
            Assert.DoesNotContain("one line", await call.SendAsync(cluster, token, job));
            if ((await cluster.DoAsync($"GET /api/jobs/{job}")).GetRawText().Contains(@"disk\tfull")) pauses++;
            await cluster.DoAsync($"POST /api/jobs/{job}/resume");
        }

        // The other two of the six calls are dry runs.
        Assert.Equal(4, pauses);
    }

    [Fact]
    public async Task The_audit_log_records_the_label_of_a_pause()
    {
        var (id, token) = (PauseRule.IdOf(new JobLabel("team", "green")), await cluster.TokenAsync("rule-pauses", Role.Operator, Own));
        await cluster.DoAsync("POST /api/pauses", """{"label": "team=green"}""");
        await cluster.SendAsync(token, $"DELETE /api/pauses/{id}");
        await cluster.DoAsync($"DELETE /api/pauses/{id}");

        await AuditedAsync($"pause/{id}", "api pause.set Done label team=green");
        await AuditedAsync($"pause/{id}", "api pause.lift Done label team=green");
        await AuditedAsync($"pause/{id}", "the pause of team=green may also affect other jobs");
    }

    [Fact]
    public async Task Another_teams_upstream_job_is_not_reported_missing_and_cannot_be_probed()
    {
        await cluster.DoAsync("PUT /api/jobs/rule-parent", AskingCluster.Document("rule-parent", Other));
        await cluster.DoAsync("PUT /api/jobs/rule-joined", Child("rule-parent", Own));
        var token = await cluster.TokenAsync("rule-joined", Role.Viewer, Own);

        var (list, one) = (await cluster.SendAsync(token, "GET /api/jobs?q=rule-joined"), await cluster.SendAsync(token, "GET /api/jobs/rule-joined"));
        var probe = await cluster.SendAsync(token, "POST /api/preview", Child("rule-parent", Own).Insert(1, "\"name\": \"rule-probe\", "));

        Assert.All([list.Text, one.Text], text => Assert.Contains("rule-parent", text, StringComparison.Ordinal));
        Assert.DoesNotContain("does not exist yet", list.Text + one.Text, StringComparison.Ordinal);
        Assert.Contains("does not exist yet", probe.Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Dkron_import_requires_an_unrestricted_editor_and_hides_the_password()
    {
        await using var dkron = await FakeServer.StartAsync(_ => (401, "{}"));
        await cluster.DoAsync("PUT /api/jobs/rule-import", AskingCluster.Document("rule-import", Own));
        var (address, thing) = (dkron.Url.Replace("://", "://me:s%40fe@", StringComparison.Ordinal) + "/v1", $"dkron/{new Uri(dkron.Url).Authority}");
        var look = InPage<DkronImporter>(async (importer, _) => $"{(await importer.LookAsync(address, CancellationToken.None)).Count} jobs");

        Assert.Contains("cannot make this node fetch", await AsAsync("rule-import-own", Own), StringComparison.Ordinal);
        Assert.Empty(dkron.Requests);
        var refusal = await AsAsync("rule-import-all", team: null);

        Assert.Equal("GET /v1/jobs", Assert.Single(dkron.Requests).Request);
        Assert.Equal("Basic " + Convert.ToBase64String("me:s@fe"u8), dkron.Headers["Authorization"]);
        Assert.Equal($"Cannot read jobs from {dkron.Url}/v1/jobs: the server returned status 401.", refusal);
        await AuditedAsync(thing, "ui dkron.read Denied");
        await AuditedAsync(thing, $"ui dkron.read Failed {dkron.Url}/v1/jobs; {refusal}");

        async Task<string> AsAsync(string name, string? team) =>
            await look.SendAsync(cluster, await cluster.TokenAsync(name, Role.Editor, team), JobId.Of("rule-import"));
    }

    private static string Child(string parent, string team) =>
        $"{{'labels': {{'team': '{team}'}}, 'after': {{'jobs': ['{parent}']}}, 'work': {{'kind': 'noop'}}}}".Replace('\'', '"');

    private static string Escaped(string text) => text.Replace("\u001b", @"\u001b", StringComparison.Ordinal).Replace("\t", @"\t", StringComparison.Ordinal);

    private static string Year(int year) => $"'from': '{year}-01-01T00:00:00Z', 'to': '{year}-12-31T00:00:00Z'";

    private static InterfaceCall[] Pauses(string reason) =>
    [
        Native("POST /api/jobs/JOB/pause", $"{{'reason': '{Escaped(reason)}'}}"), Pbm($"dcron pause JOB -r '{reason}'"),
        PageChange(job => Proposal.Pause([job], reason, "", null)), PageForecast(job => Proposal.Pause([job], reason, "", null)),
        .. Changes($"'action': 'pause', 'jobs': ['JOB'], 'reason': '{Escaped(reason)}'"),
    ];

    private static InterfaceCall[] Drains(string node, string reason) =>
    [
        Native($"POST /api/nodes/{node}/drain", $"{{'reason': '{reason}'}}"), Pbm($"dcron drain {node} -r '{reason}'"),
        PageChange(_ => Proposal.Drain(node, reason, "")), PageForecast(_ => Proposal.Drain(node, reason, "")),
        .. Changes($"'action': 'drain', 'node': '{node}', 'reason': '{reason}'"),
    ];

    private static InterfaceCall[] Changes(string members) =>
        [Native("POST /api/changes?dryRun=true", $"{{{members}}}"), Native("POST /api/changes", $"{{{members}}}")];

    private static InterfaceCall[] Edits(Func<JobDefinition, JobDefinition> edit) =>
        [PageForecast(job => Proposal.Edit(job, edit(job.Definition))), PageChange(job => Proposal.Edit(job, edit(job.Definition)))];

    private static InterfaceCall[] Puts(string team) => [.. Applies(team, "'schedule': '@daily'"), .. DkronPuts(team, "'schedule': '@daily'")];

    private static InterfaceCall[] Applies(string team, string members)
    {
        var job = $"{{'name': 'JOB', 'labels': {{'team': '{team}'}}, 'work': {{'kind': 'noop'}}, {members}}}";
        return [Native("POST /api/jobs:apply?dryRun=true", $"[{job}]"), Native("POST /api/jobs:apply", $"[{job}]"), Native("PUT /api/jobs/JOB", job)];
    }

    private static InterfaceCall[] DkronPuts(string team, string members)
    {
        var job = $"{{'name': 'JOB', 'metadata': {{'team': '{team}'}}, 'executor': 'shell', 'executor_config': {{'command': 'true'}}, {members}}}";
        return [Dkron("POST /v1/jobs?dryrun", job), Dkron("POST /v1/jobs", job)];
    }

    private async Task<string> StateAsync(JobId job) =>
        (await cluster.DoAsync($"GET /v1/jobs/{job}")).GetRawText() + (await cluster.DoAsync($"GET /api/jobs/{job}/executions")).GetRawText();

    private async Task<List<string>> AuditAsync(string thing) =>
    [
        .. (await cluster.DoAsync($"GET /api/audit?thing={Uri.EscapeDataString(thing)}")).GetProperty("items").EnumerateArray()
            .Select(one => $"{one.GetProperty("door")} {one.GetProperty("action")} {one.GetProperty("outcome")} {one.GetProperty("detail")}"),
    ];

    // Denials are recorded asynchronously.
    private Task AuditedAsync(string thing, string part) => Until.TrueAsync(
        $"the audit of {thing} has '{part}'",
        async () => (await AuditAsync(thing)).Exists(entry => entry.Contains(part, StringComparison.Ordinal)));

    /// <param name="Team">The team that owns the target job.</param>
    /// <param name="Refusal">A pattern that every response must match.</param>
    private sealed record Rule(Role Role, string Team, string Refusal, InterfaceCall[] Calls)
    {
        /// <summary>The action that the audit log must record as denied for each interface. Null skips the check.</summary>
        public string? DeniedAs { get; init; }

        /// <summary>Requests that an administrator sends before the test.</summary>
        public (string Request, string? Body)[] Setup { get; init; } = [];
    }
}
