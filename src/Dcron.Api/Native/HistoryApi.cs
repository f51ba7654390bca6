using Dcron.Api.Description;
using Dcron.Api.Http;
using Dcron.Api.Views;
using Dcron.Application.Access;
using Dcron.Contracts.Responses;
using Dcron.Core.Executions;
using Dcron.Core.History;
using Dcron.Core.Identity;

namespace Dcron.Api.Native;

/// <summary>Executions of all jobs: a list that can be filtered, and how many there were and will be.</summary>
internal static class HistoryApi
{
    private const string List = "executions";

    private static readonly TimeSpan Day = TimeSpan.FromDays(1);
    private static readonly TimeSpan DefaultStep = TimeSpan.FromMinutes(15);
    private static readonly TimeSpan LongestStep = TimeSpan.FromDays(366);
    private static readonly string[] States = ["open", "ended"];
    private static readonly string[] Triggers = [.. Enum.GetValues<Trigger>().Select(ExecutionResponses.Word)];

    public static void Map(IEndpointRouteBuilder api)
    {
        api.MapGet("/executions", ListAsync).Needs(Right.See)
            .Describe("searchExecutions", """
                Executions of all jobs, without output: first those that are open, then those that have ended, each newest due time
                first. A page may hold fewer than `limit`: the list is over only when `next` is null.
                """)
            .Takes(
                Parameter.Word("state", "`open`: only what is armed, runs or waits. `ended`: only what is recorded.", States),
                Parameter.Words("outcome", "How it ended; may be given more than once.", Enum.GetNames<Outcome>()),
                Parameter.OfText("job", "Only of this job.", "backup"),
                Parameter.OfText("node", "Only with an attempt on this node.", "a"),
                Parameter.Word("trigger", "Why it exists.", Triggers),
                Parameter.Time("from", "Due then or later. A backfilled execution is due when it should have run.", "2026-11-23T00:00:00Z"),
                Parameter.Time("to", "Due then or earlier.", "2026-11-25T00:00:00Z"),
                Parameter.Limit,
                Parameter.Cursor)
            .AnswersList("Execution");
        api.MapGet("/timeline", CountAsync).Needs(Right.See)
            .Describe("showTimeline", """
                How many executions there were, and how many due times are to come, in steps of equal length. An execution counts in
                the step in which it was due, once it has ended.
                """)
            .Takes(
                Parameter.Time("from", "Half a day ago when left out.", "2026-11-24T00:00:00Z"),
                Parameter.Time("to", "A day after `from` when left out.", "2026-11-25T00:00:00Z"),
                Parameter.OfText("step", "The length of a step: a duration of whole seconds, at most `366d`; `15m` when left out. At most 2,000 steps.", "1h"),
                Parameter.OfText("job", "Only of this job.", "backup"))
            .Answers(200, "Timeline");
    }

    private static async Task<IResult> ListAsync(HttpContext http, ExecutionList executions)
    {
        var query = new QueryReader(http.Request, repeatable: ["outcome"], "job", "node", "trigger", "state", "from", "to", "limit", "cursor");
        var wanted = new ExecutionQuery
        {
            Job = query.Job("job"),
            Node = query.Text("node"),
            Outcomes = [.. query.Words("outcome", Enum.GetNames<Outcome>()).Select(Enum.Parse<Outcome>)],
            Trigger = query.Word("trigger", Triggers) is { } word ? Enum.GetValues<Trigger>().First(t => ExecutionResponses.Word(t) == word) : null,
            From = query.Time("from"),
            To = query.Time("to"),
        };
        var state = query.Word("state", States);
        if (wanted.From > wanted.To) query.Wrong("from", "must not be after 'to'");
        if (state == "open" && !wanted.Outcomes.IsEmpty) query.Wrong("outcome", "goes with executions that have ended, and 'state' asks for open ones");
        var limit = query.Number("limit", Parameter.DefaultLimit, 1, Parameter.MaxLimit);
        // A place among those that are open says nothing in a list without them.
        var list = state == "ended" || !wanted.Outcomes.IsEmpty ? "ended " + List : List;
        var place = query.Place(list);
        if (query.Refusal is { } refusal) return refusal;

        var page = await executions.ReadAsync(wanted, open: state != "ended", ended: state != "open", place, limit, http.RequestAborted);
        var next = page.Next is null ? null : Cursor.WriteFiltered(http, list, page.Next);
        return JsonAnswer.List(page.Items.Select(execution => execution.ToResponse(withOutput: false)), next);
    }

    private static async Task<IResult> CountAsync(HttpContext http, Timeline timeline, TimeProvider clock)
    {
        var query = new QueryReader(http.Request, "from", "to", "step", "job");
        var step = query.Duration("step", DefaultStep, TimeSpan.FromSeconds(1));
        if (step > LongestStep) query.Wrong("step", $"must be at most {DurationText.Format(LongestStep)}", "1d");
        // Whole steps, so that whoever asks again a little later sees the same ones.
        var from = query.Time("from") ?? Floor(query.Time("to") - Day ?? clock.GetUtcNow() - (Day / 2), step);
        var to = query.Time("to") ?? from + Day;
        var job = query.Job("job");
        from = Floor(from, TimeSpan.FromSeconds(1));
        if (query.Refusal is null && from >= to) query.Wrong("from", "must be before 'to'");
        else if (query.Refusal is null && (to - from).Ticks > step.Ticks * HistoryChart.MaxSteps)
            query.Wrong("step", $"makes more than {HistoryChart.MaxSteps} steps from 'from' to 'to'; ask for longer steps or a shorter time", "1h");
        if (query.Refusal is { } refusal) return refusal;

        var view = await timeline.ReadAsync(from, to, step, job, http.RequestAborted);
        return JsonAnswer.Streamed(new TimelineResponse(DurationText.Format(view.Step), view.JobsLeftOut, [.. view.Steps.Select(ToResponse)], Next: null));
    }

    private static DateTimeOffset Floor(DateTimeOffset instant, TimeSpan step) => instant.AddTicks(-(instant.UtcTicks % step.Ticks));

    private static TimelineBucket ToResponse(TimelineStep step) => new(
        step.From,
        step.Past.Outcomes.ToDictionary(count => count.Key.ToString(), count => count.Value),
        step.Past.Lateness is { } late ? new StartDelays(late.Median.InMilliseconds(), late.P99.InMilliseconds(), late.Worst.InMilliseconds()) : null,
        step.Planned);
}
