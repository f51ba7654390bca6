using System.Text.RegularExpressions;
using Dcron.Actors.Access;
using Dcron.Actors.Client;
using Dcron.Api.Http;
using Dcron.Api.Ops;
using Dcron.Application.Access;
using Dcron.Application.Errors;
using Dcron.Core.Definitions;
using Dcron.Core.Identity;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;
using Microsoft.AspNetCore.Components.Endpoints;
using Microsoft.AspNetCore.Routing;
using Microsoft.AspNetCore.StaticAssets;
using Microsoft.Extensions.DependencyInjection;

namespace Dcron.SystemTests.Access;

/// <summary>Tests every role, unrestricted and limited to team web, through every interface, on a job of team web and
/// one of team db. A permitted request must behave as it does for an administrator. Any other must be refused or not
/// found, and leave the job unchanged.</summary>
[Collection(AuthenticatedCollection.Name)]
public sealed partial class RightsMatrixSpec(AuthenticatedCluster cluster)
{
    private static readonly string[] Teams = ["web", "db"];

    // The unrestricted administrator comes first, because its responses are the baseline.
    private static readonly Scenario[] Scenarios =
    [
        .. Enum.GetValues<Role>().Reverse().Select(role => new Scenario(role, Limited: false, "db")),
        .. from role in Enum.GetValues<Role>() from team in Teams select new Scenario(role, Limited: true, team),
    ];

    private readonly List<string> violations = [];

    private IEnumerable<RouteEndpoint> Endpoints =>
        cluster.Services.GetRequiredService<EndpointDataSource>().Endpoints.OfType<RouteEndpoint>();

    [Fact]
    public void The_matrix_covers_every_route_pbm_command_and_client_method()
    {
        // An unpublished build has a fallback route for files added after the build. That route cannot carry access
        // metadata, so requests to it are refused and the matrix omits it.
        var endpoints = Endpoints.Where(endpoint => endpoint.RoutePattern.RawText != "{**path:file}").ToList();
        var routes =
            from endpoint in endpoints
            where endpoint.Metadata.GetMetadata<StaticAssetDescriptor>() is null
            from method in endpoint.Metadata.GetMetadata<IHttpMethodMetadata>()?.HttpMethods ?? ["GET"]
            where
                method != "HEAD" && (method == "GET" || endpoint.Metadata.GetMetadata<ComponentTypeMetadata>() is null)
            select $"{method} /{endpoint.RoutePattern.RawText!.TrimStart('/')}";
        using var scope = cluster.Services.CreateScope();
        var commands = scope
            .ServiceProvider.GetRequiredService<OpsConsole>()
            .Palettes.SelectMany(p => p.Commands.Select(c => $"{p.Name} {c.Name}"));
        var calls = typeof(IDcronClient)
            .GetMethods()
            .Select(method => $"c.{method.Name}(")
            .Concat(typeof(JobCommand).GetNestedTypes().Select(command => $"JobCommand.{command.Name}("));

        violations.AddRange(
            endpoints
                .Where(one => one.Metadata.GetMetadata<IAccessRequirement>() is null)
                .Select(one => $"{one} has neither Needs nor Open")
        );
        violations.AddRange(
            routes.Except(RouteRows.All.Select(row => row.Route)).Select(route => $"{route} has no row in RouteRows")
        );
        violations.AddRange(
            RouteRows.All.Select(row => row.Route).Except(routes).Select(route => $"{route} is no route")
        );
        violations.AddRange(
            commands
                .Except(RouteRows.Commands.Select(row => string.Join(' ', row.Line.Split(' ')[..2])))
                .Select(line => $"{line} has no row")
        );
        violations.AddRange(
            calls
                .Where(call => !ClientRows.All.Any(row => row.Text.Contains(call)))
                .Select(call => $"{call}) has no row in ClientRows")
        );
        AssertNoViolations();
    }

