using System.Text.Json;
using Dcron.Core.Primitives;

namespace Dcron.Api.Tests;

/// <summary>JSON literals in this spec use single quotes, which are converted before sending.</summary>
public sealed class ChangesApiSpec : ApiSpec
{
    private const string OtherJobBody = "{'schedule': '@daily', 'work': {'kind': 'noop'}}";
    private const string EditRequest = "{'action': 'edit', 'q': 'backup', 'set': {'minute': 5}}";
    private const string DeleteRequest = "{'action': 'delete', 'all': true}";

    [Theory]
    [InlineData(EditRequest, "moved", "PUT jobs/j", OtherJobBody)]
    [InlineData(EditRequest, "moved", "DELETE jobs/j", null)]
    [InlineData(DeleteRequest, "dropped", "PUT jobs/j", OtherJobBody)]
    [InlineData("{'action': 'pause', 'jobs': ['j']}", "dropped", "POST jobs/j/pause", "{'by': 'another'}")]
    [InlineData("{'action': 'drain', 'node': 'a'}", "loses-node", "POST nodes/a/drain", "{'reason': 'theirs'}")]
    [InlineData(
        "{'action': 'calendar', 'calendar': {'name': 'c', 'dates': ['2026-11-25']}}",
        "dropped",
        "PUT calendars/c",
        "{'dates': ['2031-01-01']}"
    )]
    public async Task Previews_applies_and_undoes_a_change_but_keeps_later_edits(
        string change,
        string kind,
        string theirs,
        string? body
    )
    {
        await SendExpectingSuccessAsync("PUT calendars/c", "{'dates': ['2030-01-01']}");
        await SendExpectingSuccessAsync("PUT jobs/j", Backup.Insert(1, "'calendars': ['c'], "));
        var before = SnapshotState();

        Assert.Equal(
            kind,
            (await SendExpectingSuccessAsync("POST changes?dryRun=true", change))
                .GetProperty("impacts")[0]
                .GetProperty("kind")
                .GetString()
        );
        Assert.Equal(before, SnapshotState());
        var made = await SendExpectingSuccessAsync("POST changes", change);
        Assert.Equal("done", made.GetProperty("state").GetString());
        Assert.NotEqual(before, SnapshotState());
        Assert.Equal("undone", await PostAndGetStateAsync("changes/latest/undo"));
        Assert.Equal("undone", await PostAndGetStateAsync($"changes/{made.GetProperty("id")}/undo"));
        Assert.Equal(before, SnapshotState());

        var id = (await SendExpectingSuccessAsync("POST changes", change)).GetProperty("id");
        await SendExpectingSuccessAsync(theirs, body);
        var changed = SnapshotState();
        Assert.Equal("not undone", await PostAndGetStateAsync($"changes/{id}/undo"));
        Assert.Equal(changed, SnapshotState());
    }

    [Fact]
    public async Task An_undo_keeps_an_edit_made_between_its_read_and_its_write()
    {
        await Host.PutJobAsync("j", Backup);
        await SendExpectingSuccessAsync("POST changes", EditRequest);
        Client.BeforeCommand = _ => Client.SetJob(Client.Projection.Current.Jobs[0] with { Revision = 9 });

        Assert.Equal("not undone", await PostAndGetStateAsync("changes/latest/undo"));
    }

    [Fact]
    public async Task Undoes_a_deletion_despite_a_lost_reply_and_a_missing_trash_entry()
    {
        await Host.PutJobAsync("j", Backup);
        await SendExpectingSuccessAsync("POST jobs/j/pause", "{'reason': 'dangerous'}");
        var before = SnapshotState();
        Client.LosesNextReply = true;

        Assert.Equal("not done", await PostAndGetStateAsync("changes", DeleteRequest));
        Assert.True(Client.Deleted.Remove(JobId.Parse("j")));
        Assert.Equal("undone", await PostAndGetStateAsync("changes/latest/undo"));
        Assert.Equal(before, SnapshotState());
    }

