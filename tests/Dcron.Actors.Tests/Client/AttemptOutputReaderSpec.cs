using Akka.Actor;
using Akka.TestKit;
using Akka.TestKit.Xunit;
using Dcron.Actors.Client;
using Dcron.Actors.Nodes;
using Dcron.Actors.Protocol;
using Dcron.Core.Executions;
using Dcron.Core.Primitives;
using Microsoft.Extensions.Time.Testing;

namespace Dcron.Actors.Tests.Client;

/// <summary>Reading an attempt's output from its node or from the history, with a probe for the node.</summary>
public sealed class AttemptOutputReaderSpec : TestKit, IPeers
{
    private static readonly DateTimeOffset Noon = new(2026, 11, 24, 12, 0, 0, TimeSpan.Zero);
    private static readonly AttemptId Attempt = new(ExecutionId.Scheduled(JobId.Parse("backup"), Noon), "n1", 1);

    private readonly FakeTimeProvider clock = new(Noon);
    private readonly TestProbe service;
    private AttemptView? storedAttempt;

    public AttemptOutputReaderSpec(ITestOutputHelper output)
        : base(LongTimeouts.Settings + "akka.loggers = []", "output", output) => service = CreateTestProbe();

    [Fact]
    public async Task Requests_the_next_part_only_after_the_previous_one_is_consumed()
    {
        await using var parts = Read(follow: true);

        var first = parts.MoveNextAsync();
        Assert.Equal(new AskOutput(Attempt, 0, Wait: true), await service.ExpectMsgAsync<AskOutput>());
        service.Reply(new OutputRead(true, false, 70, new OutputPart(0, "one", 3, 0)));
        Assert.True(await first);
        await service.ExpectNoMsgAsync(TimeSpan.Zero);

        var second = parts.MoveNextAsync();
        Assert.Equal(3, (await service.ExpectMsgAsync<AskOutput>()).Offset);
        service.Reply(new OutputRead(true, false, 70, null));
        Assert.Equal(3, (await service.ExpectMsgAsync<AskOutput>()).Offset);
        service.Reply(new OutputRead(true, true, 70, new OutputPart(67, "end", 70, 64)));
        Assert.True(await second);
        Assert.Equal("end", parts.Current.Text);
        Assert.False(await parts.MoveNextAsync());
    }

    [Fact]
    public async Task Without_the_follow_option_returns_only_the_output_written_so_far()
    {
        await using var parts = Read(follow: false);

        var first = parts.MoveNextAsync();
        Assert.False((await service.ExpectMsgAsync<AskOutput>()).Wait);
        service.Reply(new OutputRead(true, false, 6, new OutputPart(0, "one", 3, 0)));
        Assert.True(await first);
        var second = parts.MoveNextAsync();
        await service.ExpectMsgAsync<AskOutput>();
        service.Reply(new OutputRead(true, false, 900, new OutputPart(3, "two", 6, 0)));
        Assert.True(await second);
        Assert.False(await parts.MoveNextAsync());
    }

    [Fact]
    public async Task Reads_a_finished_attempts_output_from_the_history()
    {
        storedAttempt = View(AttemptState.Ended, Outcome.Succeeded, "hello");
        await using var parts = Read(follow: true, offset: 2);

        var first = parts.MoveNextAsync();
        await service.ExpectMsgAsync<AskOutput>();
        service.Reply(OutputRead.AttemptNotOnNode);

        Assert.True(await first);
        Assert.Equal(new OutputPart(2, "llo", 5, 0), parts.Current);
        Assert.False(await parts.MoveNextAsync());
    }

    [Fact]
    public async Task Waits_for_the_attempt_to_start()
    {
        storedAttempt = View(AttemptState.Armed, null, null);
        await using var parts = Read(follow: true);

        var first = parts.MoveNextAsync().AsTask();
        await service.ExpectMsgAsync<AskOutput>();
        service.Reply(OutputRead.AttemptNotOnNode);
        while (!service.HasMessages)
        {
            clock.Advance(TimeSpan.FromMilliseconds(500));
            await Task.Yield();
        }

        await service.ExpectMsgAsync<AskOutput>();
        service.Reply(new OutputRead(true, true, 1, new OutputPart(0, "x", 1, 0)));

        Assert.True(await first);
    }

    [Fact]
    public async Task Completes_without_output_for_an_unknown_attempt()
    {
        await using var parts = Read(follow: true);

        var first = parts.MoveNextAsync();
        await service.ExpectMsgAsync<AskOutput>();
        service.Reply(OutputRead.AttemptNotOnNode);

        Assert.False(await first);
    }

    public IReadOnlyList<ICanTell> GetNodeDirectories() => [];

    public IReadOnlyList<ICanTell> GetLeaseConfirmers() => [];

    public IReadOnlyList<ICanTell> GetHistoryActors() => [];

    public ICanTell? FindNodeDirectory(string node) => null;

    public ICanTell? FindExecutor(string node) => null;

    public ICanTell? FindLiveOutputActor(string node) => node == "n1" ? service.Ref : null;

    private IAsyncEnumerator<OutputPart> Read(bool follow, long offset = 0) =>
        new AttemptOutputReader(this, FindAsync, clock)
            .ReadAsync(Attempt, offset, follow, CancellationToken.None)
            .GetAsyncEnumerator();

    private Task<ExecutionView?> FindAsync(AttemptId id, CancellationToken cancel) =>
        Task.FromResult(
            storedAttempt is null ? null : new ExecutionView(id.Execution, Trigger.Schedule, 1, [storedAttempt])
        );

    private static AttemptView View(AttemptState state, Outcome? outcome, string? output) =>
        new(Attempt, state, Noon, null, outcome is { } end ? new AttemptResult(end, null, "", null, Noon) : null)
        {
            Output = output,
        };
}
