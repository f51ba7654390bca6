using Dcron.Core.Executions;
using Dcron.Core.History;
using Dcron.Core.Primitives;
using static Dcron.Core.Tests.Executions.ExecutionSamples;

namespace Dcron.Core.Tests.Executions;

public sealed class ExecutionSummarySpec
{
    [Theory]
    [InlineData("a/1 Failed,a/2 Succeeded", null)]
    [InlineData("a/1 Lost,b/2 Succeeded", null)]
    [InlineData("a/1 Failed,a/2 Succeeded,b/1 Succeeded", "2 succeeded")]
    [InlineData("a/1 Failed,a/2 Skipped,b/1 Succeeded", "1 succeeded, 1 failed")]
    [InlineData("a/1 Skipped,b/1 TimedOut,c/1 Lost", "1 timed out, 1 lost, 1 skipped")]
    public void Counts_the_last_attempt_of_each_node(string attempts, string? counts) =>
        Assert.Equal(counts, ExecutionSummaries.Summarize(Recorded(0, attempts.Split(',')))?.FormatCounts());

    [Fact]
    public void Groups_nodes_by_cause_although_errors_name_their_node()
    {
        var summary = ExecutionSummaries.Summarize(
            OnNodes("denied", "web1 is full", "web2 is full", "absent", "absent", "")
        )!;

        Assert.Equal(
            "1 succeeded, 3 failed: web1 is full (web1, web2); denied (web0), 2 absent (web3, web4)",
            summary.Describe()
        );
        Assert.Equal(
            "1 succeeded, 3 failed: exit code 1 (web1, web2, web0), 2 absent (web3, web4)",
            summary.WithoutErrors().Describe()
        );
        Assert.Equal("web0 web1 web2 web3 web4", string.Join(' ', summary.GetNodesToRerun()));
    }

    [Fact]
    public void A_condensed_execution_is_accounted_for_like_the_whole_one()
    {
        var random = new Random(70);
        for (var i = 0; i < 200; i++)
        {
            var attempts = Enumerable
                .Range(0, 30)
                .SelectMany(node =>
                    random.Next(15) > 0
                        ? new[] { $"n{node}/1 Succeeded" }
                        :
                        [
                            $"n{node}/1 Failed",
                            $"{(random.Next(2) == 0 ? 'n' : 'm')}{node}/2 {(Outcome)random.Next(1, 7)}",
                        ]
                );
            var whole = new RecordedExecution(
                Id(1),
                [
                    .. attempts
                        .Select(text => Attempt(Id(1), text))
                        .Select(a =>
                            a with
                            {
                                Result = a.Result with { StartedAt = Noon.AddSeconds(random.Next(60)) },
                            }
                        ),
                ]
            );
            var condensed = ExecutionSummaries.Condense(whole);

            Assert.True(condensed.IsCondensed);
            Assert.Equal(Account(whole), Account(condensed));
            Assert.All(whole.Attempts, a => Assert.True(new ExecutionQuery { Node = a.Id.Node }.Matches(condensed)));
        }

        static AccountingEntry Account(RecordedExecution run) =>
            Accounting.BuildEntries(Job(), Range([run]), Noon, run.Id.Due, Noon.AddDays(1)).Single();
    }

    [Fact]
    public void The_scheduler_supplies_what_a_condensed_record_still_lacks()
    {
        var whole = OnNodes([.. Enumerable.Repeat("", 30), "full", "full", "absent"]);
        var recorded = ExecutionSummaries.Condense(whole with { Attempts = whole.Attempts[..^1] });
        var closed = ExecutionViews.FromRecord(whole, withOutput: false);

        Assert.False(ExecutionMerger.IsRecorded(recorded, closed));
        Assert.True(ExecutionMerger.IsRecorded(ExecutionSummaries.Condense(whole), closed));
        Assert.Equal(
            "30 succeeded, 2 failed: full (web30, web31), 1 absent (web32)",
            ExecutionMerger.Merge(recorded, open: null, closed)!.Summary!.Describe()
        );
    }

    [Fact]
    public void A_list_gets_only_samples_of_an_unfinished_execution()
    {
        var ended = ExecutionViews.FromRecord(OnNodes([.. Enumerable.Repeat("", 30), "full"])).Attempts;
        var open = ExecutionViews.MergeWithRecord(Open(0) with { Attempts = [.. ended, .. Open(0).Attempts] }, null);

        var listed = ExecutionViews.WithSampleAttempts(open);

        Assert.Equal(["n1", "web0", "web30"], listed.Attempts.Select(a => a.Id.Node));
        Assert.Equal("30 succeeded, 1 failed, 1 unfinished", listed.Summary!.FormatCounts());
    }
}
