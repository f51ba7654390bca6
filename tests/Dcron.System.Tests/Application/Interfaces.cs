using System.Text.Json;
using Dcron.Actors.Access;
using Dcron.Actors.Client;
using Dcron.Application.Access;
using Dcron.Application.Changes;
using Dcron.Application.Errors;
using Dcron.Core.Changes;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;
using Dcron.SystemTests.Access;
using Microsoft.Extensions.DependencyInjection;

namespace Dcron.SystemTests.Application;

/// <summary>A request through one interface, which returns the whole response as text.</summary>
/// <param name="Interface">The interface's name in the audit log.</param>
internal sealed record InterfaceCall(
    string Interface,
    Func<AuthenticatedCluster, string, JobId, Task<string>> SendAsync
);

/// <summary>Builds requests for the four interfaces. <c>JOB</c> is replaced with the job's name, and single quotes in
/// bodies with double quotes.</summary>
internal static class Interfaces
{
    public static InterfaceCall Native(string request, string? body = null) =>
        Http("api", request, body?.Replace('\'', '"'));

    public static InterfaceCall Dkron(string request, string? body = null) =>
        Http("dkron", request, body?.Replace('\'', '"'));

    public static InterfaceCall Pbm(string line) =>
        Http("ops", "POST /api/ops", JsonSerializer.Serialize(new { line }));

    /// <summary>Calls a UI service in a scope like a Blazor circuit's. The job is read without authorization, because a
    /// page may have loaded it before its labels changed.</summary>
    public static InterfaceCall InPage<TService>(Func<TService, JobView, Task<string>> act)
        where TService : notnull => new("ui", async (cluster, token, job) =>
        {
            await using var circuit = cluster.Services.CreateAsyncScope();
            var id = (await cluster.SendAsync(token, "GET /api/whoami")).Json.GetProperty("tokenId").GetString();
            circuit
                .ServiceProvider.GetRequiredService<CallerContext>()
                .SetCaller(cluster.Services.GetRequiredService<TokenReplica>().Tokens.Find(id)!.Caller, "", "ui");
            var shown = await cluster
                .Services.GetRequiredKeyedService<IDcronClient>(Unguarded.ServiceKey)
                .FindJobAsync(job, CancellationToken.None);
            try
            {
                return await act(circuit.ServiceProvider.GetRequiredService<TService>(), shown!);
            }
            catch (RefusalException refusal)
            {
                return refusal.Message;
            }
        });

    public static InterfaceCall PageChange(Func<JobView, Proposal> propose) =>
        InPage<ChangeService>((changes, job) => GetRejectionsAsync(changes.Start(propose(job), "").Run));

    public static InterfaceCall PageForecast(Func<JobView, Proposal> propose) =>
        InPage<ChangeService>(
            async (changes, job) =>
                string.Join(
                    ' ',
                    (await changes.PreviewAsync(propose(job), CancellationToken.None)).Proposal.SkippedJobs
                )
        );

    public static async Task<string> GetRejectionsAsync(ChangeRun run)
    {
        await run.Completion;
        return string.Join(' ', run.RejectedSteps);
    }

    private static InterfaceCall Http(string interfaceName, string request, string? body) =>
        new(interfaceName, async (cluster, token, job) =>
        {
            var answer = await cluster.SendAsync(
                token,
                InsertJobName(request, job),
                body is null ? null : InsertJobName(body, job)
            );
            return $"{answer.Status} {answer.Text}";
        });

    private static string InsertJobName(string text, JobId job) =>
        text.Replace("JOB", job.Value, StringComparison.Ordinal);
}
