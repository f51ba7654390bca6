using Dcron.Api.Tests.Dkron;
using Dcron.Application.Access;
using Dcron.Core.Definitions;
using Dcron.Core.Documents;
using Dcron.Core.Identity;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;
using Dcron.Core.Schedules;

namespace Dcron.Api.Tests;

/// <summary>The fake scheduler accepts everything, so each refusal here comes from the API or the CLI.</summary>
public sealed class WatchedJobsApiSpec : DkronSpec
{
    private const string Source = "/etc/cron.d/php:3 on a";

    [Theory]
    [InlineData("export")]
    [InlineData("export --full")]
    [InlineData("crontab export")]
    public async Task Exports_omit_watched_jobs_with_a_warning(string command)
    {
        StoreWatchedJob();
        StoreNativeJob("ordinary");

        var run = await RunCliAsync(command);

        Assert.Contains("ordinary", run.Out);
        Assert.DoesNotContain("php", run.Out);
        Assert.Contains("of watched crontabs", run.Error);
    }

    [Theory]
    [InlineData("job list", 0)]
    [InlineData("job list --search cron.d", 0)]
    [InlineData("job edit php", 1)]
    [InlineData("run php --dry-run --env A=1", 1)]
    [InlineData("job backfill php --from 2026-11-20T00:00:00Z --to 2026-11-21T00:00:00Z --dry-run", 1)]
    public async Task Commands_show_the_file_line_and_node_of_a_watched_job(string command, int exitCode)
    {
        StoreWatchedJob();

        var run = await RunCliAsync(command);

        Assert.Contains(Source, run.Out + run.Error);
        Assert.Equal(exitCode, run.ExitCode);
    }

    [Fact]
    public async Task A_prune_keeps_watched_jobs_of_the_same_owner()
    {
        StoreWatchedJob();

        await Host.SendAsync(
            HttpMethod.Post,
            "/api/jobs:apply?owner=web&prune=true",
            """[{"name":"new","schedule":"@daily","work":{"kind":"noop"}}]"""
        );

        Assert.IsType<JobCommand.Put>(Assert.Single(Client.Commands));
    }

    [Fact]
    public async Task A_dry_run_rejects_editing_or_copying_a_watched_job()
    {
        var document = JobDocument.ToJson(StoreWatchedJob().Definition);
        var copy = document.Replace("\"php\"", "\"copy\"", StringComparison.Ordinal);

        var answer = await Host.SendAsync(HttpMethod.Post, "/api/jobs:apply?dryRun=true", $"[{document},{copy}]");

        Assert.Equal(2, answer.Json.GetProperty("summary").GetProperty("refused").GetInt32());
        Assert.All(answer.Json.GetProperty("items").EnumerateArray(), item =>
            Assert.Contains(Source, item.GetProperty("problems")[0].GetString())
        );
    }

    [Fact]
    public async Task A_job_can_depend_on_a_watched_line_only_if_it_is_marked_once()
    {
        const string Dependent = """{"after":{"jobs":["php"]},"work":{"kind":"noop"}}""";
        StoreWatchedJob();
        Assert.Contains(
            $"is a per-node crontab line ({Source}); dependent jobs require '# dcron: once'",
            (await Host.PutJobAsync("next", Dependent)).AssertProblem(409, "refused")
        );
        Assert.Contains(
            $"is a plain crontab line ({Source})",
            (await PostAsync("/v1/jobs", """{"name":"next","schedule":"@manually","parent_job":"php"}""")).Text
        );

        StoreWatchedJob(once: true);
        Assert.Equal(201, (await Host.PutJobAsync("next", Dependent)).Status);
    }

    [Fact]
    public async Task Dkron_clients_can_toggle_a_watched_job_but_not_save_or_copy_it()
    {
        StoreWatchedJob();
        var copy = (await GetAsync("/v1/jobs/php")).Text.Replace("\"php\"", "\"copy\"", StringComparison.Ordinal);

        Assert.Contains($"defined by {Source}", (await PostAsync("/v1/jobs", copy)).Text);
        Assert.Contains(
            $"defined by {Source}",
            (await PostAsync("/v1/jobs", """{"name":"php","schedule":"@daily","disabled":true}""")).Text
        );
        await PostAsync("/v1/jobs/php/toggle");
        await PostAsync("/v1/jobs/php/toggle");

        Assert.Equal(
            [typeof(JobCommand.Pause), typeof(JobCommand.Resume)],
            Client.Commands.Select(command => command.GetType())
        );
    }

    [Fact]
    public async Task A_Dkron_restore_rejects_watched_jobs_and_creates_ordinary_ones()
    {
        StoreWatchedJob();
        StoreNativeJob("ordinary");
        using var form = new MultipartFormDataContent
        {
            { new StringContent((await GetAsync("/v1/jobs")).Text), "file", "backup.json" },
        };
        Client.Clear();

        Assert.Contains("fail create php", (await Host.SendAsync(HttpMethod.Post, "/v1/restore", form)).Text);
        Assert.Equal("ordinary", Assert.Single(Client.Commands).Job.Value);
    }

    [Fact]
    public async Task Doctor_status_and_the_badge_show_a_node_that_is_up_but_does_not_report()
    {
        var job = StoreWatchedJob();
        Assert.DoesNotContain("not reported", (await RunCliAsync("doctor")).Out);
        Assert.DoesNotContain("not reported", (await RunCliAsync("status")).Out);

        Client.SetJob(
            job with
            {
                ScheduleCursor = job.ScheduleCursor.AddDays(-1),
                UpdatedAt = job.ScheduleCursor.AddDays(-1),
            }
        );

        Assert.Matches("reports +warning +php.*: not reported yet by node a", (await RunCliAsync("doctor")).Out);
        Assert.Contains("reports: php", (await RunCliAsync("status")).Out);
        Assert.Contains("crontab: not reported yet by node a", (await RunCliAsync("job show php")).Out);
        Assert.Contains("1 of 1 unreported", (await GetAsync("/api/badge")).Text);
    }

