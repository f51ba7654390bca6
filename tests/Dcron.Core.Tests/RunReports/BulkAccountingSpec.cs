using System.Collections.Immutable;
using System.Text.Json;
using Dcron.Core.Definitions;
using Dcron.Core.Documents;
using Dcron.Core.Executions;
using Dcron.Core.History;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;
using Dcron.Core.RunReports;
using Dcron.Core.Schedules;

namespace Dcron.Core.Tests.RunReports;

public sealed class BulkAccountingSpec
{
    private static readonly DateTimeOffset Now = DateTimeOffset.Parse("2025-10-26T01:20:00Z");
    private static readonly RunReportQuery Question = new(
        new RunReportWindow("", Now.AddMinutes(-50), Now, ZoneClock.Utc)
    );
    private static readonly RunReportWindow Window = Question.Window;

    private Random random = new(0);

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Bulk_counts_match_counts_from_the_full_history(int seed)
    {
        random = new Random(seed);
        var model = new RunReportTally(Question, Now);
        var tally = new RunReportTally(Question, Now);
        var bulk = new BulkAccounting(tally, Window, Now, areViewsCurrent: true);
        var counted = 0;
        for (var number = 0; number < 600; number++)
        {
            var (job, whole, recorded) = CreateRandomJob($"job-{number}");
            var fates = DueFate
                .FromEntries(
                    job,
                    Accounting.BuildEntries(job, whole, Window.SecondBeforeStart, Window.LastIncludedSecond, Now),
                    Now
                )
                .ToList();
            model.Add(job.Definition, fates);

            var middle = Window.SecondBeforeStart.AddSeconds(random.Next(3_000));
            var summary = Summarize(job, recorded, Window.SecondBeforeStart, middle)
                .Append(Summarize(job, recorded, middle, Window.LastIncludedSecond));
            if (bulk.TryCountFromSummary(bulk.GetJobDueTimes(job), summary))
                counted++;
            else
                tally.Add(job.Definition, fates);

            Assert.Equal(
                model.TimeBuckets.Select(step => $"{number}: {step.Counts}"),
                tally.TimeBuckets.Select(step => $"{number}: {step.Counts}")
            );
        }

        Assert.Equal(model.DueTimesToDescribe, tally.DueTimesToDescribe);
        Assert.Equal(model.JobsWithTrimmedHistory, tally.JobsWithTrimmedHistory);
        Assert.Equal(model.Counts.ToString(), tally.Counts.ToString());
        Assert.All(Enum.GetValues<Fate>().Except([Fate.Marked]), fate => Assert.NotEqual(0, model.Counts[fate]));
        Assert.InRange(counted, 300, 599);
    }

    [Fact]
    public void Counts_with_unrecorded_failures_match_counts_from_the_full_history()
    {
        var counted = 0;
        for (var number = 0; number < 3_000; number++)
        {
            var (job, whole, recorded) = CreateRandomJob($"job-{number}", problemRarity: 12);
            var tally = new RunReportTally(Question, Now);
            var bulk = new BulkAccounting(tally, Window, Now, areViewsCurrent: true);
            var summary = Summarize(job, recorded, Window.SecondBeforeStart, Window.LastIncludedSecond);
            var failures = bulk.GetUnrecordedFailures(job, summary);
            if (
                failures.Count == 0
                || !bulk.TryCountFromSummary(bulk.GetJobDueTimes(job), summary.WithExecutions(failures))
            )
                continue;

            counted++;
            var model = new RunReportTally(Question, Now);
            var entries = Accounting.BuildEntries(job, whole, Window.SecondBeforeStart, Window.LastIncludedSecond, Now);
            model.Add(job.Definition, DueFate.FromEntries(job, entries, Now));
            Assert.Equal(model.Counts.ToString(), tally.Counts.ToString());
            Assert.Equal(model.DueTimesToDescribe.Select(Describe), tally.DueTimesToDescribe.Select(Describe));
        }

        Assert.True(counted >= 15, $"Only {counted} jobs had an unrecorded failure.");

        static (ExecutionId?, Fate, DueTimeOutcome) Describe(DueFate due) =>
            (due.Entry.Execution, due.Fate, due.Entry.Outcome);
    }

    [Fact]
    public void Does_not_count_unfinished_executions_from_a_stale_read_model()
    {
        var job = new JobView(
            Define("a", "0 * * * *"),
            1,
            Now.AddDays(-1),
            Now.AddDays(-1),
            null,
            Now.AddHours(-1),
            [],
            [],
            []
        );

        Assert.True(TryCount(isLive: true));
        Assert.False(TryCount(isLive: false));

        bool TryCount(bool isLive)
        {
            var bulk = new BulkAccounting(new RunReportTally(Question, Now), Window, Now, isLive);
            return bulk.TryCountFromSummary(bulk.GetJobDueTimes(job), JobSummary.Empty(job.Definition.Name));
        }
    }

