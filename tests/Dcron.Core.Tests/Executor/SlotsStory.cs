using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Executor;
using Dcron.Core.Primitives;
using Dcron.Core.Rules;
using Dcron.Core.Schedules;
using Dcron.Core.Work;

namespace Dcron.Core.Tests.Executor;

/// <summary>Drives a ledger as an executor would. Attempts run until the test finishes them.</summary>
internal sealed class SlotsStory(ExecutorCapacity capacity)
{
    public static readonly ExecutorCapacity Default = ExecutorCapacity.Create(
        ExecutorCapacity.DefaultSlotLimit,
        isConfigured: false,
        reserved: null
    );

    /// <summary>One pool for all work, with the default size and reserve.</summary>
    public static readonly ExecutorCapacity Shared = Default with { RequestPoolCapacity = null };

    private int serial;

    public ExecutorLedger Ledger { get; } = new() { Capacity = capacity };
    public DateTimeOffset Now { get; private set; } = new(2026, 11, 24, 12, 0, 0, TimeSpan.Zero);
    public List<ArmedAttempt> Running { get; } = [];
    public List<DueAttemptStart> Started { get; } = [];
    public List<SkippedAttempt> Skipped { get; } = [];

    public static string JobOf(ArmedAttempt attempt) => attempt.Id.Execution.Job.Value;

    /// <summary>Arms a scheduled attempt that is due now, with the start deadline that the scheduler would
    /// set.</summary>
    public ArmedAttempt ArmScheduled(
        string job,
        string? url = null,
        CatchUp policy = CatchUp.Latest,
        string schedule = "* * * * * *"
    )
    {
        var attempt = CreateAttempt(job, Trigger.Schedule, url) with
        {
            Id = new AttemptId(ExecutionId.Scheduled(JobId.Parse(job), Now), "n1", 1),
        };
        var definition = new JobDefinition
        {
            Name = JobId.Parse(job),
            Schedule = ScheduleParser.Parse(schedule, null, JobId.Parse(job)),
            Work = attempt.Work,
            Misfire = MisfirePolicy.Default with { Policy = policy },
        };
        return Arm(attempt with { StartBy = Misfires.GetLatestAllowedStart(definition, Now) });
    }

    public ArmedAttempt CreateAttempt(string job, Trigger trigger, string? url = null) =>
        new(
            new AttemptId(new ExecutionId(JobId.Parse(job), Now, $"r{++serial}"), "n1", 1),
            Now,
            trigger,
            1,
            url is null ? new ShellWork { Command = "true" } : new HttpWork { Url = url },
            null,
            TimeSpan.Zero,
            HistoryPolicy.Default
        );

    public ArmedAttempt Arm(ArmedAttempt attempt)
    {
        Ledger.Arm(attempt);
        return attempt;
    }

    public void ArmAndStart(string job, int count, string? url = null, Trigger trigger = Trigger.Manual)
    {
        for (var i = 0; i < count; i++)
            Arm(CreateAttempt(job, trigger, url));
        StartDueAttempts();
    }

    public void StartDueAttempts()
    {
        while (Ledger.StartNextDue(Now) is { } start)
        {
            Started.Add(start);
            if (start.Attempt.Work is NoopWork)
                Finish(start.Attempt, Outcome.Succeeded);
            else
                Running.Add(start.Attempt);
        }

        ConcludeSkipped();
    }

    public void FinishRunning(Func<ArmedAttempt, bool> which)
    {
        foreach (var attempt in Running.Where(which).ToList())
        {
            Running.Remove(attempt);
            Finish(attempt, Outcome.Succeeded);
        }

        StartDueAttempts();
    }

    /// <summary>Advances the clock, waking the executor only at the times that the ledger requests.</summary>
    public void Advance(int seconds = 1)
    {
        var until = Now.AddSeconds(seconds);
        while (Ledger.NextStartAt is { } next && next < until)
        {
            Now = Instants.Later(Now, next);
            StartDueAttempts();
        }

        Now = until;
        Ledger.TrimBacklogs(Now);
        ConcludeSkipped();
    }

    private void ConcludeSkipped()
    {
        foreach (var skip in Ledger.TakeSkippedAttempts())
        {
            Skipped.Add(skip);
            Finish(skip.Attempt, Outcome.Skipped);
        }
    }

    private void Finish(ArmedAttempt attempt, Outcome outcome)
    {
        Ledger.RecordResult(attempt.Id, new AttemptResult(outcome, null, "", null, Now));
        Ledger.RecordSchedulerAck(attempt.Id);
        Ledger.RecordHistoryAck(attempt.Id);
    }
}
