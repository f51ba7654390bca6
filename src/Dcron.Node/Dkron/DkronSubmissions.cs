using Dcron.Core.Access;
using Dcron.Node.Access;

namespace Dcron.Node.Dkron;

/// <summary>Whether this node takes new and changed jobs by Dkron's API. As in Dkron it is this node's alone, and forgotten when it restarts.</summary>
internal sealed class DkronSubmissions
{
    private volatile bool paused;

    public bool Paused => paused;

    public static void Map(IEndpointRouteBuilder v1)
    {
        v1.MapGet("/pause", (DkronSubmissions submissions) => Answer(submissions.Paused)).Needs(Right.See);
        v1.MapPost("/pause", (DkronSubmissions submissions, Visit visit) => submissions.SetAsync(visit, pause: true)).Needs(Right.EditAll);
        v1.MapPost("/unpause", (DkronSubmissions submissions, Visit visit) => submissions.SetAsync(visit, pause: false)).Needs(Right.EditAll);
    }

    private async Task<IResult> SetAsync(Visit visit, bool pause)
    {
        var change = new Change(pause ? "submissions.pause" : "submissions.unpause", "dkron/submissions");
        return await visit.ChangeAsync(Right.EditAll, change, () => Task.FromResult(Answer(paused = pause)), CancellationToken.None);
    }

    private static DkronReply Answer(bool paused) => DkronReply.Json(StatusCodes.Status200OK, json =>
    {
        json.WriteStartObject();
        json.WriteBoolean("paused"u8, paused);
        json.WriteEndObject();
    });
}
