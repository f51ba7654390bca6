using Dcron.Api.Http;

namespace Dcron.Api.Dkron;

/// <summary>Pauses job saves through the Dkron API. As in Dkron, it is per node and ends on restart.</summary>
internal sealed class DkronSubmissions
{
    private volatile bool isPaused;

    public bool IsPaused => isPaused;

    public static void Map(IEndpointRouteBuilder v1)
    {
        v1.MapGet("/pause", (DkronSubmissions submissions) => ToReply(submissions.IsPaused)).Needs(Right.See);
        v1.MapPost("/pause", (DkronSubmissions submissions, CallerContext access) =>
                submissions.SetPausedAsync(access, pause: true)
            )
            .Needs(Right.EditAll);
        v1.MapPost("/unpause", (DkronSubmissions submissions, CallerContext access) =>
                submissions.SetPausedAsync(access, pause: false)
            )
            .Needs(Right.EditAll);
    }

    private async Task<IResult> SetPausedAsync(CallerContext access, bool pause)
    {
        var change = new Change(pause ? "submissions.pause" : "submissions.unpause", "dkron/submissions");
        return await access.RunAuthorizedChangeAsync(
            Right.EditAll,
            change,
            () => Task.FromResult(ToReply(isPaused = pause)),
            CancellationToken.None
        );
    }

    private static DkronReply ToReply(bool paused) => DkronReply.Json(StatusCodes.Status200OK, json =>
        {
            json.WriteStartObject();
            json.WriteBoolean("paused"u8, paused);
            json.WriteEndObject();
        });
}