    [Fact]
    public async Task Only_public_routes_respond_without_authentication()
    {
        var run = ExecutionId.Parse("none.20261124T070000Z");
        foreach (var row in RouteRows.All)
        {
            var answer = await cluster.SendAsync(token: null, FillPlaceholders(row.Request, run, "1"), row.Body);
            var requiresSignIn =
                answer.Headers.WwwAuthenticate.Count > 0
                || answer.Headers.Location?.OriginalString.Contains("sign-in") == true;
            Expect(
                requiresSignIn == (row.Who != AllowedCallers.Anybody) && answer.Status < 500,
                $"{row.Request}: {answer.Status}"
            );
        }

        // A singleton that resolves the client without a caller must be denied.
        var client = cluster.Services.GetRequiredService<IDcronClient>();
        foreach (var row in ClientRows.All)
            Expect(
                await Record.ExceptionAsync(() => row.Call(client, run)) is RefusalException { IsAccessDenied: true },
                row.Text
            );
        AssertNoViolations();
    }

    [Fact]
    public async Task Routes_and_commands_authorize_by_role_and_label()
    {
        RouteRow[] rows =
        [
            .. RouteRows.Commands.Select(row => new RouteRow(
                row.Who,
                "POST /api/ops",
                $$"""{"line": "{{row.Line}}"}"""
            )),
            .. RouteRows.All,
        ];
        var baselineStatus = new Dictionary<RouteRow, int>();
        await RunScenariosAsync("route", async (walk, token, run) =>
        {
            var dkronId = (await cluster.SendAsAdminAsync($"GET /v1/jobs/{run.Job}/executions"))[0]
                .GetProperty("id")
                .GetString()!;
            foreach (
                var row in rows.Where(row =>
                    row.Who != AllowedCallers.Anybody && !(row.StopsNode && walk.IsAllowed(row.Who))
                )
            )
            {
                var request = FillPlaceholders(row.Request, run, dkronId);
                var body = row.Body?.Replace("JOB", run.Job.Value);
                using var response = await cluster.OpenAsync(token, request, body);
                var isEndless = row.Route == "GET /api/events" || body?.Contains(" tail") == true;
                var status = (int)response.StatusCode;
                var text = isEndless ? "" : await response.Content.ReadAsStringAsync();
                baselineStatus.TryAdd(row, status);
                var isOfJob = (request + body).Contains(run.Job.Value);
                var description = $"{walk}, {request} {body}: {status}";

                if (!walk.IsAllowed(row.Who))
                    Expect(status == 403, $"{description}, not 403");
                else if (isOfJob && !walk.CoversJob && !IsPage(row))
                    Expect(IsJobHidden(status, text), $"{description} {text}");
                else
                    Expect(
                        status == baselineStatus[row]
                            && status is not (401 or 403 or >= 500)
                            && !(isOfJob && status == 400),
                        $"{description}, usually {baselineStatus[row]}"
                    );
                Expect(
                    walk.Role >= Role.Editor || !text.Contains(AuthenticatedCluster.SecretValue),
                    $"{description} shows a value"
                );
                Expect(!walk.Limited || !text.Contains("work of db"), $"{description} shows another's work");
                Expect(
                    walk.CoversJob || isOfJob || !text.Contains(run.Job.Value),
                    $"{description} names another's job"
                );
            }
        });
    }

    [Fact]
    public Task The_UI_client_authorizes_by_role_and_label() => RunScenariosAsync("client", async (walk, token, run) =>
        {
            await using var circuit = cluster.Services.CreateAsyncScope();
            var id = (await cluster.SendAsync(token, "GET /api/whoami")).Json.GetProperty("tokenId").GetString();
            circuit
                .ServiceProvider.GetRequiredService<CallerContext>()
                .SetCaller(
                    cluster.Services.GetRequiredService<TokenReplica>().Tokens.Find(id)!.Caller,
                    "127.0.0.1",
                    "ui"
                );
            foreach (var row in ClientRows.All)
            {
                try
                {
                    var reached = await row.Call(circuit.ServiceProvider.GetRequiredService<IDcronClient>(), run);
                    Expect(
                        walk.IsAllowed(row.Who) && (reached is null || reached == walk.CoversJob),
                        $"{walk}, {row.Text}: let in, job reached: {reached}"
                    );
                }
                catch (RefusalException denied)
                {
                    Expect(walk.IsAllowed(row.Who) != denied.IsAccessDenied, $"{walk}, {row.Text}: {denied.Message}");
                }
            }
        });

