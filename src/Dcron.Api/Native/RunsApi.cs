using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Dcron.Actors.Client;
using Dcron.Actors.Protocol;
using Dcron.Api.Http;
using Dcron.Api.Views;
using Dcron.Application.Access;
using Dcron.Contracts.Errors;
using Dcron.Core.Documents;
using Dcron.Core.Executions;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;
using Microsoft.AspNetCore.Http.Features;

namespace Dcron.Api.Native;

/// <summary>Runs by hand: begun, and killed.</summary>
internal static class RunsApi
{
    public const string KeyHeader = "Idempotency-Key";

    private const int LongestKey = 255;

    public static readonly Parameter Key = Parameter.Header(
        KeyHeader,
        "Of the client's choosing, 1 to 255 visible ASCII characters, such as a UUID. A repeated request with the same key is the same run, for 24 hours " +
        "and as long as it is among the last 100 runs of the job; with another body it is refused.",
        "4b1e6d1e-release-17");

    public static async Task<IResult> RunAsync(HttpContext http, string name, IDcronClient client)
    {
        if (PathNames.Refuse(http, name, out var job) is { } refusal) return refusal;
        if (ReadKey(http.Request, out var key) is { } badKey) return badKey;
        var (wanted, badBody) = await ReadAsync(http.Request);
        if (badBody is not null) return badBody;

        try
        {
            var run = new JobCommand.Run(job, key is null ? NewSuffix() : SuffixOf(key))
            {
                Force = wanted.Force,
                Overrides = wanted.Overrides,
                InPlaceOf = wanted.InPlaceOf,
                By = wanted.By,
            };
            var reply = await SendAsync(client, run, http.RequestAborted);
            return reply is JobReply.RunAccepted accepted ? Started(http, accepted.Execution) : JobsApi.Refusal(reply);
        }
        catch (SchedulerUnavailableException) when (key is null)
        {
            // Unlike other commands this one, sent again, is another run.
            return new ApiProblem(
                ProblemKind.SchedulerUnavailable,
                $"No scheduler answered in time. Whether '{job}' runs now is not known, and asking again may run it twice: look at /api/jobs/{job}/executions first, or send the header {KeyHeader} next time.");
        }
    }

    private static async Task<JobReply> SendAsync(IDcronClient client, JobCommand.Run run, CancellationToken cancel)
    {
        if (run.InPlaceOf is not { } id || id.Job != run.Job || await client.FindJobAsync(run.Job, cancel) is not { } job)
            return await client.SendAsync(run, cancel);

        var replaced = await client.FindExecutionAsync(id, cancel);
        // A scheduled due time without a record was given nothing.
        var given = replaced?.Request.Overrides ?? (id.Suffix.Length == 0 ? RunOverrides.None : null);
        var (values, refusal) = InputInheritance.ForRerun(job.Definition, given, run.Overrides);
        // The rerun of a rerun replaces the original execution.
        return refusal is null
            ? await client.SendAsync(run with { Overrides = values, InPlaceOf = replaced?.InPlaceOf ?? id }, cancel)
            : new JobReply.Refused(refusal);
    }

    public static async Task<IResult> KillAsync(HttpContext http, string id, IDcronClient client, CallerContext access)
    {
        if (PathNames.Refuse(id, out ExecutionId execution) is { } badId) return badId;
        if (QueryReader.RefuseAny(http.Request) is { } refusal) return refusal;
        var body = await ReasonBody.ReadAsync(http.Request);
        if (body.Refusal is { } badBody) return badBody;

        var reply = await client.SendAsync(JobCommand.Kill.Asked(execution, access.By(body.By), body.Reason), http.RequestAborted);
        return reply switch
        {
            JobReply.KillAccepted killed => Killed(killed),
            JobReply.NotFound => await NotOpenAsync(http, client, execution),
            _ => JobsApi.Refusal(reply),
        };
    }

    private static async Task<IResult> NotOpenAsync(HttpContext http, IDcronClient client, ExecutionId id)
    {
        if (await client.FindExecutionAsync(id, http.RequestAborted) is not { } view) return ApiProblem.NotFound(id);
        return new ApiProblem(ProblemKind.Refused, $"'{id}' has ended already{(view.Outcome is { } outcome ? $", as {outcome}" : "")}; there is nothing to kill.");
    }

    private static JsonAnswer Killed(JobReply.KillAccepted killed) => new(StatusCodes.Status202Accepted, json =>
    {
        json.WriteStartObject();
        json.WriteString("executionId"u8, killed.Execution.ToString());
        ViewJsonJobs.WriteNames(json, "nodes"u8, killed.Nodes);
        json.WriteEndObject();
    });

    private static async Task<(RunDocument Wanted, ApiProblem? Refusal)> ReadAsync(HttpRequest request)
    {
        if (request.HttpContext.Features.Get<IHttpRequestBodyDetectionFeature>() is { CanHaveBody: false }) return (RunDocument.Plain, null);
        using var body = await JsonBody.ReadAsync(request);
        if (body.Refusal is { } refusal) return (RunDocument.Plain, refusal);
        var read = RunDocument.Read(body.Root, out var problems);
        return (read, problems.Count > 0 ? ApiProblem.InvalidDocument(problems) : null);
    }

    private static ApiProblem? ReadKey(HttpRequest request, out string? key)
    {
        var values = request.Headers[KeyHeader];
        key = values.Count == 0 ? null : values.ToString();
        // The standard to be has it in quotes; most clients leave them out.
        if (key is ['"', .. var inner, '"']) key = inner;
        if (key is null || (values.Count == 1 && key.Length is > 0 and <= LongestKey && key.All(c => c is >= ' ' and <= '~'))) return null;
        return new ApiProblem(ProblemKind.BadRequest, $"The header {KeyHeader} must be given once and hold 1 to {LongestKey} visible ASCII characters, such as a UUID.");
    }

    // A key is the client's to choose; part of an execution's id are letters and digits only.
    private static string SuffixOf(string key) => "k" + Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(key)))[..24];

    private static JsonAnswer Started(HttpContext http, ExecutionId execution)
    {
        var id = execution.ToString();
        http.Response.Headers.Location = http.Request.PathBase + "/api/executions/" + Uri.EscapeDataString(id);
        return new JsonAnswer(StatusCodes.Status202Accepted, json =>
        {
            json.WriteStartObject();
            json.WriteString("executionId"u8, id);
            json.WriteEndObject();
        });
    }

    internal static string NewSuffix() => "m" + RandomNumberGenerator.GetHexString(8, lowercase: true);
}
