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
    public async Task Tells_at_once_what_there_is()
    {
        var (_, service, run) = await StartWorkAsync();
        run.Run.Output.Append("hello");

        Assert.Equal(new OutputRead(true, false, 5, new OutputPart(0, "hello", 5, 0)), await AskAsync(service, 0, wait: true));
        Assert.Equal(new OutputRead(true, false, 5, null), await AskAsync(service, 5, wait: false));
    }

    [Fact]
    public async Task Answers_who_waits_when_something_is_written()
    {
        var (_, service, run) = await StartWorkAsync();
        var asked = AskAsync(service, 0, wait: true);
        await SettledAsync(service);

        run.Run.Output.Append("hello");
        Clock.Advance(TimeSpan.FromMilliseconds(100));

        Assert.Equal("hello", (await asked).Part?.Text);
    }

    [Fact]
    public async Task Answers_who_waits_in_vain_so_that_it_knows_that_the_node_lives()
    {
        var (_, service, _) = await StartWorkAsync();
        var asked = AskAsync(service, 0, wait: true);
        await SettledAsync(service);

        Clock.Advance(LiveOutputActor.LongestWait);

        Assert.Equal(new OutputRead(true, false, 0, null), await asked);
    }

    [Fact]
    public async Task Tells_a_reader_the_end_although_the_attempt_is_over()
    {
        var (executor, service, run) = await StartWorkAsync();
        await AskAsync(service, 0, wait: false);

        run.Run.Output.Append("bye");
        run.End(RunEnd.Succeeded(0));
        await FinishedAsync();
        await SettledAsync(executor);

        Assert.Equal(new OutputRead(true, true, 3, new OutputPart(1, "ye", 3, 0)), await AskAsync(service, 1, wait: true));
        // A new reader gets the history's copy, which may have been deleted.
        Assert.Equal(OutputRead.Nothing, await AskAsync(service, 0, wait: true));
        Clock.Advance(TimeSpan.FromSeconds(30));
        await SettledAsync(service);
        Assert.Equal(OutputRead.Nothing, await AskAsync(service, 1, wait: true));
    }

    [Fact]
    public async Task Knows_nothing_of_what_has_not_started()
    {
        var executor = await StartObeyingAsync();

        Assert.Equal(OutputRead.Nothing, await AskAsync(await DeskAsync(executor), 0, wait: true));
    }

    private async Task<(IActorRef Executor, IActorRef Service, ScriptedRun Run)> StartWorkAsync()
    {
        var executor = await StartObeyingAsync();
        var run = await RunningAsync(executor, Work);
        return (executor, await DeskAsync(executor), run);
    }

    private Task<IActorRef> DeskAsync(IActorRef executor) => Sys.ActorSelection(executor.Path / LiveOutputActor.Name).ResolveOne(TimeSpan.FromSeconds(60));

    private static Task<OutputRead> AskAsync(IActorRef service, long offset, bool wait) =>
        service.Ask<OutputRead>(new AskOutput(Work.Id, offset, wait), TimeSpan.FromSeconds(60));
}