    [Theory]
    [InlineData(30, true, true)]
    [InlineData(30, false, false)]
    [InlineData(10, true, false)]
    public void Counts_a_job_with_trimmed_history_only_if_the_read_model_has_all_missing_outcomes(
        int interval,
        bool isLive,
        bool isCounted
    )
    {
        var definition = Define("a", $"*/{interval} * * * * *");
        var created = Now.AddDays(-1);
        var ids = DueTimes
            .Between(definition, Window.SecondBeforeStart, Window.LastIncludedSecond)
            .Reverse()
            .Select(due => ExecutionId.Scheduled(definition.Name, due))
            .ToList();
        var last = ids.Take(JobState.MaxLastOutcomes).Select(id => new LastOutcome(id, Outcome.Succeeded, "", id.Due));
        var job = new JobView(definition, 1, created, created, null, Now, [], [], [.. last]);
        var recorded = new RecordedRange(
            [FinishedExecution(ids[0], Trigger.Schedule, Outcome.Succeeded)],
            [],
            TrimmedThrough: ids[1].Due
        );
        var bulk = new BulkAccounting(new RunReportTally(Question, Now), Window, Now, isLive);

        Assert.Equal(
            isCounted,
            bulk.TryCountFromSummary(
                bulk.GetJobDueTimes(job),
                Summarize(job, recorded, Window.SecondBeforeStart, Window.LastIncludedSecond)
            )
        );
    }

    [Fact]
    public void A_summary_omits_the_jobs_that_exceed_its_memory_bound()
    {
        var builder = new SummaryBuilder(Window.SecondBeforeStart, Window.LastIncludedSecond, maxNonSuccessEntries: 2);
        var due = Window.LastIncludedSecond.ToUnixTimeSeconds();
        builder.RecordOtherAttempt("a", due);
        builder.RecordOtherAttempt("b", due);
        builder.RecordOtherAttempt("b", due - 1);
        builder.RecordSuccess("c", due);

        Assert.Equal("a", Assert.Single(builder.GetExecutionsToLoad()).Job.Value);
        Assert.Equal(
            ["b"],
            builder.Build().Where(summary => summary.RequiresSeparateRead).Select(summary => summary.Job.Value)
        );
    }

    private static JobDefinition Define(string name, string schedule, string timezone = "UTC")
    {
        var document = JsonSerializer.SerializeToElement(
            new
            {
                schedule,
                timezone,
                work = new { kind = "noop" },
            }
        );
        Assert.True(
            JobDocument.TryRead(document, JobId.Parse(name), out var job, out var problems),
            string.Join(' ', problems)
        );
        return job;
    }

    private T PickRandom<T>(params T[] choices) => choices[random.Next(choices.Length)];

    private JobSummary Summarize(JobView job, RecordedRange recorded, DateTimeOffset after, DateTimeOffset through)
    {
        var builder = new SummaryBuilder(after, through);
        var name = job.Definition.Name;
        var executions = recorded.Executions.Where(e => e.Id.Due > after && e.Id.Due <= through).ToArray();
        if (random.Next(2) == 0)
            random.Shuffle(executions);
        foreach (
            var (id, outcome) in executions.SelectMany(e => e.Attempts).Select(a => (a.Id.Execution, a.Result.Outcome))
        )
        {
            if (outcome == Outcome.Succeeded && id.Suffix == "")
                builder.RecordSuccess(name.Value, id.Due.ToUnixTimeSeconds());
            else
                builder.RecordOtherAttempt(name.Value, id.Due.ToUnixTimeSeconds());
        }

        foreach (var id in builder.GetExecutionsToLoad())
        foreach (var execution in executions.Where(e => e.Id.Due == id.Due))
            builder.Add(execution);
        foreach (var skip in recorded.Skips)
            builder.Add(skip);
        if (recorded.TrimmedThrough is { } trimmed)
            builder.RecordTrimmedThrough(name.Value, trimmed);
        return builder.Build().SingleOrDefault() ?? JobSummary.Empty(name);
    }

