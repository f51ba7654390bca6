using Akka.Actor;
using Dcron.Actors.Executor;
using Dcron.Actors.Protocol;
using Dcron.Core.Executions;
using Dcron.Runners.Attempts;

namespace Dcron.Actors.Tests.Executor;

/// <summary>Reading an attempt's output while it runs.</summary>
public sealed class ExecutorOutputSpec(ITestOutputHelper output) : ExecutorTest(output)
{
    private static readonly ArmedAttempt Work = Attempt("backup", Noon);

    [Fact]
    public async Task Returns_the_available_output_immediately()
    {
        var (_, service, run) = await StartWorkAsync();
        run.Run.Output.Append("hello");

        Assert.Equal(
            new OutputRead(true, false, 5, new OutputPart(0, "hello", 5, 0)),
            await ReadOutputAsync(service, 0, wait: true)
        );
        Assert.Equal(new OutputRead(true, false, 5, null), await ReadOutputAsync(service, 5, wait: false));
    }

    [Fact]
    public async Task Answers_a_waiting_reader_when_output_arrives()
    {
        var (_, service, run) = await StartWorkAsync();
        var asked = ReadOutputAsync(service, 0, wait: true);
        await WaitUntilIdleAsync(service);

        run.Run.Output.Append("hello");
        Clock.Advance(TimeSpan.FromMilliseconds(100));

        Assert.Equal("hello", (await asked).Part?.Text);
    }

    [Fact]
    public async Task Another_reader_does_not_delay_a_waiting_one()
    {
        var (_, service, run) = await StartWorkAsync();
        var asked = ReadOutputAsync(service, 0, wait: true);
        await WaitUntilIdleAsync(service);
        run.Run.Output.Append("hello");

        for (var i = 0; i < 2; i++)
        {
            await AdvanceAsync(service, TimeSpan.FromMilliseconds(60));
            await ReadOutputAsync(service, 0, wait: false);
        }

        Assert.Equal("hello", (await asked).Part?.Text);
    }

    [Fact]
    public async Task Sends_a_waiting_reader_an_empty_reply_as_a_heartbeat()
    {
        var (_, service, _) = await StartWorkAsync();
        var asked = ReadOutputAsync(service, 0, wait: true);
        await WaitUntilIdleAsync(service);

        Clock.Advance(LiveOutputActor.LongPollTimeout);

        Assert.Equal(new OutputRead(true, false, 0, null), await asked);
    }

    [Fact]
    public async Task An_existing_reader_gets_the_remaining_output_after_the_attempt_finishes()
    {
        var (executor, service, run) = await StartWorkAsync();
        await ReadOutputAsync(service, 0, wait: false);

        run.Run.Output.Append("bye");
        run.Complete(RunEnd.Succeeded(0));
        await ExpectResultAsync();
        await WaitUntilIdleAsync(executor);

        Assert.Equal(
            new OutputRead(true, true, 3, new OutputPart(1, "ye", 3, 0)),
            await ReadOutputAsync(service, 1, wait: true)
        );
        // The node does not serve a new reader. That reader must use the history, where the output may have been
        // deleted.
        Assert.Equal(OutputRead.AttemptNotOnNode, await ReadOutputAsync(service, 0, wait: true));
        await AdvanceAsync(service, TimeSpan.FromSeconds(20));
        Assert.True((await ReadOutputAsync(service, 1, wait: true)).Here);
        await AdvanceAsync(service, TimeSpan.FromSeconds(10));
        Assert.Equal(OutputRead.AttemptNotOnNode, await ReadOutputAsync(service, 1, wait: true));
    }

    [Fact]
    public async Task Returns_nothing_for_an_attempt_that_has_not_started()
    {
        var executor = await StartConnectedAsync();

        Assert.Equal(
            OutputRead.AttemptNotOnNode,
            await ReadOutputAsync(await ResolveOutputActorAsync(executor), 0, wait: true)
        );
    }

    private async Task<(IActorRef Executor, IActorRef Service, ScriptedRun Run)> StartWorkAsync()
    {
        var executor = await StartConnectedAsync();
        var run = await StartAttemptAsync(executor, Work);
        return (executor, await ResolveOutputActorAsync(executor), run);
    }

    private Task<IActorRef> ResolveOutputActorAsync(IActorRef executor) =>
        Sys.ActorSelection(executor.Path / LiveOutputActor.Name).ResolveOne(TimeSpan.FromSeconds(60));

    private static Task<OutputRead> ReadOutputAsync(IActorRef service, long offset, bool wait) =>
        service.Ask<OutputRead>(new AskOutput(Work.Id, offset, wait), TimeSpan.FromSeconds(60));
}
