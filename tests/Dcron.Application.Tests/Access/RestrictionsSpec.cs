using Dcron.Actors.Protocol;
using Dcron.Application.Access;
using Dcron.Application.Dkron;
using Dcron.Application.Errors;
using Dcron.Application.Migration;
using Dcron.Core.Definitions;
using Dcron.Core.Identity;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;
using Dcron.Core.Schedules;
using Dcron.Core.Work;
using Dcron.Storage.Etcd;

namespace Dcron.Application.Tests.Access;

/// <summary>Each action is allowed by default, and rejected when its restriction is configured.</summary>
public sealed class RestrictionsSpec
{
    private const string ProtectAdminPausesSetting = "protect-admin-pauses=on";

    private static readonly JobId Name = JobId.Parse("backup");
    private static readonly JobLabel Team = new("team", "a");
    private static readonly Caller Editor = new(CallerKind.Person, "ada", Role.Editor, [Team]);
    private static readonly Caller Administrator = new(CallerKind.Person, "root", Role.Administrator, []);
    private static readonly JobDefinition UnlabelledJob = new()
    {
        Name = Name,
        Schedule = ScheduleParser.Parse("@manually", null, Name),
        Work = new NoopWork(),
    };
    private static readonly JobDefinition Job = UnlabelledJob with
    {
        Labels = UnlabelledJob.Labels.Add(Team.Name, Team.Value),
    };

    private readonly FakeClient unguarded = new();

    public RestrictionsSpec() => StoreJob(Job);

    [Theory]
    [InlineData("limited.max-priority=10", 11, false, "")]
    [InlineData("limited.ignore-blackouts=off", 0, true, "")]
    [InlineData("limited.owner-email-domains=[\"example.org\"]", 0, false, "ada@example.org, eve@example.com")]
    [InlineData("limited.owner-email-domains=[\"example.org\"]", 0, false, "eve@notexample.org")]
    [InlineData("limited.owner-email-domains=[\"example.org\"]", 0, false, "eve%example.com@example.org")]
    public async Task A_label_scoped_editor_cannot_set_a_restricted_job_field(
        string setting,
        int priority,
        bool ignoreBlackouts,
        string email
    )
    {
        var wanted = Job with { Priority = priority, IgnoreBlackouts = ignoreBlackouts, Owner = new Owner("", email) };
        Func<GuardedClient, Task> put = client => client.SendAsync(new JobCommand.Put(wanted), default);

        Assert.False(await IsAllowedAsync(Editor, setting, put));
        Assert.True(await IsAllowedAsync(Editor with { Labels = [] }, setting, put));
        // The stored job already has the restricted value, so a label-scoped editor can still change its other fields.
        Assert.True(
            await IsAllowedAsync(Editor, setting, client =>
                client.SendAsync(new JobCommand.Put(wanted with { Description = "new" }), default)
            )
        );
        StoreJob(Job);
        Assert.True(await IsAllowedAsync(Editor, setting: null, put));
    }

    [Fact]
    public async Task An_owner_in_a_listed_domain_is_allowed() =>
        Assert.True(
            await IsAllowedAsync(Editor, "limited.owner-email-domains=[\"example.org\"]", client =>
                client.SendAsync(
                    new JobCommand.Put(Job with { Owner = new Owner("", "ada.l+cron@Example.org") }),
                    default
                )
            )
        );

    [Fact]
    public async Task Manual_runs_during_a_cluster_pause_can_be_restricted()
    {
        const string setting = "limited.run-during-pause=off";
        Assert.True(await IsAllowedAsync(Editor, setting, RunAsync));

        unguarded.Pauses.Add(new PauseRule(null, "", "", FakeClient.Now, null));

        Assert.False(await IsAllowedAsync(Editor, setting, RunAsync));
        Assert.True(await IsAllowedAsync(Administrator, setting, RunAsync));
        Assert.True(await IsAllowedAsync(Editor, setting: null, RunAsync));
    }

