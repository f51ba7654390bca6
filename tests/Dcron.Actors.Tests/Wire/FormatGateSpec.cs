using Dcron.Actors.Upgrades;
using Dcron.Core.Nodes;
using Microsoft.Extensions.Logging.Abstractions;

namespace Dcron.Actors.Tests.Wire;

public sealed class FormatGateSpec
{
    private const string CurrentReleaseRoles = "setting:formats-2=on setting:formats-3=on setting:formats-5=on";

    private readonly InMemoryFormatMarker mark = new();

    [Theory]
    [InlineData("scheduler " + CurrentReleaseRoles, true, true)]
    [InlineData("api setting:formats-3=on", true, true)]
    [InlineData("scheduler setting:formats-2=on", true, false)]
    [InlineData("scheduler", false, false)]
    [InlineData("api", true, false)]
    [InlineData("executor", true, false)]
    public void Format_2_needs_support_from_all_scheduler_nodes_and_format_3_from_all_members(
        string other,
        bool two,
        bool three
    )
    {
        var gate = GateWith(other);

        Assert.Equal((two, three), (gate.AllMembersAccept(StoreFormat.V2), gate.AllMembersAccept(StoreFormat.V3)));
        Assert.Equal(StoreFormat.V1, mark.Format);
    }

    [Fact]
    public async Task Upgrading_to_format_2_still_allows_a_rollback_to_release_0_2_0()
    {
        var gate = GateWith("scheduler setting:formats-2=on");

        await WaitForUpgradeAsync(gate, StoreFormat.V2);

        Assert.False(gate.TryEnable(StoreFormat.V3));
        Assert.Equal(
            "Storage format 2: rollback to 0.2.0 or later is possible; format 3 is held back by other; format 5 is held back by other",
            await gate.DescribeStoreFormatAsync(TestContext.Current.CancellationToken)
        );
    }

    [Fact]
    public async Task Format_3_is_allowed_only_after_the_store_is_upgraded()
    {
        var gate = GateWith("scheduler " + CurrentReleaseRoles);
        await WaitForUpgradeAsync(gate, StoreFormat.V2);

        Assert.False(gate.TryEnable(StoreFormat.V3));
        await WaitForUpgradeAsync(gate, StoreFormat.V3);

        Assert.Equal(
            "Storage format 3: rollback to 0.3.0 or later is possible; format 5 begins when it is needed, unless dcron.cluster.allow-rollback prevents it",
            await gate.DescribeStoreFormatAsync(TestContext.Current.CancellationToken)
        );
    }

    private static Task WaitForUpgradeAsync(FormatGate gate, StoreFormat format) =>
        Task.Run(
            () => Assert.True(SpinWait.SpinUntil(() => gate.TryEnable(format), TimeSpan.FromMinutes(2))),
            TestContext.Current.CancellationToken
        );

    private FormatGate GateWith(string other)
    {
        List<HashSet<string>> members =
        [
            [.. $"scheduler {CurrentReleaseRoles}".Split(' ')],
            [.. other.Split(' '), "name:other"],
        ];
        return new FormatGate(mark, () => members, NullLogger.Instance, TimeProvider.System);
    }

    private sealed class InMemoryFormatMarker : IStoreFormatMarker
    {
        public StoreFormat Format { get; private set; } = StoreFormat.V1;

        public Task<StoreFormat> ReadFormatAsync(CancellationToken cancel) => Task.FromResult(Format);

        public Task RaiseFormatAsync(StoreFormat format, CancellationToken cancel) => Task.FromResult(Format = format);
    }
}
