using System.Diagnostics.CodeAnalysis;
using Dcron.Api.Description;
using Dcron.Api.Http;
using Dcron.Api.Views;

namespace Dcron.Api.Native;

/// <summary>Previews an unsaved job: its due times and the nodes that could run it.</summary>
internal static class PreviewApi
{
    public static void Map(IEndpointRouteBuilder api) =>
        api.MapPost("/preview", PreviewAsync)
            .Needs(Right.See)
            .Describe(
                "previewJob",
                """
                Previews a job without saving it: its due times under the current calendars and blackouts, and the nodes that could run it now. `name` and
                `work` are optional.
                """
            )
            .WithParameters(ScheduleApi.CountParameter, ScheduleApi.FromParameter)
            .WithBody("PreviewRequest")
            .Returns(200, "JobPreview");

    private static async Task<IResult> PreviewAsync(
        HttpContext http,
        IDcronClient client,
        JobWarningProvider warner,
        TimeProvider clock
    )
    {
        var query = new QueryReader(http.Request, "count", "from");
        var count = query.GetNumber("count", ScheduleApi.DefaultDueTimeCount, 1, ScheduleApi.MaxDueTimeCount);
        var from = query.GetTime("from") ?? clock.GetUtcNow();
        if (query.ValidationError is { } refusal)
            return refusal;
        using var body = await JsonBody.ReadAsync(http.Request);
        if (body.Error is { } badBody)
            return badBody;
        if (!TryReadDraftJob(body.Root, out var job, out var problems))
            return ApiProblem.InvalidDocument(problems);

        var calendars = await LoadCalendarsAsync(client, job, http.RequestAborted);
        if (job.Calendars.Except(calendars.All.Keys).ToList() is { Count: > 0 } missing)
            return ApiProblem.InvalidDocument([
                .. missing.Select(c => new Problem("calendars", $"refers to calendar '{c}', which does not exist")),
            ]);
        var bound = job.BindCalendars(calendars);
        var due = ScheduleApi.GetNextDueTimes(bound.NextDue, from, count, http.RequestAborted);
        var nodes = await client.ListNodesAsync(http.RequestAborted);
        var candidates = FindCandidateNodes(job.EffectiveTarget, nodes, clock.GetUtcNow());
        var warnings = await warner.GetWarningsAsync(job, http.RequestAborted);
        return JsonReply.CreateStreamed(
            new JobPreviewResponse(
                job.Schedule.Text,
                job.Schedule.TimeZone ?? "UTC",
                from,
                candidates.ToResponse(),
                warnings,
                [.. due.Select(bound.ToDueTimeResponse)],
                Next: null
            )
        );
    }

    /// <summary>Name and work are optional: only 'H' and jitter use the name, and a preview ignores the work.</summary>
    internal static bool TryReadDraftJob(
        JsonElement root,
        [NotNullWhen(true)] out JobDefinition? job,
        out IReadOnlyList<Problem> problems
    )
    {
        using var document = JsonText.FindMember(root, "work") is null ? CopyWithPlaceholderWork(root) : null;
        var name = JsonText.FindMember(root, "name") is null ? ScheduleApi.DefaultJobName : (JobId?)null;
        return JobDocument.TryRead(document?.RootElement ?? root, name, out job, out problems);
    }

    // Copies the other members verbatim, and replaces a missing or null "work" with a no-op.
    private static JsonDocument CopyWithPlaceholderWork(JsonElement root)
    {
        var members = root.EnumerateObject().Select(member => member.ToString());
        var others = members.Where(member => !member.StartsWith("\"work\"", StringComparison.Ordinal));
        return JsonDocument.Parse("{" + string.Join(',', others.Prepend("\"work\":{\"kind\":\"noop\"}")) + "}");
    }

    private static async Task<CalendarCatalogue> LoadCalendarsAsync(
        IDcronClient client,
        JobDefinition job,
        CancellationToken cancel
    )
    {
        var known = new List<CalendarDefinition>();
        var all = await client.ListCalendarsAsync(cancel);
        foreach (var calendar in all.Where(c => c.Blackout || job.Calendars.Contains(c.Name)))
            if (await client.FindCalendarAsync(calendar.Name, cancel) is { } definition)
                known.Add(definition);
        return CalendarCatalogue.Create(0, known);
    }

    private static Candidates FindCandidateNodes(Target target, ImmutableArray<NodeView> nodes, DateTimeOffset now)
    {
        var executors = nodes
            .Where(n => n.Roles.Contains(NodeRoles.Executor))
            .ToDictionary(n => n.Name, n => new RosterChange(now, n.Name, GetNodeAvailability(n), n.Tags));
        return Candidates.Evaluate(target, executors, nodes.Select(n => n.Name), _ => null);
    }

    private static NodeStanding GetNodeAvailability(NodeView node) =>
        node switch
        {
            { Drain: not null } => NodeStanding.Draining,
            { Status: NodeStatus.Up } => NodeStanding.Able,
            { Status: NodeStatus.Leaving or NodeStatus.Exiting } => NodeStanding.Draining,
            { Status: NodeStatus.Joining or NodeStatus.WeaklyUp } => NodeStanding.Unheard,
            _ => NodeStanding.Unreachable,
        };
}
