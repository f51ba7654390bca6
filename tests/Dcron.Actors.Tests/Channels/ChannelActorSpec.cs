using Akka.Actor;
using Akka.TestKit;
using Akka.TestKit.TestActors;
using Akka.TestKit.Xunit;
using Dcron.Actors.Channels;
using Dcron.Actors.Tests.Scheduler;
using Dcron.Actors.Upgrades;
using Dcron.Core.Backups;
using Dcron.Core.Channels;
using Dcron.Core.Nodes;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Dcron.Actors.Tests.Channels;

/// <summary>The managed channel actor, with probes for two nodes, and a node's local copy of the channels.</summary>
public sealed class ChannelActorSpec(ITestOutputHelper output)
    : TestKit(Store.Settings, "channels", output),
        IStoreFormatMarker
{
    private static readonly ChannelKey Key = ChannelKey.Create();
    private static readonly ManagedChannel Ops = Key.EncryptCredentials(
        new ManagedChannel("ops", ChannelField.EmptyValues.Add("type", "slack")),
        ChannelField.EmptyValues.Add("url", "hush")
    );

    private readonly FakeTimeProvider clock = new(new DateTimeOffset(2026, 11, 24, 12, 0, 0, TimeSpan.Zero));
    private readonly string directory = Directory.CreateTempSubdirectory("dcron-channels-").FullName;
    private StoreFormat format = StoreFormat.V2;

    private TestProbe OwnNode => field ??= CreateTestProbe("own");

    private TestProbe OtherNode => field ??= CreateTestProbe("other");

    [Fact]
    public async Task Replies_after_storing_the_change_and_names_unconfirmed_nodes()
    {
        var actor = Start(term: 1);
        await OwnNode.ExpectMsgAsync<ChannelsUpdate>();

        actor.Tell(new ChannelCommand.Put(Ops, [Key]), TestActor);
        var update = await OwnNode.FishForMessageAsync<ChannelsUpdate>(one => !one.Channels.IsEmpty);
        Assert.Equal((StoreFormat.V3, 1), (format, Store.For(Sys).Entries("channels").OfType<ChannelEntry>().Count()));
        actor.Tell(new ChannelsConfirmed(update.Recipient, update.Version, update.Keys));
        await WaitForMailboxAsync(actor);
        Assert.False(HasMessages);
        clock.Advance(ChannelActor.ConfirmationTimeout);

        Assert.Equal(["other"], (await ExpectMsgAsync<ChannelAnswer>()).Unreached);
    }

    [Fact]
    public async Task A_new_scheduler_without_the_key_gets_it_from_another_node()
    {
        Start(term: 1).Tell(new ChannelCommand.Put(Ops, [Key]));
        await OtherNode.FishForMessageAsync<ChannelsUpdate>(one => !one.Channels.IsEmpty);

        var next = Start(term: 2);
        var update = await OtherNode.FishForMessageAsync<ChannelsUpdate>(one => one.Term == 2);
        Assert.Empty(update.Keys);
        next.Tell(new ChannelsConfirmed(update.Recipient, update.Version, [Key]));

        var passed = await OwnNode.FishForMessageAsync<ChannelsUpdate>(one => one is { Term: 2, Keys.IsEmpty: false });
        Assert.Equal("hush", ChannelKey.DecryptCredentials(passed.Channels[0], passed.Keys)!["url"]);
    }

    [Fact]
    public async Task Stores_and_sends_nothing_that_a_format_2_node_cannot_read()
    {
        var actor = Start(term: 1, otherIsCurrent: false);

        actor.Tell(new ChannelCommand.Put(Ops, [Key]), TestActor);

        Assert.Contains("held back by other", (await ExpectMsgAsync<ChannelAnswer>()).Refusal);
        Assert.Equal("TermEntered", Assert.Single(Store.For(Sys).Entries("channels")).GetType().Name);
        Assert.Empty(Store.For(Sys).Snapshots("channels"));
        Assert.Equal((StoreFormat.V2, true, false), (format, OwnNode.HasMessages, OtherNode.HasMessages));
    }

    [Fact]
    public async Task The_channel_gate_buffers_messages_until_the_channels_of_its_term_arrive()
    {
        var copy = CreateChannelCopy();
        var seen = TestActor;
        copy.Apply(new ChannelsUpdate(0, Term: 1, 1, [], []));
        var gate = Sys.ActorOf(Props.Create(() => new AlertStartupGate(2, ForwardActor.Props(seen), copy)));

        gate.Tell("early");
        Assert.Null(
            (
                await Sys.ActorSelection(gate.Path / "loaded").Ask<ActorIdentity>(new Identify(null), Until.Patience)
            ).Subject
        );
        copy.Apply(new ChannelsUpdate(0, Term: 2, 2, [Ops], []));
        gate.Tell("late");

        await ExpectMsgAsync("early");
        await ExpectMsgAsync("late");
    }

    [Fact]
    public void A_restarted_node_loads_channels_and_keys_without_a_scheduler()
    {
        CreateChannelCopy().Apply(new ChannelsUpdate(0, 1, 1, [Ops], [Key]));

        var (channels, keys) = CreateChannelCopy().Current.Value;

        Assert.Equal("hush", ChannelKey.DecryptCredentials(Assert.Single(channels), keys)!["url"]);
        if (!OperatingSystem.IsWindows())
            Assert.Equal(
                UnixFileMode.UserRead | UnixFileMode.UserWrite,
                File.GetUnixFileMode(Path.Combine(directory, "keys", $"{Key.Id}.key"))
            );
    }

    [Fact]
    public void A_damaged_cache_or_key_file_does_not_stop_the_node()
    {
        File.WriteAllText(Path.Combine(directory, "channels.cache"), "damaged");
        File.WriteAllText(
            Path.Combine(Directory.CreateDirectory(Path.Combine(directory, "keys")).FullName, "a.key"),
            "short"
        );

        Assert.Equal(Key, Assert.Single(CreateChannelCopy().Apply(new ChannelsUpdate(0, 1, 1, [Ops], [Key])).Keys));
    }

    [Fact]
    public void Accepts_an_update_from_an_earlier_term_only_after_updates_from_the_later_term_have_stopped()
    {
        var copy = CreateChannelCopy();
        var earlier = new ChannelsUpdate(0, Term: 1, 3, [], []);
        copy.Apply(new ChannelsUpdate(0, Term: 2, 5, [Ops], []));

        Assert.Equal(5, copy.Apply(earlier).Version);
        clock.Advance(TimeSpan.FromSeconds(30));

        Assert.Equal(3, copy.Apply(earlier).Version);
        Assert.Empty(CreateChannelCopy().Current.Value.Channels);
    }

    Task<StoreFormat> IStoreFormatMarker.ReadFormatAsync(CancellationToken cancel) => Task.FromResult(format);

    Task IStoreFormatMarker.RaiseFormatAsync(StoreFormat raised, CancellationToken cancel) =>
        Task.FromResult(format = raised);

    protected override void AfterAll()
    {
        base.AfterAll();
        Directory.Delete(directory, recursive: true);
    }

    // The reply proves that the actor has processed all earlier messages.
    private static Task<BackupPage> WaitForMailboxAsync(IActorRef actor) =>
        actor.Ask<BackupPage>(new ReadBackup(BackupPart.Channels), Until.Patience);

    private ChannelReplica CreateChannelCopy() =>
        new(new ChannelFiles(directory, () => Path.Combine(directory, "keys"), NullLogger.Instance), clock);

    private IActorRef Start(long term, bool otherIsCurrent = true)
    {
        IReadOnlyList<ChannelNode> all =
        [
            new(1, "own", true, true, OwnNode.Ref),
            new(2, "other", true, otherIsCurrent, OtherNode.Ref),
        ];
        var roles = new HashSet<string>
        {
            "scheduler",
            "name:other",
            otherIsCurrent ? "setting:formats-3=on" : "setting:formats-2=on",
        };
        var formats = new FormatGate(this, () => [roles], NullLogger.Instance, clock);
        Func<IReadOnlyList<ChannelNode>> nodes = () => all;
        return Sys.ActorOf(Props.Create(() => new ChannelActor(term, nodes, formats, clock)));
    }
}
