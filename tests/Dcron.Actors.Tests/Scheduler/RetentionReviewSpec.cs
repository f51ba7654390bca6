using Akka.Actor;
using Dcron.Actors.History;
using Dcron.Actors.Protocol;
using Dcron.Actors.Scheduler;
using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Executor;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;

namespace Dcron.Actors.Tests.Scheduler;

public sealed class RetentionReviewSpec(ITestOutputHelper output) : PartitionTest(output)
{
    private static readonly JobId Name = JobId.Parse("a");

    [Fact]
    public async Task Sends_a_lowered_retention_limit_of_an_idle_job_and_the_existing_jobs_to_the_history()
    {
        var partition = await StartAsync();
        ConnectNode1(partition);
        await PutAsync(partition, Job("a", "@manually"));
        var run = (await AskAndExpectAsync<JobReply.RunAccepted>(partition, new JobCommand.Run(Name, "m1"))).Execution;
        SendReports(
            partition,
            new Report.Finished(new AttemptId(run, "n1", 1), new AttemptResult(Outcome.Succeeded, 0, "", Noon, Noon))
        );
        await PutAsync(partition, Job("never-ran", "@manually"));
        var history = CreateTestProbe();
        IActorRef[] partitions = [partition];
        var review = Sys.ActorOf(Props.Create(() => new RetentionReview(partitions, history.Ref, Clock)));
        await review.Ask<ActorIdentity>(new Identify(null), Until.Patience, TestContext.Current.CancellationToken);

        await AdvanceToAsync(partition, Noon.AddSeconds(1));
        await PutAsync(partition, Job("a", "@manually") with { History = new HistoryPolicy(1, null) });
        await AdvanceToAsync(partition, Noon.AddSeconds(61));

        var told = await history.ExpectMsgAsync<TrimJobs>(
            Until.Patience,
            cancellationToken: TestContext.Current.CancellationToken
        );
        Assert.Equal(new HistoryPolicy(1, null), told.Jobs[Name]);
        var sweep = await history.ExpectMsgAsync<TrimDeletedJobs>(
            Until.Patience,
            cancellationToken: TestContext.Current.CancellationToken
        );
        Assert.Equal(Name, Assert.Single(sweep.ExistingJobs));
    }

    [Fact]
    public void The_retention_of_an_idle_job_is_checked_once_a_day()
    {
        var ended = new LastOutcome(ExecutionId.Scheduled(Name, Noon), Outcome.Succeeded, "", Noon);
        var job = new JobState
        {
            Definition = Job("a", "@manually"),
            Revision = 1,
            CreatedAt = Noon,
            UpdatedAt = Noon,
            Cursor = Noon,
            Last = [ended],
        };
        var minutes = Enumerable.Range(60, 3 * 24 * 60).Select(minute => Noon.AddMinutes(minute));

        Assert.Equal(3, minutes.Count(after => RetentionReview.IsReviewDue(job, after, after.AddMinutes(1))));
        Assert.False(
            RetentionReview.IsReviewDue(job, Noon.AddMinutes(-1), Noon),
            "A job that was only created would be trimmed."
        );
    }
}