    private async Task RunScenariosAsync(string interfaceName, Func<Scenario, string, ExecutionId, Task> act)
    {
        var runs = await Task.WhenAll(
            Scenarios.Select((walk, i) => PrepareAsync(JobId.Parse($"{interfaceName}-{i}-{walk.Team}"), walk.Team))
        );
        await cluster.SendAsAdminAsync("POST /api/pauses", """{"label": "team=none"}""");
        foreach (var (i, (walk, run)) in Scenarios.Zip(runs).Index())
        {
            var before = await GetJobStateAsync(run.Job);
            await act(
                walk,
                await cluster.CreateTokenAsync($"{interfaceName}{i}", walk.Role, walk.Limited ? "web" : null),
                run
            );
            if (!walk.CoversJob || walk.Role == Role.Viewer)
                Expect(before == await GetJobStateAsync(run.Job), $"{walk} has changed the job");
            // Dkron's toggle rewrites the definition, and must not save the masked values that an operator sees.
            if (walk.Role == Role.Operator)
                Expect(!(await GetJobStateAsync(run.Job)).Contains("***"), $"{walk} has masked the job's values");
        }

        AssertNoViolations();
    }

    private async Task<ExecutionId> PrepareAsync(JobId job, string team)
    {
        var run = ExecutionId.Parse(await cluster.CreateJobWithRunAsync(job.Value, team));
        var old = ClientRows.GetDeletedJobId(job);
        await cluster.SendAsAdminAsync($"PUT /api/jobs/{old}", AuthenticatedCluster.CreateJobJson(old.Value, team));
        await cluster.SendAsAdminAsync($"DELETE /api/jobs/{old}");
        var client = cluster.Services.GetRequiredKeyedService<IDcronClient>(Unguarded.ServiceKey);
        var hour = TimeSpan.FromHours(1);
        await Until.TrueAsync($"{run} is counted", async () =>
            (await client.GetHistoryChartAsync(run.Due, run.Due + hour, hour, job, default)).Steps[0].TotalCount > 0
        );
        return run;
    }

    private async Task<string> GetJobStateAsync(JobId job) =>
        (await cluster.SendAsAdminAsync($"GET /v1/jobs/{job}")).GetRawText()
        + (await cluster.SendAsAdminAsync($"GET /api/jobs/{job}/executions")).GetRawText();

    private static bool IsJobHidden(int status, string text) =>
        status is 404 or 409
        || text.Contains("is used by a job")
        || text.Contains("is taken by a job")
        || text == """{"items":[],"next":null}""";

    // UI pages report a missing job in their own text, so they are exempt from the not-found check.
    private static bool IsPage(RouteRow row) => !row.Request.Contains(" /api/") && !row.Request.Contains(" /v1/");

    private static string FillPlaceholders(string request, ExecutionId run, string dkronId) =>
        Placeholder()
            .Replace(request, part => part.Groups["noun"].Value switch
                {
                    "executions" when part.Value == "{job}" => run.Job.Value,
                    "executions" => request.Contains("/v1/") ? dkronId : run.ToString(),
                    "jobs" => run.Job.Value,
                    "nodes" => "a",
                    "pauses" => PauseRule.GetId(new JobLabel("team", "web")),
                    _ => "own",
                });

    private void Expect(bool holds, string otherwise)
    {
        if (!holds)
            violations.Add(otherwise);
    }

    private void AssertNoViolations() => Assert.True(violations.Count == 0, string.Join('\n', violations));

    [GeneratedRegex(@"(?<=(?<noun>\w*)/)\{[^}]*\}", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 10_000)]
    private static partial Regex Placeholder();

    /// <param name="Team">The team that owns the job under test.</param>
    private sealed record Scenario(Role Role, bool Limited, string Team)
    {
        public bool CoversJob => !Limited || Team == "web";

        public bool IsAllowed(AllowedCallers who) => who.Admits(Role, Limited);

        public override string ToString() => $"{Role} of {(Limited ? "web" : "all")} on {Team}";
    }
}
