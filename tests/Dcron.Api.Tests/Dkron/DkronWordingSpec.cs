using System.Text;
using System.Text.Json.Nodes;
using Dcron.Actors.Protocol;
using Dcron.Api.Dkron;
using Dcron.Application.Access;
using Dcron.Core.Access;
using Dcron.Core.Definitions;
using Dcron.Core.Identity;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;
using Dcron.Core.Trust;

namespace Dcron.Api.Tests.Dkron;

/// <summary>The complete <c>/v1</c> text of errors that are shared with the native API. If a test fails after a
/// rewording, change <see cref="DkronWording"/> and keep the expected text.</summary>
public sealed class DkronWordingSpec : DkronSpec
{
    private const string HttpJobPrefix = """{"executor": "http", "executor_config": {"method": "GET", """;
    private const string TeamJobPrefix = """{"metadata": {"team": "a"}, """;
    private const string ScopeErrorPrefix = "'ci' is editor of jobs with team=a, and ";
    private const string UnknownTokenMessage =
        "This cluster does not know the token: it is of another cluster, or ended more than a week ago. Ask for a new one.";

    private static readonly JobLabel Team = new("team", "a");

    private readonly Token token = Token.New("api", fingerprint: null);

    [Theory]
    [InlineData(
        """{"schedule": "0 0 0 30 2 *"}""",
        "can't parse job schedule: '0 0 0 30 2 *' is never due: no day is in all of its fields"
    )]
    [InlineData(
        """{"starts_at": "2027-01-02T00:00:00Z", "expires_at": "2027-01-01T00:00:00Z"}""",
        "expiresAt must be later than startsAt; as it stands the job would never be due"
    )]
    [InlineData(
        """{"tags": {"a b": "c"}}""",
        "target.tags.a b is not a tag name, which is letters, digits, '_', '-', '.' or '/'"
    )]
    [InlineData("""{"executor_config": {"command": "x", "su": "-x"}}""", "work.user is not the name of an account")]
    [InlineData(
        """{"executor_config": {"command": "x", "env": "DCRON_JOB=x"}}""",
        "work.environment.DCRON_JOB is set by Dcron itself for every job; choose another name"
    )]
    [InlineData(
        """{"executor": "dcron-connector:x"}""",
        "work.executor is how a node shows a kind of work that is newer than it; export the job from a node that knows the kind"
    )]
    [InlineData(
        """{"executor": "http", "executor_config": {"method": "CONNECT", "url": "https://example.org"}}""",
        "work.method is not a method of HTTP, which is upper-case letters (and not CONNECT)"
    )]
    [InlineData(
        HttpJobPrefix + """ "url": "https://ü:p@example.org"}}""",
        "work.url must not hold a user or password, which would not be sent; use an Authorization header"
    )]
    [InlineData(
        HttpJobPrefix + """ "url": "https://example.org", "headers": "[\"a(b: c\"]"}}""",
        "work.headers.a(b is not the name of a header"
    )]
    [InlineData(
        HttpJobPrefix + """ "url": "https://u:p@example.org", "headers": "[\"authorization: c\"]"}}""",
        "work.headers.authorization is given twice, in different case; keep one"
    )]
    [InlineData(
        HttpJobPrefix + """ "url": "https://example.org", "tlsCertificateKeyFile": "/k.pem"}}""",
        "work.tls.certificateFile is missing; keyFile is its key"
    )]
    public async Task Keeps_the_released_message_for_an_invalid_job(string members, string released) =>
        Assert.Equal($"Job validation failed: {released}.", (await PostAsync("/v1/jobs", BuildJobJson(members))).Text);

    [Fact]
    public async Task Keeps_the_released_message_for_too_many_labels_or_a_control_character()
    {
        var labels = string.Join(',', Enumerable.Range(0, 201).Select(i => $"\"l{i}\": \"v\""));

        await Keeps_the_released_message_for_an_invalid_job(
            $"{{\"metadata\": {{{labels}}}}}",
            "labels must not have more than 200 members"
        );
        Assert.EndsWith(
            " is not the name of a variable, which is not empty and has no '=' or control character.",
            (
                await PostAsync("/v1/jobs", BuildJobJson("""{"executor_config": {"command": "x", "env": "a\tb=c"}}"""))
            ).Text,
            StringComparison.Ordinal
        );
    }

