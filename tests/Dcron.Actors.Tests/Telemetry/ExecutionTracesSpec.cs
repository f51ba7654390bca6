using System.Collections.Concurrent;
using System.Diagnostics;
using Dcron.Actors.Telemetry;
using Dcron.Actors.Tests.Scheduler;
using Dcron.Core.Executions;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;

namespace Dcron.Actors.Tests.Telemetry;

public sealed class ExecutionTracesSpec(ITestOutputHelper output) : PartitionTest(output)
{
    private readonly ConcurrentQueue<Activity> spans = [];

    // Nodes of different releases must derive the same IDs.
    [Fact]
    public void Trace_and_span_IDs_match_the_output_of_sha256sum()
    {
        Assert.Equal(
            "00-eb2440ae55e3c3d1f5540aa5fc9c1bc2-c0303920b2191681-01",
            new ExecutionTraces("prod", 1).GetTraceParent(AttemptIdFor("backup"))
        );
        Assert.Equal(
            "00-eb2440ae55e3c3d1f5540aa5fc9c1bc2-c0303920b2191681-00",
            new ExecutionTraces("prod", 0).GetTraceParent(AttemptIdFor("backup"))
        );
    }

    [Fact]
    public void A_lower_sampling_ratio_traces_a_subset_of_the_executions_that_a_higher_one_traces()
    {
        Assert.Empty(SampledBy(0));
        Assert.InRange(SampledBy(0.1).Count, 160, 240);
        Assert.ProperSubset(SampledBy(0.5), SampledBy(0.1));
        Assert.Equal(2000, SampledBy(1).Count);

        static HashSet<int> SampledBy(double ratio) =>
            [
                .. Enumerable
                    .Range(0, 2000)
                    .Where(i =>
                        new ExecutionTraces("prod", ratio).GetTraceIfSampled(AttemptIdFor($"j{i}").Execution)
                            is not null
                    ),
            ];
    }

    [Fact]
    public async Task A_trace_continues_after_a_failover_without_duplicate_spans()
    {
        using var listener = Listen();
        var first = await StartAsync();
        var attempt = (await PutAndArmAsync(first, Job("backup"))).Id;
        var second = await FailOverAsync(first);
        ConnectNode1(second, new LedgerEntry(attempt, LedgerPhase.Running, Due));
        await AdvanceToAsync(second, Due.AddSeconds(1));

        SendReports(second, Finished(attempt, Outcome.Failed, Due), Finished(attempt, Outcome.Failed, Due));

        var trace = await WaitForTraceAsync(attempt);
        Assert.Equal(
            ["plan 1", "persist 1", "run 2", "end 2", "job backup 2"],
            trace.Select(span => $"{span.DisplayName} {span.GetTagItem("dcron.term")}")
        );
        var run = trace[2];
        var root = trace[^1];
        Assert.All(trace[..^1], span => Assert.Equal((root.TraceId, root.SpanId), (span.TraceId, span.ParentSpanId)));
        Assert.Equal(
            (default, ActivityStatusCode.Error, TimeSpan.FromSeconds(16)),
            (root.ParentSpanId, root.Status, root.Duration)
        );
        Assert.Equal(Options.Traces!.GetTraceParent(attempt), $"00-{run.TraceId}-{run.SpanId}-01");
    }

    [Fact]
    public async Task A_job_on_the_fast_path_is_traced_like_any_other()
    {
        using var listener = Listen();
        var partition = await StartAsync();
        ConnectNode1(partition);
        await PutAsync(partition, Job("tick", "* * * * * *"));
        var attempts = Enumerable
            .Range(1, 16)
            .Select(i => new AttemptId(ExecutionId.Scheduled(JobId.Parse("tick"), Noon.AddSeconds(i)), "n1", 1))
            .ToList();
        foreach (var attempt in attempts)
        {
            await AdvanceToAsync(partition, attempt.Execution.Due);
            SendReports(partition, Finished(attempt, Outcome.Succeeded, attempt.Execution.Due));
            await FindAsync(partition, "tick");
        }

        foreach (var attempt in attempts)
            Assert.Equal(
                ["plan", "persist", "run", "end", "job tick"],
                (await WaitForTraceAsync(attempt)).Select(span => span.DisplayName)
            );
    }

    [Fact]
    public void A_lost_attempt_keeps_its_span_ID_and_a_revoked_one_gets_a_disarm_span()
    {
        using var listener = Listen();
        var round = new RoundSpans(Options.Traces!);
        var lost = AttemptIdFor("lost");
        var later = Due.AddSeconds(20);
        round.Add(
            null,
            new JobEvent.AttemptFinished(
                lost.Execution.Job,
                later,
                lost,
                new AttemptResult(Outcome.Lost, null, "why", null, later)
            )
        );
        round.Add(null, new JobEvent.AttemptDisarmed(JobId.Parse("paused"), later, AttemptIdFor("paused")));
        Assert.Empty(spans);

        round.Emit(term: 1, TimeSpan.Zero, later);

        Assert.Equal(
            [("run", "Lost"), ("disarm", null)],
            spans.Select(span => (span.DisplayName, span.StatusDescription))
        );
        Assert.Contains($"-{spans.First().SpanId}-", Options.Traces!.GetTraceParent(lost));
    }

    private async Task<List<Activity>> WaitForTraceAsync(AttemptId attempt)
    {
        var trace = spans.Where(span => span.GetTagItem("dcron.execution") as string == attempt.Execution.ToString());
        await AwaitConditionAsync(
            () => trace.Any(span => span.ParentSpanId == default),
            TimeSpan.FromSeconds(60),
            TimeSpan.FromMilliseconds(20)
        );
        return [.. trace];
    }

    private ActivityListener Listen()
    {
        Options = Options with { Traces = new ExecutionTraces("prod", 1) };
        var listener = new ActivityListener
        {
            ShouldListenTo = source => source.Name == ExecutionTraces.ActivitySourceName,
            Sample = (ref _) => ActivitySamplingResult.AllDataAndRecorded,
            ActivityStopped = spans.Enqueue,
        };
        ActivitySource.AddActivityListener(listener);
        return listener;
    }
}
