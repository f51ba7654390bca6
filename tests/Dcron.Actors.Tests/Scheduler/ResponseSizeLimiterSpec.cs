using System.Collections.Immutable;
using Akka.Event;
using Dcron.Actors.Protocol;
using Dcron.Actors.Scheduler;
using Dcron.Actors.Tests.Projection;
using Dcron.Actors.Wire;
using Dcron.Core.Executions;
using Dcron.Core.Executor;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;

namespace Dcron.Actors.Tests.Scheduler;

public sealed class ResponseSizeLimiterSpec
{
    private static readonly JobView Oversized = Job("huge", 5_000_000);

    [Fact]
    public void A_page_of_jobs_is_cut_at_the_message_size_limit()
    {
        var page = FitAndAssertSize<JobsListed>(
            new JobsListed([.. "abcde".Select(name => Job($"{name}", 1_000_000))], More: false)
        );

        Assert.Equal(("a b c", true), (SampleJobViews.Names(page.Items), page.More));
    }

    [Fact]
    public void A_page_of_deleted_jobs_is_cut_at_the_message_size_limit()
    {
        ImmutableArray<EarlierDefinition> document =
        [
            new EarlierDefinition(1, SampleJobViews.Noon, ImmutableArray.Create(new byte[1_000_000])),
        ];
        var deleted = "abcde".Select(name => new DeletedJob(
            JobId.Parse($"{name}"),
            SampleJobViews.Noon,
            null,
            document
        ));

        var page = FitAndAssertSize<JobsListed>(new JobsListed([], More: false) { Deleted = [.. deleted] });

        Assert.Equal((3, true), (page.Deleted.Length, page.More));
    }

    [Fact]
    public void An_oversized_job_does_not_block_the_list_or_the_feed()
    {
        Assert.Equal(
            "a z",
            SampleJobViews.Names(
                FitAndAssertSize<JobsListed>(new JobsListed([Job("a", 1), Oversized, Job("z", 1)], More: false)).Items
            )
        );
        Assert.Empty(
            ResponseSizeLimiter.FitToMessageSize(new JobsUpdate(1, 0, 1, 1, [Oversized], []), NoLogger.Instance).Jobs
        );
    }

    [Fact]
    public void A_query_for_an_oversized_job_is_rejected_with_advice() =>
        Assert.Contains(
            "node of the active scheduler",
            FitAndAssertSize<JobReply.Refused>(new JobFound(Oversized)).Reason,
            StringComparison.Ordinal
        );

    [Fact]
    public void Truncates_long_execution_reasons_and_keeps_the_definition_intact()
    {
        var job = Job("a", 1_000_000);
        var result = new AttemptResult(Outcome.Failed, null, new string('x', 64_000), null, SampleJobViews.Noon);
        ImmutableArray<ExecutionView> executions =
        [
            .. from second in Enumerable.Range(0, 100)
            let id = ExecutionId.Scheduled(job.Definition.Name, SampleJobViews.Noon.AddSeconds(second))
            select new ExecutionView(
                id,
                Trigger.Schedule,
                1,
                [new AttemptView(new AttemptId(id, "n1", 1), AttemptState.Ended, id.Due, null, result)]
            ),
        ];

        var found = FitAndAssertSize<JobFound>(
            new JobFound(job with { OpenExecutions = executions }) { Closed = executions }
        );

        Assert.Equal(
            (job.Definition, 100, 100),
            (found.Job!.Definition, found.Job.OpenExecutions.Length, found.Closed.Length)
        );
    }

    [Fact]
    public void Reports_are_split_by_their_encoded_size()
    {
        var result = new AttemptResult(Outcome.Failed, null, new string('語', 20_000), null, SampleJobViews.Noon);
        var id = ExecutionId.Scheduled(JobId.Parse("a"), SampleJobViews.Noon);
        List<Report> reports =
        [
            .. Enumerable.Range(1, 100).Select(number => new Report.Finished(new AttemptId(id, "n1", number), result)),
        ];

        var batches = MessageBudget.SplitIntoBatches(reports, 500, MessageSize.Of).ToList();

        Assert.Equal(reports, batches.SelectMany(batch => batch));
        Assert.All(batches, batch =>
            Assert.InRange(MessageSize.OfMessage(new ReportBatch(1, default, batch)), 1, MessageSize.TargetBatchBytes)
        );
    }

    private static JobView Job(string name, int bytes) => SampleJobViews.Job(name, new string('x', bytes));

    private static T FitAndAssertSize<T>(object answer)
    {
        var fitted = ResponseSizeLimiter.FitToMessageSize(answer, NoLogger.Instance);
        Assert.InRange(MessageSize.OfMessage(fitted), 1, MessageSize.MaxBytes);
        return Assert.IsType<T>(fitted);
    }
}