    [Fact]
    public async Task Changes_nothing_if_the_matching_jobs_differ_from_the_dry_run()
    {
        await Host.PutJobAsync("j", Backup);
        var seen = (await SendExpectingSuccessAsync("POST changes?dryRun=true", DeleteRequest))
            .GetProperty("fingerprint")
            .GetString();
        await Host.PutJobAsync("k", Backup);

        (await SendRequestAsync("POST changes", DeleteRequest.Insert(1, $"'fingerprint': '{seen}', "))).AssertProblem(
            409,
            "refused"
        );
        Assert.Equal(
            "Undo: Create k",
            (await SendExpectingSuccessAsync("POST changes/latest/undo?dryRun=true", null))
                .GetProperty("title")
                .GetString()
        );
        Assert.Empty(Client.Deleted);
    }

    [Fact]
    public async Task Never_treats_an_invalid_selector_as_all_jobs()
    {
        foreach (
            var (field, members) in new[]
            {
                ("jobs", "'all': false"),
                ("q", "'q': ' '"),
                ("label", "'label': 'team'"),
                ("set", "'all': true, 'set': {}"),
            }
        )
            (await SendRequestAsync("POST changes", $"{{'action': 'delete', {members}}}")).AssertField(field);
    }

    [Fact]
    public async Task The_CLI_previews_confirms_and_applies_changes_and_reports_a_partial_undo()
    {
        foreach (var name in new[] { "j", "k" })
            await Host.PutJobAsync(name, Backup);
        const string edit = "edit --search backup --set-minute 5 --set-label team=x --set-owner ops@example.org";

        Assert.Contains("2 runs of 2 jobs move to another time (j, k)", (await RunCliAsync(edit + " --dry-run")).Out);
        Assert.Contains("after  |▄▄ ", (await RunCliAsync("spread --all --hour 2026-11-25T03:00:00Z --dry-run")).Out);
        Assert.Contains("2 jobs lose their only eligible node", (await RunCliAsync("drain a --dry-run")).Out);
        Assert.Contains("1 run of 1 job is skipped", (await RunCliAsync("pause j --dry-run")).Out);
        foreach (var wrong in new[] { edit, "delete --yes", "edit j --yes", "undo .." })
            Assert.Equal(2, (await RunCliAsync(wrong)).ExitCode);
        Assert.Equal("done: Edit minute, labels, owner of 2 jobs\n", (await RunCliAsync(edit + " --yes")).Out);
        var id = (await RunCliAsync("list -o name")).Out.Split('\n')[0];
        await SendExpectingSuccessAsync("PUT jobs/k", OtherJobBody);
        var undo = await RunCliAsync($"undo {id} --yes");

        Assert.Equal(1, undo.ExitCode);
        Assert.Contains("k: a later edit of schedule is kept", undo.Error);
        Assert.Contains("partly undone", (await RunCliAsync("list")).Out);
        Assert.Equal(
            ["0 3 * * *", "@daily"],
            Client.Projection.Current.Jobs.Select(job => job.Definition.Schedule.Text)
        );
    }

    private Task<CliRun> RunCliAsync(string line) =>
        CliRun.RunAsync(["change", .. line.Split(' ')], endpointVariable: Host.Http.BaseAddress!.ToString());

    private List<object?> SnapshotState() =>
        [
            .. Client.Projection.Current.Jobs.Select(job => (job.Definition, job.Pause)),
            .. Client.Calendars.Values,
            Client.Nodes[0].Drain,
        ];

    private async Task<string?> PostAndGetStateAsync(string path, string? body = null) =>
        (await SendExpectingSuccessAsync("POST " + path, body)).GetProperty("state").GetString();

    private async Task<JsonElement> SendExpectingSuccessAsync(string request, string? body)
    {
        var answer = await SendRequestAsync(request, body);
        Assert.True(answer.Status < 300, answer.Text);
        return answer.Json;
    }

    private Task<BufferedResponse> SendRequestAsync(string request, string? body) =>
        Host.SendAsync(
            HttpMethod.Parse(request.Split(' ')[0]),
            "/api/" + request.Split(' ')[1],
            body?.Replace('\'', '"')
        );
}
