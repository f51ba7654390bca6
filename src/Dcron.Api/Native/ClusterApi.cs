using Dcron.Api.Description;
using Dcron.Api.Http;
using Dcron.Api.Views;

namespace Dcron.Api.Native;

/// <summary>Endpoints for cluster status (active scheduler, terms, members) and clock resets.</summary>
internal static class ClusterApi
{
    public static void Map(IEndpointRouteBuilder api)
    {
        api.MapGet("/cluster", ShowAsync)
            .Needs(Right.See)
            .Describe("showCluster", "Returns the active scheduler, the start of its term, and the cluster members.")
            .Returns(200, "Cluster");
        api.MapPost("/cluster/reset-clock", ResetClockAsync)
            .Needs(Right.Administer)
            .Describe(
                "resetClock",
                """
                Schedules the jobs that a wrong clock has moved far ahead from the present time again. Due times that ran under the wrong clock
                run again when they come. Other jobs are not affected.
                """
            )
            .Returns(200, "ClockReset");
        api.MapPost("/cluster/accept-store", AcceptStoreAsync)
            .Needs(Right.Administer)
            .Describe(
                "acceptStore",
                "Accepts that the store was rolled back or emptied, which ends that finding. It runs and restores nothing."
            )
            .Returns(200, "StoreAccepted");
    }

    private static async Task<IResult> ResetClockAsync(HttpContext http, JobService service, IJobProjection jobs)
    {
        if (QueryReader.ValidateNoParameters(http.Request) is { } refusal)
            return refusal;
        if (await StringFieldsBody.ReadAsync(http.Request) is { Error: { } badBody })
            return badBody;
        var synced = await jobs.GetSyncedWithSchedulerAsync(http.RequestAborted);
        var reset = await service.ResetScheduleCursorsAsync(synced.Jobs, http.RequestAborted);
        return JsonReply.Create(new ClockResetResponse(reset.ToNameArray()));
    }

    private static async Task<IResult> AcceptStoreAsync(HttpContext http, IDcronClient client) =>
        QueryReader.ValidateNoParameters(http.Request)
        ?? (await StringFieldsBody.ReadAsync(http.Request)).Error
        ?? (IResult)
            JsonReply.Create(new StoreAcceptedResponse((await client.AcceptStoreAsync(http.RequestAborted)).Incident));

    private static async Task<IResult> ShowAsync(HttpContext http, IDcronClient client, IJobProjection jobs)
    {
        if (QueryReader.ValidateNoParameters(http.Request) is { } refusal)
            return refusal;
        var cluster = await client.GetClusterStatusAsync(http.RequestAborted);
        var seen = await client.GetMembershipViewsAsync(http.RequestAborted);
        return JsonReply.Create(cluster.ToResponse(seen, jobs.Current.AwaitedNodes));
    }
}
