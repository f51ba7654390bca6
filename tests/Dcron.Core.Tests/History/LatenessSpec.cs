using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.History;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;
using Dcron.Core.Rules;
using Dcron.Core.Tests.Rules;

namespace Dcron.Core.Tests.History;

/// <summary>Lateness is measured from the intended start time, so intentional waits do not count.</summary>
public sealed class LatenessSpec
{
    private static readonly DateTimeOffset Noon = Story.Noon;
    private static readonly ExecutionId Execution = ExecutionId.Scheduled(JobId.Parse("j"), Noon);

    [Fact]
    public void Lateness_is_that_of_the_first_attempt_that_started() =>
        Assert.Equal(
            TimeSpan.FromSeconds(2),
            Lateness.Compute(
                new RecordedExecution(
                    Execution,
                    [Record(1, toStart: 0, started: null), Record(2, 90, 92), Record(3, 150, 151)]
                )
            )
        );

    // Records of earlier releases have no intended start time.
    [Fact]
    public void Counts_from_the_due_time_without_an_intended_start_time() =>
        Assert.Equal(
            TimeSpan.FromSeconds(92),
            Lateness.Compute(new RecordedExecution(Execution, [Record(1, null, 92)]))
        );

    [Fact]
    public void Lateness_is_null_if_no_attempt_started() =>
        Assert.Null(Lateness.Compute(new RecordedExecution(Execution, [Record(1, 0, null)])));

    [Theory]
    [InlineData(OverlapPolicy.Allow, 20, null, null)]
    [InlineData(OverlapPolicy.Allow, 20, 30, 30)]
    [InlineData(OverlapPolicy.Queue, 20, null, 20)]
    [InlineData(OverlapPolicy.Queue, 20, 30, 30)]
    [InlineData(OverlapPolicy.Queue, 40, 30, 40)]
    [InlineData(OverlapPolicy.Queue, -20, null, null)]
    [InlineData(OverlapPolicy.Allow, 20, -30, null)]
    public void Waiting_for_an_earlier_run_or_a_slot_is_not_lateness(
        OverlapPolicy overlap,
        int lastEnded,
        int? askedForSlot,
        int? turn
    )
    {
        var job = Story.Definition("@every 60s") with { Overlap = overlap };
        LastOutcomeList last = [new(Execution, Outcome.Succeeded, "", Noon.AddSeconds(lastEnded))];

        Assert.Equal(At(turn), PendingPlacement.GetUnblockedTime(job, last, At(askedForSlot), Noon));
    }

    private static AttemptRecord Record(int number, int? toStart, int? started) =>
        new(
            new AttemptId(Execution, "a", number),
            Trigger.Schedule,
            1,
            new AttemptResult(Outcome.Succeeded, 0, "", At(started), Noon.AddMinutes(9)),
            "",
            0,
            HistoryPolicy.Default
        )
        {
            ExpectedStartAt = At(toStart),
        };

    private static DateTimeOffset? At(int? second) => second is { } s ? Noon.AddSeconds(s) : null;
}
