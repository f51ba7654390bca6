using System.Collections.Immutable;
using Dcron.Actors.Client;
using Dcron.Actors.Projection;
using Dcron.Api.Description;
using Dcron.Api.Http;
using Dcron.Api.Views;
using Dcron.Application.Access;
using Dcron.Application.Changes;
using Dcron.Contracts.Errors;
using Dcron.Core.Changes;
using Dcron.Core.Identity;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;

namespace Dcron.Api.Native;

/// <summary>Changes that are foreseen, made and undone by programs.</summary>
internal static class ChangesApi
{
    private static readonly Parameter DryRun = Parameter.Flag("dryRun", "Change nothing, and tell what it would do in the next 24 hours.");

    public static void Map(IEndpointRouteBuilder api)
    {
        api.MapPost("/changes", MakeAsync).Needs(Right.Operate)
            .Describe("makeChange", """
                Edits, pauses, resumes, deletes or spreads many jobs, saves a calendar or drains a node, so that it can be undone. It is
                answered when all is done, and goes on if the connection is lost. A job that refuses holds up no other: see `state` and `refused`.
                """)
            .Takes(DryRun)
            .Body("ChangeRequest")
            .Answers(200, "Forecast", "With `dryRun`.")
            .Answers(201, "MadeChange")
            .Refuses(ProblemKind.JobNotFound, ProblemKind.NodeNotFound, ProblemKind.ClusterRefused, ProblemKind.Refused);
        api.MapGet("/changes", List).Needs(Right.Operate)
            .Describe("listChanges", """
                The changes that this node can undo, the latest first. They are those made by `POST /api/changes` and in the web UI since it
                started, by callers who may do no more than this one.
                """)
            .AnswersList("MadeChange");
        api.MapPost("/changes/{id}/undo", UndoAsync).Needs(Right.Operate)
            .Describe("undoChange", "Takes a change back, but for what somebody has changed since. Asked again, it tries what was left.")
            .Takes(DryRun)
            .Answers(200, "Forecast", "With `dryRun`.")
            .Answers(201, "MadeChange")
            .Refuses(ProblemKind.ChangeNotFound);
    }

    private static IResult List(HttpContext http, ChangeService service) =>
        QueryReader.RefuseAny(http.Request) is { } refusal ? refusal : new JsonList<MadeChange>([.. service.Recent], null, ChangeJson.Write);

    private static async Task<IResult> MakeAsync(
        HttpContext http, ChangeService service, CallerContext access, IJobProjection projection, IDcronClient client, TimeProvider clock)
    {
        var (query, cancel) = (new QueryReader(http.Request, "dryRun"), http.RequestAborted);
        var isDry = query.Flag("dryRun");
        if (query.Refusal is { } refusal) return refusal;
        using var body = await JsonBody.ReadAsync(http.Request);
        if (body.Refusal is { } badBody) return badBody;
        if (!ChangeRequest.TryRead(body.Root, clock.GetUtcNow(), out var asked, out var problems)) return ApiProblem.InvalidDocument(problems);
        if (asked.Edit is { Fields: "" }) return ApiProblem.InvalidDocument([new Problem("set", "sets nothing", """{"timeout": "10m"}""")]);
        access.Demand(asked.Needs);

        var picture = await projection.FreshAsync(cancel);
        if (asked.Jobs?.RemoveAll(job => picture.Find(job) is not null) is [var missing, ..]) return ApiProblem.NotFound(missing);
        if (asked.Node is { } node && WhyNotDrained(node, await client.ListNodesAsync(cancel)) is { } noWorker) return noWorker;
        var jobs = asked.Jobs?.Select(job => picture.Find(job)!)
            ?? picture.Select(JobQuery.All with { Text = asked.Search, Label = asked.Label }, 0, int.MaxValue).Items;
        var chosen = jobs.Select(job => job.Definition.Name).ToHashSet();
        var spread = asked.Hour is { } hour ? await service.SpreadAsync(hour, job => chosen.Contains(job.Name), cancel) : null;
        var proposal = spread?.Proposal ?? Propose(asked, jobs);
        if (isDry) return ChangeJson.Forecast(proposal, await service.ForeseeAsync(proposal, cancel), spread, undoes: null);
        if (asked.Fingerprint is { } seen && seen != proposal.Fingerprint())
            return new ApiProblem(ProblemKind.Refused, "It would no longer do what the dry run showed, so nothing was done. Look at it again.");
        return await EndAsync(service.Make(proposal, asked.By), cancel);
    }

    private static async Task<IResult> UndoAsync(HttpContext http, string id, ChangeService service, CallerContext access)
    {
        var query = new QueryReader(http.Request, "dryRun");
        var isDry = query.Flag("dryRun");
        if (query.Refusal is { } refusal) return refusal;
        if (await TextMembers.ReadAsync(http.Request) is { Refusal: { } badBody }) return badBody;
        if (service.Recent.FirstOrDefault(one => id == "latest" ? one.Caller.Subject == access.Caller!.Subject : one.Id == id) is not { } change)
        {
            return new ApiProblem(
                ProblemKind.ChangeNotFound,
                $"This node knows no change '{Excerpt.Of(id)}'. A change is undone through the node that made it, until that node restarts.");
        }

        if (isDry) return ChangeJson.Forecast(change.Reverse, await service.ForeseeAsync(change.Reverse, http.RequestAborted), spread: null, change);
        await service.UndoAsync(change);
        return await EndAsync(change, http.RequestAborted);
    }

    private static async Task<IResult> EndAsync(MadeChange change, CancellationToken cancel)
    {
        await change.Latest.Ended.WaitAsync(cancel);
        return new JsonAnswer(StatusCodes.Status201Created, json => ChangeJson.Write(json, change));
    }

    private static Proposal Propose(ChangeRequest asked, IEnumerable<JobView> jobs) => asked.Action switch
    {
        "edit" => Proposal.Edit(jobs, asked.Edit!),
        "pause" => Proposal.Pause(jobs, asked.Reason, asked.By, asked.Until),
        "resume" => Proposal.Resume(jobs),
        "delete" => Proposal.Delete(jobs),
        "calendar" => Proposal.PutCalendar(asked.Calendar!),
        "drain" => Proposal.Drain(asked.Node!, asked.Reason, asked.By),
        _ => throw new ArgumentOutOfRangeException(nameof(asked), asked.Action, "This action has no proposal."),
    };

    private static ApiProblem? WhyNotDrained(string name, ImmutableArray<NodeView> nodes) =>
        nodes.FirstOrDefault(one => one.Name == name) is not { } node ? NodesApi.NotFound(name, nodes)
        : node.Roles.Contains(NodeRoles.Executor) ? null
        : new ApiProblem(ProblemKind.ClusterRefused, $"Node '{name}' has no role executor: it runs no work that could be drained.");
}
