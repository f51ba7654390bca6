using Dcron.Api.Description;
using Dcron.Api.Http;
using Dcron.Api.Views;
using Dcron.Core.Rules;
using Dcron.Core.Schedules;

namespace Dcron.Api.Native;

/// <summary>Endpoints for the next due times of a job or of any schedule.</summary>
internal static class ScheduleApi
{
    internal const int DefaultDueTimeCount = 10;
    internal const int MaxDueTimeCount = 1000;

    internal static readonly Parameter CountParameter = Parameter.Number(
        "count",
        "Maximum number of due times to return.",
        DefaultDueTimeCount,
        1,
        MaxDueTimeCount
    );
    internal static readonly Parameter FromParameter = Parameter.Time(
        "from",
        "Return due times after this time. Defaults to now.",
        "2026-11-24T07:00:00Z"
    );

    // Used when the request has no name. It affects only the schedule's hashed 'H' fields.
    internal static readonly JobId DefaultJobName = JobId.Parse("preview");

    public static void Map(IEndpointRouteBuilder api)
    {
        api.MapGet("/schedule/preview", Preview)
            .Needs(Right.See)
            .Describe("previewSchedule", "Returns the next due times of any schedule, without creating a job.")
            .WithParameters(
                Parameter.FreeText(
                    "schedule",
                    "A schedule, in the same syntax as in a job document.",
                    "0 3 * * MON-FRI"
                ) with
                {
                    IsRequired = true,
                },
                Parameter.FreeText("timezone", "An IANA time zone. Defaults to UTC.", "Europe/Berlin"),
                Parameter.FreeText("name", "The job name, which determines the value of `H`.", "backup"),
                CountParameter,
                FromParameter
            )
            .Returns(200, "SchedulePreview");
        api.MapGet("/jobs/{name}/next", ListDueTimesAsync)
            .Needs(Right.See)
            .Describe("listDueTimes", "Returns the job's next due times, with its calendars applied.")
            .WithParameters(CountParameter, FromParameter)
            .ReturnsList("DueTime")
            .ReturnsProblems(ProblemKind.JobNotFound);
    }

    private static async Task<IResult> ListDueTimesAsync(
        HttpContext http,
        string name,
        IDcronClient client,
        TimeProvider clock
    )
    {
        if (PathNames.Validate(name, out JobId job) is { } badName)
            return badName;
        var query = new QueryReader(http.Request, "count", "from");
        var count = query.GetNumber("count", DefaultDueTimeCount, 1, MaxDueTimeCount);
        var from = query.GetTime("from") ?? clock.GetUtcNow();
        if (query.ValidationError is { } refusal)
            return refusal;

        if (await client.FindJobAsync(job, http.RequestAborted) is not { } view)
            return ApiProblem.NotFound(job);
        var due = GetNextDueTimes(view.Definition.NextDue, from, count, http.RequestAborted);
        return JsonReply.CreateList(due.Select(view.ToDueTimeResponse));
    }

    private static IResult Preview(HttpContext http, TimeProvider clock)
    {
        var query = new QueryReader(http.Request, "schedule", "timezone", "count", "name", "from");
        var text = query.GetRequiredText("schedule", "0 4 * * *");
        var zone = query.GetText("timezone");
        var count = query.GetNumber("count", DefaultDueTimeCount, 1, MaxDueTimeCount);
        var name = ReadJobName(query);
        var from = query.GetTime("from") ?? clock.GetUtcNow();
        Schedule? schedule = null;
        if (text.Length > 0 && !ScheduleParser.TryParse(text, zone, name, out schedule, out var problems))
            foreach (var problem in problems)
                query.AddError(problem.Field, problem.Message, problem.Example);

        if (query.ValidationError is { } refusal)
            return refusal;
        var due = GetNextDueTimes(schedule!.GetNextDueTime, from, count, http.RequestAborted);
        return JsonReply.CreateStreamed(
            new SchedulePreviewResponse(schedule.Text, schedule.TimeZone ?? "UTC", from, due, Next: null)
            {
                Warnings = [.. JobWarnings.ForSchedule(schedule)],
            }
        );
    }

    private static JobId ReadJobName(QueryReader query)
    {
        if (query.GetText("name") is not { } text)
            return DefaultJobName;
        if (JobId.TryParse(text, out var name))
            return name;
        query.AddError("name", "must be " + JobId.WhyInvalid(text), "nightly-backup");
        return DefaultJobName;
    }

    internal static ImmutableArray<DateTimeOffset> GetNextDueTimes(
        Func<DateTimeOffset, DateTimeOffset?> nextAfter,
        DateTimeOffset after,
        int count,
        CancellationToken cancel
    )
    {
        var due = ImmutableArray.CreateBuilder<DateTimeOffset>();
        while (due.Count < count && !cancel.IsCancellationRequested && nextAfter(after) is { } next)
        {
            due.Add(next);
            after = next;
        }

        return due.DrainToImmutable();
    }
}
