using Dcron.Actors.History;
using Dcron.Actors.History.Packs;
using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Primitives;
using static Dcron.Actors.Tests.History.HistoryRecords;

namespace Dcron.Actors.Tests.History;

public sealed class TrimPlanSpec
{
    private readonly TrimPlan plan = new();

    [Fact]
    public void A_job_is_trimmed_after_writing_a_tenth_of_its_retention_count()
    {
        for (var i = 0; i < 99; i++)
            plan.RecordAttempt(Attempt(i), Noon);
        Assert.False(PlansTrimAt(Noon.AddMinutes(1)));
        plan.RecordAttempt(Attempt(99), Noon);
        Assert.True(PlansTrimAt(Noon.AddMinutes(2)));
        Assert.Equal(HistoryPolicy.Default, plan.Dequeue(10)[Backup]);
        Assert.False(PlansTrimAt(Noon.AddHours(9)));
    }

    [Fact]
    public void A_job_that_rarely_writes_is_trimmed_after_an_hour()
    {
        plan.RecordAttempt(Attempt(0), Noon);
        Assert.False(PlansTrimAt(Noon.AddMinutes(59)));
        Assert.True(PlansTrimAt(Noon.AddMinutes(60)));
    }

    [Theory]
    [InlineData(20, 2)]
    [InlineData(7_200, 720)]
    [InlineData(86_400, 3_600)]
    public void A_job_is_trimmed_within_a_tenth_of_its_maximum_retention_age(int maxAge, int wait)
    {
        plan.RecordAttempt(Attempt(0, keep: new HistoryPolicy(1_000, TimeSpan.FromSeconds(maxAge))), Noon);
        Assert.False(PlansTrimAt(Noon.AddSeconds(wait - 1)));
        Assert.True(PlansTrimAt(Noon.AddSeconds(wait)));
    }

    [Fact]
    public void A_trim_request_trims_the_job_once_with_its_new_retention_limits()
    {
        plan.RequestTrim(new Dictionary<JobId, HistoryPolicy> { [Backup] = new(5, null) });

        Assert.True(PlansTrimAt(Noon));
        Assert.Equal(new HistoryPolicy(5, null), plan.Dequeue(10)[Backup]);
        Assert.False(PlansTrimAt(Noon.AddHours(9)));
    }

    // When an upstream job cannot notify a dependent job, it writes skips for that job, and these carry no retention
    // policy.
    [Fact]
    public void Skips_without_a_retention_policy_do_not_trigger_trimming()
    {
        for (var i = 0; i < 500; i++)
            plan.RecordSkip(Skip(i) with { Keep = null }, Noon);
        Assert.False(PlansTrimAt(Noon.AddDays(1)));
    }

    // A job with no eligible node writes only skips.
    [Fact]
    public void Skips_with_a_retention_policy_trigger_trimming()
    {
        for (var i = 0; i < 50; i++)
            plan.RecordSkip(Skip(i) with { Keep = new HistoryPolicy(500, null) }, Noon);
        Assert.True(PlansTrimAt(Noon.AddMinutes(1)));
        Assert.Equal(500, plan.Dequeue(10).Values.Single().Keep);
    }

    [Fact]
    public void Returns_jobs_in_batches_and_requeues_unfinished_ones()
    {
        for (var i = 0; i < 5; i++)
            plan.RecordAttempt(CreateRecord("job-" + i), Noon);
        plan.QueueJobsDueForTrim(Noon);
        Assert.Equal(2, plan.Dequeue(2).Count);
        Assert.Equal(3, plan.Dequeue(9).Count);
        plan.Requeue([JobId.Parse("job-1"), JobId.Parse("gone")]);
        Assert.Equal([JobId.Parse("job-1")], plan.Dequeue(9).Keys);
        Assert.False(plan.HasQueuedJobs);
    }

    [Fact]
    public void Postponed_jobs_return_in_the_next_plan()
    {
        for (var i = 0; i < 5; i++)
            plan.RecordAttempt(CreateRecord("job-" + i), Noon);
        plan.QueueJobsDueForTrim(Noon);
        plan.Postpone(plan.Dequeue(2).Keys);
        Assert.False(plan.HasQueuedJobs);
        plan.QueueJobsDueForTrim(Noon.AddMinutes(1));
        Assert.Equal(5, plan.Dequeue(9).Count);
    }

    [Fact]
    public void Forgets_a_job_that_has_been_idle_for_a_day()
    {
        plan.RecordAttempt(CreateRecord("quiet"), Noon);
        Assert.True(PlansTrimAt(Noon));
        plan.Dequeue(1);
        plan.QueueJobsDueForTrim(Noon.AddDays(2));
        plan.Requeue([JobId.Parse("quiet")]);
        Assert.False(plan.HasQueuedJobs);
    }

    [Fact]
    public void Groups_jobs_by_bucket_and_defers_excluded_jobs_to_a_later_plan()
    {
        for (var i = 0; i < 2_000; i++)
            plan.RecordAttempt(CreateRecord("job-" + i), Noon);
        plan.QueueJobsDueForTrim(Noon, shouldPostpone: job => job.Value == "job-7", hasPacks: true);
        var steps = new List<Dictionary<JobId, HistoryPolicy>>();
        while (plan.HasQueuedJobs)
            steps.Add(plan.DequeueJobBatch(20));

        Assert.Equal(1_999, steps.Sum(step => step.Count));
        Assert.Distinct(steps.SelectMany(step => step.Keys.Select(PackBuckets.BucketOf).Distinct()));
        plan.QueueJobsDueForTrim(Noon.AddMinutes(1));
        Assert.Equal([JobId.Parse("job-7")], plan.DequeueJobBatch(20).Keys);
    }

    [Fact]
    public void Without_compressed_history_groups_jobs_by_due_time_and_then_by_name()
    {
        foreach (var i in new[] { 5, 2, 4, 1, 0, 3 })
            plan.RecordAttempt(CreateRecord("job-" + i, second: i % 2), Noon);
        plan.QueueJobsDueForTrim(Noon);

        Assert.Equal(["job-0", "job-2", "job-4"], plan.DequeueJobBatch(3).Keys.Select(job => job.Value));
        Assert.Equal(["job-1", "job-3", "job-5"], plan.DequeueJobBatch(3).Keys.Select(job => job.Value));
    }

    private bool PlansTrimAt(DateTimeOffset now)
    {
        plan.QueueJobsDueForTrim(now);
        return plan.HasQueuedJobs;
    }

    private static AttemptRecord CreateRecord(string job, int second = 0) =>
        Attempt(0, keep: new HistoryPolicy(5, null)) with
        {
            Id = new AttemptId(ExecutionId.Scheduled(JobId.Parse(job), Noon.AddSeconds(second)), "n1", 1),
        };
}