    [Fact]
    public async Task Every_view_shows_a_job_problem_until_it_is_resolved()
    {
        const string Cause = "/etc/cron.d/php: insecure mode";
        var job = StoreWatchedJob();
        Client.Nodes = [Client.Nodes[0]];
        Client.Stalls = [];
        foreach (var problem in new[] { new JobProblem(MissReason.LineInactive, Cause), null })
        {
            Client.SetJob(job with { Problem = problem });
            var doctor = await RunCliAsync("doctor");
            var status = await RunCliAsync("status");
            string[] views =
            [
                doctor.Out,
                status.Out,
                (await RunCliAsync("job list --blocked")).Out,
                (await RunCliAsync("job why php")).Out,
            ];

            Assert.All(views, view =>
                Assert.Equal(problem is not null, view.Contains(Cause, StringComparison.Ordinal))
            );
            Assert.Equal(problem is null ? (0, 0) : (1, 1), (doctor.ExitCode, status.ExitCode));
            Assert.Equal(problem is null, doctor.Out.Contains("Due work is starting", StringComparison.Ordinal));
            Assert.Contains(
                problem is null ? "Due work is starting" : "Jobs are not running: line-inactive",
                (await GetAsync("/health/ready")).Text
            );
            Assert.Equal(
                problem is not null,
                (await GetAsync("/api/badge")).Text.Contains("1 of 1 failing", StringComparison.Ordinal)
            );
        }
    }

    [Fact]
    public async Task The_reset_clock_command_resets_only_jobs_that_were_stopped_by_a_clock_set_back()
    {
        StoreNativeJob("fine");
        Client.SetJob(
            StoreWatchedJob() with
            {
                Problem = new JobProblem(MissReason.ClockSetBack, "the clock was set back"),
            }
        );
        Client.Reply = new JobReply.Accepted(JobChange.Updated, 1, []);

        Assert.Contains("run 'dcron cluster reset-clock'", (await RunCliAsync("doctor")).Out);
        Assert.Equal("reset php\n", (await RunCliAsync("cluster reset-clock")).Out);
        Assert.IsType<JobCommand.ResetClock>(Assert.Single(Client.Commands));
    }

    [Fact]
    public async Task The_blocked_filter_lists_enabled_jobs_that_cannot_run_or_whose_node_does_not_report()
    {
        var line = StoreWatchedJob();
        Client.SetJob(
            line with
            {
                Definition = line.Definition with { Crontab = line.Definition.Crontab! with { Nodes = ["gone"] } },
            }
        );
        StoreNativeJob("fine");
        StoreNativeJob("orphan", job =>
            job with
            {
                Schedule = new AfterSchedule([JobId.Parse("missing")], AfterOn.Success, AfterJoin.All),
            }
        );
        var homeless = StoreNativeJob("homeless", job =>
            job with
            {
                Target = job.Target with { Tags = job.Target.Tags.Add("gpu", "none") },
            }
        );
        Client.SetJob(
            homeless with
            {
                Definition = homeless.Definition with { Name = JobId.Parse("paused") },
                Pause = new Pause(line.ScheduleCursor, ""),
            }
        );

        Assert.Equal("homeless\norphan\nphp\n", (await RunCliAsync("job list --blocked -o name")).Out);
    }

    [Fact]
    public async Task Crontab_problems_appear_in_doctor_but_are_hidden_from_label_scoped_callers()
    {
        Client.Nodes =
        [
            .. Client.Nodes.Select(node =>
                node with
                {
                    Problems = node.Problems.Add("crontabs", $"/etc/cron.d/{node.Name}:7: bad minute"),
                }
            ),
        ];
        using var access = new CallerContext(
            new AccessSettings(IsAuthenticationRequired: true),
            Client.Tokens.Copy,
            Client.Tokens.Clock
        );
        access.SetCaller(
            new Caller(CallerKind.Person, "ada", Role.Editor, [new JobLabel("team", "web")]),
            "127.0.0.1",
            "ui"
        );
        var limited = new GuardedClient(Client, Client.Projection, Client.Projection, access);
        var cancel = TestContext.Current.CancellationToken;

        Assert.Matches(
            "(?s)crontabs +warning +on a: /etc/cron.d/a:7: bad minute.*on b: /etc/cron.d/b:7",
            (await RunCliAsync("doctor")).Out
        );
        Assert.Contains("/etc/cron.d/a:7", (await RunCliAsync("node show a")).Out);
        Assert.Empty((await limited.ListNodesAsync(cancel))[0].Problems);
        Assert.Empty((await limited.GetClusterStatusAsync(cancel)).Members[0].Problems);
    }

    private Task<CliRun> RunCliAsync(string command) =>
        CliRun.RunAsync(command.Split(' '), endpointVariable: Host.Http.BaseAddress!.ToString());

    private JobView StoreWatchedJob(bool once = false) =>
        StoreNativeJob("php", job => job with { Labels = job.Labels.Add("owner", "web"), Crontab = new CrontabSource
                {
                    File = "/etc/cron.d/php",
                    Line = 3,
                    Key = "k",
                    Digest = "d",
                    Nodes = ["a"],
                    IsLocal = !once,
                } });
}