    /// <returns>The job's view, all runs known to the history or the scheduler, and only those in the
    /// history.</returns>
    private (JobView Job, RecordedRange Whole, RecordedRange Recorded) CreateRandomJob(
        string name,
        int? problemRarity = null
    )
    {
        // The window includes the repeated hour at the end of daylight saving time in Berlin.
        var schedule = PickRandom(
            "*/5 * * * * *",
            "*/20 * * * * *",
            "* * * * *",
            "H/7 * * * *",
            "0,1,5 * * * * | H * * * *",
            "50 2 * * *"
        );
        var job = Define(name, schedule, PickRandom("UTC", "Europe/Berlin"));
        job = job with { ExpiresAt = PickRandom<DateTimeOffset?>(null, null, null, Now.AddMinutes(-9)) };
        var created = PickRandom(Now.AddDays(-1), Now.AddDays(-1), Now.AddSeconds(-1_800.5));
        var pause = random.Next(8) == 0 ? new Pause(Now.AddMinutes(-5), "") : null;
        var cursor = pause?.At ?? PickRandom(Now, Now, Now, Now.AddMinutes(-2));
        var trimmed = PickRandom<DateTimeOffset?>(
            null,
            null,
            Now.AddMinutes(-random.Next(70)),
            Now.AddSeconds(-random.Next(120))
        );
        var ended = new List<RecordedExecution>();
        var skips = new List<SkipRecord>();
        var open = ImmutableArray.CreateBuilder<ExecutionView>();
        var rarity = problemRarity ?? PickRandom(12, 60, 1_000);
        foreach (
            var due in DueTimes.Between(
                job,
                Instants.Later(created, Window.SecondBeforeStart),
                Instants.Earlier(cursor, Window.LastIncludedSecond)
            )
        )
        {
            var id = ExecutionId.Scheduled(job.Name, due);
            var kind = random.Next(rarity);
            if (kind is 0 or 1)
                skips.Add(
                    new(
                        job.Name,
                        due.AddSeconds(-1),
                        due,
                        PickRandom("no node", "paused"),
                        job.Schedule.Text,
                        job.Schedule.TimeZone,
                        due
                    )
                );
            if (due > Now.AddMinutes(-1) && random.Next(4) == 0)
                open.Add(Open(id));
            else if (kind == 2 && random.Next(60) == 0)
                open.Add(Open(id));
            if (kind == 0 || (kind == 3 && random.Next(60) == 0))
                continue;

            ended.Add(
                kind switch
                {
                    4 or 5 or 6 => FinishedExecution(id, Trigger.Schedule, PickRandom(Enum.GetValues<Outcome>())),
                    7 => FinishedExecution(
                        id,
                        Trigger.Schedule,
                        Outcome.Failed,
                        PickRandom(Outcome.Failed, Outcome.Succeeded)
                    ),
                    _ => FinishedExecution(id, Trigger.Schedule, Outcome.Succeeded),
                }
            );
            if (kind is 6 or 8)
                ended.Add(
                    FinishedExecution(
                        id with
                        {
                            Suffix = "x",
                        },
                        PickRandom(Trigger.Manual, Trigger.Backfill, Trigger.After),
                        PickRandom(Outcome.Failed, Outcome.Succeeded)
                    )
                );
        }

        var closed = ended
            .Where(e => open.All(other => other.Id != e.Id))
            .TakeLast(JobState.MaxLastOutcomes)
            .Reverse()
            .ToList();
        var last = closed.Select(e => new LastOutcome(
            e.Id,
            ExecutionViews.FromRecord(e).Outcome!.Value,
            "",
            e.Attempts[^1].Result.FinishedAt
        ));
        var view = new JobView(
            job,
            1,
            created,
            PickRandom(created, created, Now.AddMinutes(-20)),
            pause,
            cursor,
            [],
            open.ToImmutable(),
            [.. last]
        );
        var unrecorded = closed.Take(random.Next(3)).Where(e => Now - e.Id.Due < ExecutionMerger.RecordingGracePeriod);
        var known = ended
            .Where(e => !(e.Id.Due <= trimmed) || (IsRemembered(e) && open.All(other => other.Id != e.Id)))
            .ToList();
        var recorded = known.Except(unrecorded).Where(e => !(e.Id.Due <= trimmed));
        return (
            view,
            new RecordedRange([.. known], [.. skips], trimmed),
            new RecordedRange([.. recorded], [.. skips], trimmed)
        );

        static bool IsRemembered(RecordedExecution e) =>
            Now - e.Attempts[^1].Result.FinishedAt < ExecutionMerger.RecordingGracePeriod;

        static ExecutionView Open(ExecutionId id) =>
            new(id, Trigger.Schedule, 1, [new(new(id, "n1", 1), AttemptState.Running, id.Due, id.Due, null)]);
    }

    private static RecordedExecution FinishedExecution(ExecutionId id, Trigger trigger, params Outcome[] outcomes) =>
        new(
            id,
            [
                .. outcomes.Select(
                    (outcome, i) =>
                        new AttemptRecord(
                            new AttemptId(id, "n1", i + 1),
                            trigger,
                            1,
                            new AttemptResult(
                                outcome,
                                null,
                                "",
                                outcome == Outcome.Skipped ? null : id.Due,
                                id.Due.AddSeconds(i + id.Suffix.Length)
                            ),
                            "",
                            0,
                            HistoryPolicy.Default
                        )
                ),
            ]
        );
}
