using System.Collections.Immutable;
using Dcron.Actors.History;
using Dcron.Actors.Protocol;
using Dcron.Actors.Wire;
using Dcron.Core.Executions;
using Dcron.Core.History;
using Dcron.Core.Primitives;
using static Dcron.Actors.Tests.History.HistoryRecords;

namespace Dcron.Actors.Tests.History;

public sealed class HistoryRepliesSpec
{
    [Fact]
    public void Truncates_an_oversized_page_and_returns_a_cursor()
    {
        var long1 = Attempt(0, reason: new string('x', 1_000_000));
        var items = Enumerable
            .Range(0, 5)
            .Select(i => new RecordedExecution(ExecutionId.Scheduled(Backup, Noon.AddSeconds(-i)), [long1]))
            .ToImmutableArray();

        var page = HistoryReplies
            .ForPage(new Page<RecordedExecution>(items, null), id => ExecutionCursor.AfterExecution(id).ToString())
            .Page;

        Assert.Equal(items.Take(3), page.Items);
        Assert.Equal(ExecutionCursor.AfterExecution(items[2].Id), ExecutionCursor.Parse(page.Next!));
    }

    [Fact]
    public void Pages_a_remote_summary_by_job_and_omits_oversized_jobs()
    {
        ImmutableArray<JobSummary> all = [Failed("c", 3), Failed("a", 2), Failed("d", 5), Failed("b", 1)];
        var asked = new ReadSummary(Noon, Noon.AddHours(1), null);

        var first = HistoryReplies.ForSummaries(asked, all, isRemote: true);
        var second = HistoryReplies.ForSummaries(asked with { Behind = first.NextCursor }, all, isRemote: true);

        Assert.Equal([all[1], all[3]], first.Jobs);
        Assert.Equal([all[0], JobSummary.Omitted(JobId.Parse("d"))], second.Jobs);
        Assert.Null(second.NextCursor);
        Assert.Equal(new SummaryRead(all, null), HistoryReplies.ForSummaries(asked, all, isRemote: false));

        static JobSummary Failed(string job, int megabytes)
        {
            var attempt = Attempt(1, outcome: Outcome.Failed, reason: new string('x', megabytes * 1_000_000));
            return new JobSummary(
                JobId.Parse(job),
                [],
                new RecordedRange([new RecordedExecution(attempt.Id.Execution, [attempt])], [])
            );
        }
    }

    [Fact]
    public void Drops_the_output_of_earlier_attempts_to_fit_the_message()
    {
        var attempts = Enumerable
            .Range(0, 5)
            .Select(i => Attempt(i, output: new string('x', 1_000_000)))
            .ToImmutableArray();
        var found = HistoryReplies.ForExecution(new RecordedExecution(attempts[0].Id.Execution, attempts)).Execution!;
        Assert.Equal([0, 0, 1_000_000, 1_000_000, 1_000_000], found.Attempts.Select(a => a.Output.Length));
        Assert.Equal([1_000_000, 1_000_000, 0, 0, 0], found.Attempts.Select(a => a.TruncatedOutputBytes));
    }

    [Theory]
    [InlineData(1_000_000, 10)]
    [InlineData(10, 64_000)]
    public void An_execution_with_many_large_attempts_fits_and_keeps_its_request(int argumentLength, int reasonLength)
    {
        var request = RunRequest.None with
        {
            Overrides = RunOverrides.None with { Arguments = [new string('x', argumentLength)] },
        };
        var reason = new string('x', reasonLength);
        var attempts = Enumerable
            .Range(0, 100)
            .Select(i => Attempt(i, reason: reason) with { ManualRunRequest = request });
        var execution = new RecordedExecution(Attempt(0).Id.Execution, [.. attempts]);

        var found = HistoryReplies.ForExecution(execution);
        var listed = HistoryReplies.ForPage(new Page<RecordedExecution>([execution], null), id => id.ToString());

        Assert.All<object>([found, listed], answer =>
            Assert.InRange(MessageSize.OfMessage(answer), 1, MessageSize.MaxBytes)
        );
        Assert.Equal((100, request), (found.Execution!.Attempts.Length, found.Execution.Attempts[0].ManualRunRequest));
    }

    [Fact]
    public void Rejects_a_range_that_exceeds_the_message_size_limit()
    {
        var wide = new RecordedRange(
            [
                .. Enumerable
                    .Range(0, 4)
                    .Select(i => new RecordedExecution(
                        Attempt(i).Id.Execution,
                        [Attempt(i, reason: new string('x', 1_000_000))]
                    )),
            ],
            []
        );
        var failed = Assert.IsType<HistoryFailed>(
            HistoryReplies.ForRange(new ReadRange(Backup, Noon, Noon.AddDays(1)), wide)
        );
        Assert.True(failed.TooMuch);
        Assert.Contains("request a shorter time range", failed.Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void Keeps_the_output_of_a_node_that_failed_before_the_others_finished()
    {
        var failed = Attempt(0, outcome: Outcome.Failed, reason: "exit code 1") with
        {
            Output = new string('x', 1_000_000),
        };
        var success = new AttemptResult(Outcome.Succeeded, 0, "", Noon, Noon.AddHours(1));
        var others = Enumerable
            .Range(0, 5)
            .Select(i => failed with { Id = failed.Id with { Node = $"web{i}" }, Result = success });

        var found = HistoryReplies.ForExecution(new(failed.Id.Execution, [failed, .. others])).Execution!;

        Assert.Equal((failed, "5 succeeded, 1 failed"), (found.Attempts[0], found.Summary!.FormatCounts()));
    }
}
