using Dcron.Api.Description;
using Dcron.Api.Http;
using Dcron.Api.Views;
using Dcron.Application.Alerts;
using Dcron.Application.Alerts.Managed;
using Dcron.Core.Channels;

namespace Dcron.Api.Native;

/// <summary>Endpoints that list notification channels and edit the managed ones.</summary>
internal static class ChannelsApi
{
    public static void Map(IEndpointRouteBuilder api)
    {
        api.MapGet("/channels", ListAsync)
            .Needs(Right.SeeAll)
            .Describe(
                "listChannels",
                "Lists the managed notification channels and those in configuration files, by name."
            )
            .ReturnsList("Channel");
        api.MapPut("/channels/{name}", PutAsync)
            .Needs(Right.Administer)
            .Describe(
                "putChannel",
                $"""
                Creates or replaces a managed notification channel. An omitted credential is kept, unless the URL or the mail server changes. An empty
                one is removed. A cluster can have up to {ChannelRules.MaxChannels} managed channels.
                """
            )
            .WithBody("ChannelDocument")
            .Returns(200, "ChannelSaved")
            .Returns(201, "ChannelSaved", "The channel was created.")
            .ReturnsProblems(ProblemKind.ClusterRefused);
        api.MapGet("/channels/{name}", ShowAsync)
            .Needs(Right.SeeAll)
            .Describe("showChannel", "Returns a notification channel, without its credentials.")
            .Returns(200, "Channel")
            .ReturnsProblems(ProblemKind.ChannelNotFound);
        api.MapDelete("/channels/{name}", DeleteAsync)
            .Needs(Right.Administer)
            .Describe(
                "deleteChannel",
                "Deletes a managed notification channel. Its pending notifications are not sent."
            )
            .Returns(200, "JobDeleted")
            .ReturnsProblems(ProblemKind.ChannelNotFound, ProblemKind.ClusterRefused);
    }

    private static async Task<IResult> ListAsync(HttpContext http, ChannelService service) =>
        QueryReader.ValidateNoParameters(http.Request)
        ?? JsonReply.CreateList((await service.ListAsync(http.RequestAborted)).Select(ToResponse));

    private static async Task<IResult> ShowAsync(HttpContext http, string name, ChannelService service) =>
        ValidateRequest(http, name) is { } refusal
            ? refusal
            : JsonReply.Create(ToResponse(await service.GetAsync(name, http.RequestAborted)));

    private static async Task<IResult> PutAsync(HttpContext http, string name, ChannelService service)
    {
        if (ValidateRequest(http, name) is { } refusal)
            return refusal;
        using var body = await JsonBody.ReadAsync(http.Request);
        if (body.Error is { } badBody)
            return badBody;
        var values = ChannelDocument.Read(body.Root, out var problems);
        if (problems.Count > 0)
            return ApiProblem.InvalidDocument(problems);

        var saved = await service.PutAsync(name, values, revision: null, http.RequestAborted);
        var created = saved.Change == JobChange.Created;
        if (created)
            http.Response.Headers.Location = $"{http.Request.PathBase}/api/channels/{name}";
        var channel = ToResponse(saved.Channel);
        var response = new ChannelSavedResponse(saved.Change.ToApiName(), channel, saved.UnconfirmedNodes);
        return JsonReply.Create(response, created ? StatusCodes.Status201Created : StatusCodes.Status200OK);
    }

    private static async Task<IResult> DeleteAsync(HttpContext http, string name, ChannelService service)
    {
        if (ValidateRequest(http, name) is { } refusal)
            return refusal;
        if (await StringFieldsBody.ReadAsync(http.Request) is { Error: { } badBody })
            return badBody;
        var unreached = await service.DeleteAsync(name, http.RequestAborted);
        return JsonReply.Create(new JobDeletedResponse(name, unreached, Warnings: []));
    }

    private static ApiProblem? ValidateRequest(HttpContext http, string name) =>
        ChannelRules.IsValidName(name)
            ? QueryReader.ValidateNoParameters(http.Request)
            : ApiProblem.InvalidChannelName(name);

    private static ChannelResponse ToResponse(ChannelInfo info)
    {
        var managed = info.ManagedDefinition;
        var source = managed is null ? "file" : "managed";
        var status = info.Status.ToString().ToLowerInvariant();
        return new(
            info.Name,
            info.Type,
            source,
            status,
            info.StatusReason,
            info.SubscriptionSummary,
            managed is null ? null : ChannelDocument.Write(managed.Settings),
            managed?.Credentials ?? [],
            managed?.UpdatedAt,
            managed?.UpdatedBy ?? "",
            info.LatestDelivery?.ToResponse()
        );
    }
}
