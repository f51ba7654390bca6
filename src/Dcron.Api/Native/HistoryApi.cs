using Dcron.Api.Description;
using Dcron.Api.Http;
using Dcron.Api.Views;

namespace Dcron.Api.Native;

/// <summary>Endpoints that search the executions of all jobs and count them over time.</summary>
internal static class HistoryApi
{
    private const string CursorScope = "executions";

    private static readonly TimeSpan DefaultTimelineRange = TimeSpan.FromDays(1);
    private static readonly TimeSpan DefaultTimelineStep = TimeSpan.FromMinutes(15);
    private static readonly TimeSpan MaxTimelineStep = TimeSpan.FromDays(366);
    private static readonly string[] StateFilterValues = ["open", "ended"];
    private static readonly string[] TriggerFilterValues =
    [
        .. Enum.GetValues<Trigger>().Select(ExecutionResponses.ToApiName),
    ];

    public static void Map(IEndpointRouteBuilder api)
    {
        api.MapGet("/executions", ListAsync)
            .Needs(Right.See)
            .Describe(
                "searchExecutions",
                """
                Searches the executions of all jobs, without output. Unfinished executions come first, then finished ones, each sorted by newest due
                time. A page may have fewer than `limit` items; continue until `next` is null.
                """
            )
            .WithParameters(
                Parameter.Choice(
                    "state",
                    "`open`: only armed, running or waiting executions. `ended`: only finished executions in the history.",
                    StateFilterValues
                ),
                Parameter.MultipleChoice("outcome", "Filter by outcome. Can be repeated.", Enum.GetNames<Outcome>()),
                Parameter.FreeText("job", "Filter by job.", "backup"),
                Parameter.FreeText("node", "Only executions with an attempt on this node.", "a"),
                Parameter.Choice("trigger", "Filter by trigger.", TriggerFilterValues),
                Parameter.Time(
                    "from",
                    "Earliest due time, inclusive. A backfilled execution has its original due time.",
                    "2026-11-23T00:00:00Z"
                ),
                Parameter.Time("to", "Latest due time, inclusive.", "2026-11-25T00:00:00Z"),
                ExecutionsApi.SummaryParameter,
                Parameter.Limit,
                Parameter.Cursor
            )
            .ReturnsList("Execution");
        api.MapGet("/timeline", ShowTimelineAsync)
            .Needs(Right.See)
            .Describe(
                "showTimeline",
                """
                Returns the number of past executions and upcoming due times in equal time steps. An execution is counted once it has finished, in the
                step in which it was due.
                """
            )
            .WithParameters(
                Parameter.Time("from", "Start of the time range. Defaults to 12 hours ago.", "2026-11-24T00:00:00Z"),
                Parameter.Time("to", "End of the time range. Defaults to a day after `from`.", "2026-11-25T00:00:00Z"),
                Parameter.FreeText(
                    "step",
                    "The step length in whole seconds, at most `366d`. Defaults to `15m`. The range can have up to 2,000 steps.",
                    "1h"
                ),
                Parameter.FreeText("job", "Filter by job.", "backup")
            )
            .Returns(200, "Timeline");
    }

    private static async Task<IResult> ListAsync(HttpContext http, ExecutionListReader executions)
    {
        string[] known = ["job", "node", "trigger", "state", "from", "to", "summary", "limit", "cursor"];
        var query = new QueryReader(http.Request, repeatable: ["outcome"], known);
        var wanted = new ExecutionQuery
        {
            Job = query.GetJobId("job"),
            Node = query.GetText("node"),
            Outcomes = [.. query.GetChoices("outcome", Enum.GetNames<Outcome>()).Select(Enum.Parse<Outcome>)],
            Trigger = query.GetChoice("trigger", TriggerFilterValues) is { } word
                ? Enum.GetValues<Trigger>().First(t => ExecutionResponses.ToApiName(t) == word)
                : null,
            From = query.GetTime("from"),
            To = query.GetTime("to"),
            Summarized = query.GetFlag("summary"),
        };
        var state = query.GetChoice("state", StateFilterValues);
        if (wanted.From > wanted.To)
            query.AddError("from", "must not be after 'to'");
        if (state == "open" && !wanted.Outcomes.IsEmpty)
            query.AddError("outcome", "applies only to finished executions and cannot be combined with state=open");
        var limit = query.GetNumber("limit", Parameter.DefaultLimit, 1, Parameter.MaxLimit);
        // A list of only finished executions has its own cursor scope, because the cursors of lists with unfinished
        // executions are not valid for it.
        var list = state == "ended" || !wanted.Outcomes.IsEmpty ? "ended " + CursorScope : CursorScope;
        var position = query.GetCursorPosition(list);
        if (query.ValidationError is { } refusal)
            return refusal;

        var open = state != "ended";
        var ended = state != "open";
        var page = await executions.ReadAsync(wanted, open, ended, position, limit, http.RequestAborted);
        var next = page.Next is null ? null : Cursor.EncodeForFilteredList(http, list, page.Next);
        return JsonReply.CreateList(page.Items.Select(execution => execution.ToResponse(withOutput: false)), next);
    }

    private static async Task<IResult> ShowTimelineAsync(HttpContext http, Timeline timeline, TimeProvider clock)
    {
        var query = new QueryReader(http.Request, "from", "to", "step", "job");
        var step = query.GetDuration("step", DefaultTimelineStep, TimeSpan.FromSeconds(1));
        if (step > MaxTimelineStep)
            query.AddError("step", $"must be at most {DurationText.Format(MaxTimelineStep)}", "1d");
        // Align to whole steps, so that a slightly later request gets the same buckets.
        var from = query.GetTime("from")
            ?? RoundDownToStep(
                query.GetTime("to") - DefaultTimelineRange ?? clock.GetUtcNow() - (DefaultTimelineRange / 2),
                step
            );
        var to = query.GetTime("to") ?? from + DefaultTimelineRange;
        var job = query.GetJobId("job");
        from = RoundDownToStep(from, TimeSpan.FromSeconds(1));
        if (query.ValidationError is null && from >= to)
            query.AddError("from", "must be before 'to'");
        else if (query.ValidationError is null && (to - from).Ticks > step.Ticks * HistoryChart.MaxSteps)
            query.AddError(
                "step",
                $"gives more than {HistoryChart.MaxSteps} steps between 'from' and 'to'; use a longer step or a shorter range",
                "1h"
            );
        if (query.ValidationError is { } refusal)
            return refusal;

        var view = await timeline.ReadAsync(from, to, step, job, http.RequestAborted);
        return JsonReply.CreateStreamed(
            new TimelineResponse(
                DurationText.Format(view.StepDuration),
                view.OmittedJobCount,
                [.. view.Steps.Select(ToResponse)],
                Next: null
            )
        );
    }

    private static DateTimeOffset RoundDownToStep(DateTimeOffset instant, TimeSpan step) =>
        instant.AddTicks(-(instant.UtcTicks % step.Ticks));

    private static TimelineBucket ToResponse(TimelineStep step) =>
        new(
            step.From,
            step.PastExecutions.Outcomes.ToDictionary(count => count.Key.ToString(), count => count.Value),
            step.PastExecutions.Lateness is { } late
                ? new StartDelays(
                    late.Median.FormatMilliseconds(),
                    late.P99.FormatMilliseconds(),
                    late.Worst.FormatMilliseconds()
                )
                : null,
            step.FutureDueTimeCount
        );
}
