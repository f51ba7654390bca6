using System.Text.Json;
using Akka.Actor;
using Dcron.Actors.Client;
using Dcron.Api.Description;
using Dcron.Api.Http;
using Dcron.Application.Access;
using Dcron.Application.Errors;
using Dcron.Application.Events;
using Dcron.Application.Nodes;
using Dcron.Contracts.Errors;
using Dcron.Core.Identity;
using Dcron.Core.Primitives;

namespace Dcron.Api.Ops;

/// <summary>The commands for operators over HTTP: what there is, and one line of them.</summary>
internal static class OpsApi
{
    public static void Map(IEndpointRouteBuilder api)
    {
        api.MapGet("/ops", List).Needs(Right.See)
            .Describe("listOpsCommands", "The commands for operators, in palettes, with their arguments.")
            .AnswersList("OpsPalette");
        api.MapPost("/ops", RunAsync).DisableRateLimiting().Needs(Right.See)
            .Describe("runOpsCommand", "Runs one command for operators, and answers with lines for people, each as it comes.")
            .Body("OpsLine")
            .Answers(200, "OpsText", type: "text/plain")
            .Refuses(ProblemKind.OpsRefused);
    }

    /// <summary>The console with all palettes of this node.</summary>
    public static OpsConsole ConsoleOf(IServiceProvider services)
    {
        var (client, nodes) = (services.GetRequiredService<IDcronClient>(), services.GetRequiredService<NodeService>());
        return new OpsConsole(
        [
            ClusterPalette.Of(client, nodes, services.GetRequiredService<UpdateRing>(), services.GetService<ActorSystem>()),
            DcronPalette.Of(client, nodes),
            ActorPalette.Of(services.GetService<ActorSystem>()),
            LogPalette.Of(services.GetRequiredService<LogRing>()),
        ]);
    }

    private static IResult List(HttpContext http, OpsConsole console) =>
        QueryReader.RefuseAny(http.Request) ?? (IResult)new JsonList<OpsPalette>(console.Palettes, next: null, Write);

    private static async Task<IResult> RunAsync(HttpContext http, CallerContext access, OpsConsole console, IHostApplicationLifetime lifetime)
    {
        if (QueryReader.RefuseAny(http.Request) is { } refusal) return refusal;
        var body = await TextMembers.ReadAsync(http.Request, "line");
        if (body.Refusal is { } badBody) return badBody;
        if (body["line"] is not { } line) return ApiProblem.InvalidDocument([new Problem("line", "is missing", "cluster show")]);
        try
        {
            var (command, values) = console.Read(line);
            access.Demand(command.Right, new Change("request", $"ops/{command.Name}"));
            return await OpsAnswer.BeginAsync(command, values, http.RequestAborted, lifetime.ApplicationStopping);
        }
        catch (RefusalException refused) when (!refused.IsDenial)
        {
            return new ApiProblem(ProblemKind.OpsRefused, refused.Message);
        }
    }

    private static void Write(Utf8JsonWriter json, OpsPalette palette)
    {
        json.WriteStartObject();
        json.WriteString("name"u8, palette.Name);
        json.WriteString("description"u8, palette.Description);
        json.WriteStartArray("commands"u8);
        foreach (var command in palette.Commands)
        {
            json.WriteStartObject();
            json.WriteString("name"u8, command.Name);
            json.WriteString("description"u8, command.Description);
            json.WriteBoolean("endless"u8, command.IsEndless);
            json.WriteStartArray("arguments"u8);
            foreach (var argument in command.Arguments)
            {
                json.WriteStartObject();
                json.WriteString("name"u8, argument.Name);
                json.WriteString("switch"u8, argument.Switch);
                json.WriteString("description"u8, argument.Description);
                json.WriteBoolean("required"u8, argument.Required);
                json.WriteEndObject();
            }

            json.WriteEndArray();
            json.WriteEndObject();
        }

        json.WriteEndArray();
        json.WriteEndObject();
    }
}
