using Akka.Actor;
using Dcron.Api.Description;
using Dcron.Api.Http;

namespace Dcron.Api.Ops;

/// <summary>Endpoints that list and run ops commands.</summary>
internal static class OpsApi
{
    public static void Map(IEndpointRouteBuilder api)
    {
        api.MapGet("/ops", ListCommands)
            .Needs(Right.See)
            .Describe("listOpsCommands", "Lists the operator commands and their arguments, grouped into palettes.")
            .ReturnsList("OpsPalette");
        api.MapPost("/ops", RunCommandAsync)
            .DisableRateLimiting()
            .Needs(Right.See)
            .Describe("runOpsCommand", "Runs an operator command and streams its human-readable output line by line.")
            .WithBody("OpsLine")
            .Returns(200, "OpsText", type: "text/plain")
            .ReturnsProblems(ProblemKind.OpsRefused);
    }

    public static OpsConsole CreateConsole(IServiceProvider services)
    {
        var client = services.GetRequiredService<IDcronClient>();
        var nodes = services.GetRequiredService<NodeService>();
        return new OpsConsole([
            ClusterPalette.Create(client, nodes, services.GetRequiredService<UpdateRing>()),
            DcronPalette.Create(client, nodes),
            ActorPalette.Create(services.GetService<ActorSystem>()),
            LogPalette.Create(services.GetRequiredService<LogRing>()),
        ]);
    }

    private static IResult ListCommands(HttpContext http, OpsConsole console) =>
        QueryReader.ValidateNoParameters(http.Request) ?? JsonReply.CreateList(console.Palettes.Select(ToResponse));

    private static async Task<IResult> RunCommandAsync(
        HttpContext http,
        CallerContext access,
        OpsConsole console,
        IHostApplicationLifetime lifetime
    )
    {
        if (QueryReader.ValidateNoParameters(http.Request) is { } refusal)
            return refusal;
        var body = await StringFieldsBody.ReadAsync(http.Request, "line");
        if (body.Error is { } badBody)
            return badBody;
        if (body["line"] is not { } line)
            return ApiProblem.InvalidDocument([new Problem("line", "is missing", "cluster show")]);
        try
        {
            var (command, values) = console.Parse(line);
            access.RequirePermission(command.RequiredPermission, new Change("request", $"ops/{command.Name}"));
            var stopping = lifetime.ApplicationStopping;
            return await OpsOutputStream.StartCommandAsync(command, values, http.RequestAborted, stopping);
        }
        catch (RefusalException refused) when (!refused.IsAccessDenied)
        {
            return new ApiProblem(ProblemKind.OpsRefused, refused.Message);
        }
    }

    private static OpsPaletteResponse ToResponse(OpsPalette palette) =>
        new(palette.Name, palette.Description, [.. palette.Commands.Select(ToResponse)]);

    private static OpsCommandItem ToResponse(OpsCommand command) =>
        new(command.Name, command.Description, command.RunsUntilCancelled, [.. command.Arguments.Select(ToItem)]);

    private static OpsArgumentItem ToItem(OpsArgument argument) =>
        new(argument.Name, argument.ShortOption, argument.Description, argument.Required);
}
