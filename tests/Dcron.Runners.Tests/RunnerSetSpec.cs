using Dcron.Core.Primitives;
using Dcron.Core.Work;
using Dcron.Runners.Attempts;

namespace Dcron.Runners.Tests;

public sealed class RunnerSetSpec
{
    [Fact]
    public async Task Picks_the_runner_by_kind()
    {
        var runners = RunnerSet.CreateWithAllRunners();
        Assert.Equal(["foreign", "http", "noop", "shell"], runners.Kinds);
        Assert.Equal(RunEnd.Succeeded(), await runners.RunAsync(Runs.Create(new NoopWork()), default));
    }

    [Fact]
    public void A_deferred_warm_up_runs_once_for_the_first_shell_command()
    {
        var warmUps = 0;
        var runners = new RunnerSet(new NoopRunner()) { DeferredWarmUp = () => warmUps++ };

        runners.PrepareFor(new NoopWork());
        Assert.Equal(0, warmUps);
        runners.PrepareFor(new ShellWork { Command = "true" });
        runners.PrepareFor(new ShellWork { Command = "true" });
        Assert.Equal(1, warmUps);
    }

    [Fact]
    public async Task Fails_an_unknown_work_kind_and_lists_the_supported_kinds()
    {
        var end = await new RunnerSet(new NoopRunner()).RunAsync(
            Runs.Create(new HttpWork { Url = "http://localhost" }),
            default
        );
        Assert.Equal(Outcome.Failed, end.Outcome);
        Assert.Contains("'http'", end.Reason, StringComparison.Ordinal);
        Assert.Contains("it can run: noop", end.Reason, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("", "executor 'kafka' is not present: Dcron runs shell and http")]
    [InlineData("the command has an open quote", "the command has an open quote")]
    public async Task Fails_the_work_of_an_unsupported_Dkron_executor_with_a_reason(
        string reason,
        string expectedReason
    )
    {
        var end = await RunnerSet
            .CreateWithAllRunners()
            .RunAsync(Runs.Create(new ForeignWork { Executor = "kafka", Reason = reason }), default);
        Assert.Equal(RunEnd.Failed(expectedReason), end);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Turns_a_runner_exception_into_a_failed_result(bool throwsAsynchronously)
    {
        var end = await new RunnerSet(new ThrowingRunner(throwsAsynchronously)).RunAsync(
            Runs.Create(new NoopWork()),
            default
        );
        Assert.Equal(RunEnd.Failed("The runner of 'noop' failed with InvalidTimeZoneException: oh"), end);
    }

    [Fact]
    public void Runs_no_op_work_synchronously_without_allocating()
    {
        var runners = RunnerSet.CreateWithAllRunners();
        var run = Runs.Create(new NoopWork());
        Assert.True(runners.RunAsync(run, default).IsCompletedSuccessfully);
        var allocated = Allocations.Measure(() =>
        {
            for (var i = 0; i < 1000; i++)
                Assert.True(runners.RunAsync(run, default).IsCompletedSuccessfully);
        });
        Assert.Equal(0, allocated);
    }

    [Fact]
    public void Refuses_two_runners_of_one_kind() =>
        Assert.Throws<ArgumentException>(() => new RunnerSet(new NoopRunner(), new NoopRunner()));

    private sealed class ThrowingRunner(bool throwsAsynchronously) : IWorkRunner
    {
        public string Kind => NoopWork.KindName;

        public ValueTask<RunEnd> RunAsync(Run run, CancellationToken stop) =>
            throwsAsynchronously ? ThrowAsync() : throw new InvalidTimeZoneException("oh");

        private static async ValueTask<RunEnd> ThrowAsync()
        {
            await Task.Yield();
            throw new InvalidTimeZoneException("oh");
        }
    }
}