    [Theory]
    [InlineData("lift")]
    [InlineData("replace")]
    [InlineData("run")]
    public Task A_label_pause_by_an_administrator_can_be_protected_from_editors(string action) =>
        AssertProtectedAsync(
            byAdministrator =>
            {
                unguarded.Pauses.Clear();
                unguarded.Pauses.Add(
                    new PauseRule(Team, "", "root", FakeClient.Now, null) { ByAdministrator = byAdministrator }
                );
            },
            client =>
                action switch
                {
                    "lift" => client.RemovePauseAsync(PauseRule.GetId(Team), default),
                    "replace" => client.PauseJobsAsync(
                        new SetPause(Team, "", "", FakeClient.Now.AddSeconds(1)),
                        default
                    ),
                    _ => RunAsync(client),
                }
        );

    [Theory]
    [InlineData("lift")]
    [InlineData("replace")]
    [InlineData("run")]
    public Task A_job_pause_by_an_administrator_can_be_protected_from_editors(string action) =>
        AssertProtectedAsync(
            byAdministrator => StoreJob(Job, new Pause(FakeClient.Now, "") { ByAdministrator = byAdministrator }),
            client =>
                action switch
                {
                    "lift" => client.SendAsync(new JobCommand.Resume(Name), default),
                    "replace" => client.SendAsync(
                        new JobCommand.Pause(Name, "") { Until = FakeClient.Now.AddSeconds(1) },
                        default
                    ),
                    _ => RunAsync(client),
                }
        );

    [Fact]
    public async Task A_refused_enable_through_the_Dkron_API_leaves_the_job_unchanged()
    {
        StoreJob(Job, new Pause(FakeClient.Now, "") { ByAdministrator = true });
        var sent = new DkronJob
        {
            Name = Name.Value,
            Schedule = "@every 1h",
            Metadata = Job.Labels,
            Executor = "shell",
            ExecutorConfig = UnlabelledJob.Labels.Add("command", "true"),
        };

        Assert.False(
            await IsAllowedAsync(Editor, ProtectAdminPausesSetting, client =>
                new DkronJobService(client, unguarded.Projection, unguarded.Tokens.Clock).SaveAsync(
                    sent,
                    dryRun: false,
                    default
                )
            )
        );

        Assert.Equal(Job, (await unguarded.FindJobAsync(Name, default))!.Definition);
    }

    [Theory]
    [InlineData("max-priority=101")]
    [InlineData("owner-email-domains=[\"ada@example.org\"]")]
    [InlineData("ignore-blackouts=never")]
    public void Rejects_an_invalid_restriction_setting(string setting)
    {
        using var loading = new TestConfigLoader();

        Assert.Contains("is invalid", Assert.Single(loading.Set("dcron.auth.limited." + setting).Problems()));
    }

    private static Task RunAsync(GuardedClient client) => client.SendAsync(new JobCommand.Run(Name, "m1"), default);

    private async Task AssertProtectedAsync(Action<bool> pause, Func<GuardedClient, Task> act)
    {
        (bool ByAdministrator, Caller Caller, string? Setting, bool Allowed)[] cases =
        [
            (true, Editor, ProtectAdminPausesSetting, false),
            (true, Administrator, ProtectAdminPausesSetting, true),
            (false, Editor, ProtectAdminPausesSetting, true),
            (true, Editor, null, true),
        ];
        foreach (var (byAdministrator, caller, setting, allowed) in cases)
        {
            pause(byAdministrator);
            Assert.Equal(allowed, await IsAllowedAsync(caller, setting, act));
        }
    }

    private void StoreJob(JobDefinition job, Pause? pause = null) =>
        unguarded.SetJob(new JobView(job, 1, FakeClient.Now, FakeClient.Now, pause, FakeClient.Now, [], [], []));

    private async Task<bool> IsAllowedAsync(Caller caller, string? setting, Func<GuardedClient, Task> act)
    {
        using var loading = new TestConfigLoader();
        var settings = loading
            .Set(setting is null ? "dcron.auth.mode=required" : "dcron.auth." + setting)
            .Load()
            .Access;
        using var access = new CallerContext(settings, unguarded.Tokens.Copy, unguarded.Tokens.Clock);
        access.SetCaller(caller, "127.0.0.1", "api");
        var views = new CallerViews(unguarded, unguarded.Projection, unguarded.Tokens.Copy, unguarded.Tokens.Clock);
        try
        {
            await act(new GuardedClient(unguarded, unguarded.Projection, new GuardedProjection(access, views), access));
            return true;
        }
        catch (RefusalException denied)
        {
            Assert.Contains("(dcron.auth.", denied.Message);
            return false;
        }
    }
}