    [Theory]
    [InlineData(
        null,
        "{}",
        "inputs[0].default is missing, and nobody can be asked when the job runs by itself; give one, or the schedule @manually"
    )]
    [InlineData("eu", """{"executor": "noop"}""", "inputs are variables of a process, and noop work has none")]
    public Task Keeps_the_released_message_for_an_invalid_edit_of_a_job_with_inputs(
        string? value,
        string members,
        string released
    )
    {
        StoreNativeJob("backup", job =>
            job with
            {
                Inputs = [new JobInput("region", InputKind.Text) { Default = value }],
            }
        );
        return Keeps_the_released_message_for_an_invalid_job(members, released);
    }

    [Theory]
    [InlineData(
        "No scheduler responded within 10 s. A failover may be in progress, the journal may be unavailable, or no scheduler node is up. "
            + "The request may or may not have been applied; it is safe to retry.",
        "No scheduler answered within 10 s. A takeover may be under way, its journal may not answer, or no node with role scheduler is up. "
            + "Whether the request was carried out is not known; it is safe to repeat it."
    )]
    [InlineData(
        "Nothing was changed because the request could not be audited; it is safe to retry. The audit log is unavailable: no scheduler node responded.",
        "Nothing was changed, since it could not be recorded; it is safe to repeat it. The audit is out of reach: no scheduler node answered."
    )]
    [InlineData(
        "The history did not respond: no scheduler node is up",
        "The history did not answer: no node with role scheduler is up"
    )]
    public async Task Keeps_the_released_message_for_an_unavailable_scheduler(string current, string released)
    {
        Client.Fault = new SchedulerUnavailableException(current);

        Assert.Contains(released, (await PostAsync("/v1/jobs", BuildJobJson("{}"))).Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Keeps_the_released_note_for_a_rejected_restore()
    {
        using var form = new MultipartFormDataContent
        {
            { new StringContent($"[{BuildJobJson("""{"schedule": "0 0 0 30 2 *"}""")}]"), "file", "backup.json" },
        };

        Assert.Equal(
            "Job validation failed: can't parse job schedule: '0 0 0 30 2 *' is never due: no day is in all of its fields.",
            (await Host.SendAsync(HttpMethod.Post, "/v1/restore", form)).Headers.GetValues("X-Dcron-Note").Single()
        );
    }

    [Fact]
    public async Task Keeps_the_released_message_for_an_unknown_host_name() =>
        Assert.Equal(
            "This node does not answer to the host name 'other.example'. Use its IP address or localhost; where a proxy before it passes the name on, "
                + "put the proxy's address into dcron.http.public-url.",
            (await SendRawAsync("GET /v1/jobs HTTP/1.1\nHost: other.example")).Body
        );

    [Theory]
    [InlineData(
        "none",
        "This node asks who is calling. Send a token as 'Authorization: Bearer TOKEN'; an administrator makes one by 'dcron token create'."
    )]
    [InlineData("password", "This is no token of Dcron: those begin with dcron_. Copy the whole of it again.")]
    [InlineData("cut", "The token is cut short. Copy the whole of it again: it is one word.")]
    [InlineData("mistyped", "The token is damaged: its checksum does not fit. Copy it again, and nothing around it.")]
    [InlineData(
        "invitation",
        "This is an invitation, good for 'dcrond join' alone. The API takes a token of 'dcron token create'."
    )]
    [InlineData("unknown", UnknownTokenMessage)]
    [InlineData("repeated", "10 attempts from this address have failed within a minute. " + UnknownTokenMessage)]
    [InlineData(
        "revoked",
        "The token 'ci' was revoked at 2026-11-24T07:00:00Z. Have a new one made: dcron token create NAME --role viewer"
    )]
    [InlineData(
        "expired",
        "The token 'ci' expired at 2026-11-24T08:00:00Z; by this node's clock it is 2026-11-25T07:00:00Z. "
            + "Have a new one made: dcron token create NAME --role viewer"
    )]
    public async Task Keeps_the_released_message_for_an_invalid_token(string how, string released)
    {
        await using var host = await StartHostWithTokenAsync(Role.Viewer);
        if (how == "expired")
            host.Client.Tokens.Clock.Advance(TimeSpan.FromDays(1));
        if (how == "revoked")
            await host.Client.Tokens.SendAsync(new TokenCommand.Revoke(Caller.Anonymous, "ci"), default);
        var text = how switch
        {
            "none" => "",
            "password" => "hunter2",
            "cut" => token.Text[..^9],
            "mistyped" => token.Text.Replace(token.Id, "000000000000"),
            "invitation" => Token.New(Token.JoinKind, null).Text,
            "unknown" or "repeated" => Token.New("api", null).Text,
            _ => token.Text,
        };
        for (var i = 0; how == "repeated" && i < 10; i++)
            await CallAsync(host, "GET /v1/jobs", bearer: text);

        Assert.Equal(released, await CallAsync(host, "GET /v1/jobs", bearer: text));
    }

    // These errors occur only if credentials expire between two steps of one request.
    [Theory]
    [InlineData(null, "What 'ci' has signed in with has expired. Sign in again.")]
    [InlineData("id", "This node has heard no scheduler for too long to tell which tokens count. Ask another node.")]
    public void Keeps_the_released_message_for_credentials_that_expire_during_a_request(
        string? tokenId,
        string released
    )
    {
        var tokens = new FakeTokens();
        using var access = new CallerContext(
            new AccessSettings(IsAuthenticationRequired: true),
            tokens.Copy,
            tokens.Clock
        );
        access.SetCaller(
            new Caller(CallerKind.Machine, "ci", Role.Viewer, []) { TokenId = tokenId, ExpiresAt = FakeClient.Now },
            "127.0.0.1",
            "dkron"
        );

        Assert.Equal(
            released,
            DkronWording.ToReleasedWording(
                Assert.ThrowsAny<Exception>(() => access.RequirePermission(Right.See)).Message
            )
        );
    }

    [Theory]
    [InlineData("POST /v1/jobs/a", "run, pause, resume, kill or backfill jobs. That takes the role operator")]
    [InlineData(
        "POST /v1/jobs",
        "put or delete jobs, delete their history, or run them with other arguments or environment. That takes the role editor"
    )]
    [InlineData(
        "POST /v1/pause",
        "change calendars or pause all jobs. That takes the role editor, not limited to labels"
    )]
    [InlineData(
        "POST /v1/leave",
        "manage nodes and the tokens of others, or read log and audit. That takes the role administrator, not limited to labels"
    )]
    public async Task Keeps_the_released_message_for_a_missing_role(string request, string released)
    {
        await using var host = await StartHostWithTokenAsync(Role.Viewer);

        Assert.Equal($"'ci' is viewer, and may not {released}: ask an administrator.", await CallAsync(host, request));
    }

    [Theory]
    [InlineData(
        "POST /v1/jobs",
        "{}",
        ScopeErrorPrefix + "job 'backup' would be none of these. Add that to its labels."
    )]
    [InlineData(
        "POST /v1/jobs",
        TeamJobPrefix + """ "name": "theirs"}""",
        "Job validation failed: the name 'theirs' is taken by a job that 'ci' may not change; take another."
    )]
    [InlineData(
        "POST /v1/jobs?dryrun",
        TeamJobPrefix + """ "parent_job": "theirs"}""",
        ScopeErrorPrefix + "'theirs' is none of these. Ask an editor of both to let 'backup' run after it."
    )]
    [InlineData(
        "POST /v1/jobs",
        TeamJobPrefix + """ "executor_config": {"command": "x", "env": "A=***"}}""",
        "Job validation failed: job 'backup' has '***' for work.environment.A, as viewers and operators see it; "
            + "write the values, or export it as an editor."
    )]
    [InlineData(
        "POST /v1/jobs",
        TeamJobPrefix + """ "owner_email": "a@example.com"}""",
        "'ci' may not give job 'backup' an owner.email other than a plain address at example.org (dcron.auth.limited). Ask an editor of all jobs."
    )]
    [InlineData(
        "POST /v1/jobs/ours",
        null,
        "All jobs are paused, and 'ci' may not run one meanwhile (dcron.auth.limited.run-during-pause). Wait, or ask an administrator."
    )]
    [InlineData(
        "POST /v1/jobs/ours/toggle",
        null,
        "The job was paused by an administrator (root). Ask an administrator to lift or override that pause (dcron.auth.protect-admin-pauses)."
    )]
    [InlineData(
        "DELETE /v1/jobs/ours/executions",
        null,
        "The history of 'ours' includes a deleted job outside the labels of 'ci'. Ask an editor of both."
    )]
    [InlineData("GET /v1/stats", null, "Within labels the runs of 200 jobs at most are counted together. Name a job.")]
    public async Task Keeps_the_released_message_for_label_scope_and_restriction_errors(
        string request,
        string? members,
        string released
    )
    {
        await using var host = await StartHostWithTokenAsync(Role.Editor, Team);
        var theirs = StoreNativeJob("theirs");
        var ours = JobId.Parse("ours");
        host.Client.SetJob(theirs);
        foreach (var name in Enumerable.Range(0, 200).Select(i => JobId.Parse($"ours-{i}")).Append(ours))
            host.Client.SetJob(
                theirs with
                {
                    Definition = theirs.Definition with
                    {
                        Name = name,
                        Labels = theirs.Definition.Labels.Add(Team.Name, Team.Value),
                    },
                    Pause = new Pause(FakeClient.Now, "") { By = "root", ByAdministrator = true },
                }
            );
        host.Client.Deleted[ours] = new DeletedJob(
            ours,
            FakeClient.Now,
            null,
            [EarlierDefinition.Create(1, FakeClient.Now, theirs.Definition)]
        );
        host.Client.Pauses.Add(new PauseRule(null, "", "", FakeClient.Now, null));

        Assert.Equal(released, await CallAsync(host, request, members));
    }

    private static string BuildJobJson(string members)
    {
        var job = JsonNode.Parse(MinimalJob)!;
        foreach (var (name, value) in JsonNode.Parse(members)!.AsObject())
            job[name] = value?.DeepClone();
        return job.ToJsonString();
    }

    private async Task<ApiHost> StartHostWithTokenAsync(Role role, params JobLabel[] labels)
    {
        var restrictions = new Restrictions
        {
            ProtectAdminPauses = true,
            AllowRunDuringPause = false,
            AllowedOwnerEmailDomains = ["example.org"],
        };
        var client = new FakeClient
        {
            Access = new AccessSettings(IsAuthenticationRequired: true) { Restrictions = restrictions },
        };
        var request = new TokenRequest("ci", role, [.. labels], TimeSpan.FromHours(1));
        await client.Tokens.SendAsync(
            new TokenCommand.Create(Caller.Anonymous, token.Id, token.SecretHash, request),
            default
        );
        return await ApiHost.StartWithClientAsync(client);
    }

    private async Task<string> CallAsync(ApiHost host, string request, string? members = null, string? bearer = null)
    {
        var method = HttpMethod.Parse(request.Split(' ')[0]);
        var path = request.Split(' ')[1];
        var body = members is null ? null : ApiHost.Json(Encoding.UTF8.GetBytes(BuildJobJson(members)));
        return (
            await host.SendAsync(method, path, body, sent =>
                sent.Headers.TryAddWithoutValidation("X-Dkron-Token", bearer ?? token.Text)
            )
        ).Text;
    }
}
