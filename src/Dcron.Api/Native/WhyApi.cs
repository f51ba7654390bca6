using Dcron.Api.Http;
using Dcron.Api.Views;
using Dcron.Application.Health;
using Dcron.Core.Findings;
using Dcron.Core.Rules;

namespace Dcron.Api.Native;

/// <summary>Explains why a job did or did not run.</summary>
internal static class WhyApi
{
    public static async Task<IResult> ExplainRunsAsync(
        HttpContext http,
        string name,
        IDcronClient client,
        JobWarningProvider warner,
        TimeProvider clock
    )
    {
        if (PathNames.Validate(name, out JobId job) is { } badName)
            return badName;
        var query = new QueryReader(http.Request, "at", "from", "to");
        var question = new WhyQuestion(query.GetTime("at"), query.GetTime("from"), query.GetTime("to"));
        if (query.ValidationError is null && question.At is not null && (question.From ?? question.To) is not null)
            query.AddError("at", "cannot be combined with 'from' or 'to'");
        if (query.ValidationError is null && question.From > (question.To ?? clock.GetUtcNow()))
            query.AddError("from", "must not be after 'to', which defaults to now");
        if (query.ValidationError is { } refusal)
            return refusal;

        try
        {
            return await client.ExplainRunsAsync(job, question, http.RequestAborted) is { } answer
                ? JsonReply.Create(ToResponse(answer, await warner.ReadBlockersAsync(http.RequestAborted)))
                : ApiProblem.NotFound(job);
        }
        catch (TooManyDueTimesException)
        {
            query.AddError("from", ExecutionsApi.RangeTooLongMessage);
            return query.ValidationError!;
        }
    }

    private static WhyResponse ToResponse(WhyAnswer answer, JobBlockers blockers) =>
        new(
            answer.Job.Definition.Name.Value,
            answer.Job.Definition.Schedule.Text,
            answer.Job.Definition.Schedule.TimeZone ?? "UTC",
            answer.NextDueTime,
            answer.CurrentBlockers,
            answer.RequestedInstant,
            answer.NothingDueReasons,
            [.. answer.Entries.Select(entry => entry.ToResponse())]
        )
        {
            Finding = JobFindings.Evaluate(answer.Job, blockers.FindBlockingProblem(answer.Job))?.Finding.ToResponse(),
        };
}
