using Akka.Actor;
using Akka.Event;
using Dcron.Actors.ClusterState;
using Dcron.Actors.Primitives;
using Dcron.Actors.Upgrades;

namespace Dcron.Actors.Channels;

/// <summary>Stores the managed channels and sends them, with their keys, to every scheduler and API node, including its
/// own. It replies to a change once the nodes confirm it. It keeps keys only in memory: if it dies, its successor
/// collects them from the nodes' confirmations.</summary>
internal sealed class ChannelActor(
    long term,
    Func<IReadOnlyList<ChannelNode>> nodes,
    FormatGate? formats,
    TimeProvider clock
) : ClusterStateActor("channels", term, clock)
{
    public static readonly TimeSpan ConfirmationTimeout = TimeSpan.FromSeconds(3);

    private const int SnapshotEvery = 50;

    // Resend even without a change, so that a key file copied to one node reaches the others.
    private static readonly TimeSpan ResendAfter = TimeSpan.FromSeconds(10),
        CheckInterval = TimeSpan.FromSeconds(1);

    private readonly HashSet<ChannelKey> keys = [];
    private readonly Dictionary<long, (ChannelsConfirmed State, long At)> confirmed = [];
    private readonly List<(IActorRef Asker, ChannelAnswer Answer, long Since)> pendingReplies = [];
    private ImmutableArray<ManagedChannel> channels = [];
    private bool hasStored;
    private long version;

    public static SchedulerFeature Feature { get; } =
        new(
            "channels",
            term =>
            {
                Func<IReadOnlyList<ChannelNode>> nodes = () => ChannelNode.ListAll(term.System);
                return Props.Create(() => new ChannelActor(term.Number, nodes, term.Formats, term.Clock)).Supervised();
            },
            message => message is ChannelCommand or ReadBackup { Part: BackupPart.Channels }
        );

    // Nodes of release 0.2.0 cannot read an update. A scheduler node of that release does not start on a store that has
    // channels.
    private List<ChannelNode> Recipients =>
        [.. nodes().Where(node => node.ReadsUpdates || (hasStored && node.IsScheduler))];

    protected override bool Recover(object entry)
    {
        if (entry is not ChannelEntry stored)
            return false;
        channels = stored.ApplyTo(channels);
        hasStored = true;
        return true;
    }

    protected override void OnTermEntered()
    {
        version = LastSequenceNr;
        if (hasStored)
            SaveState(new ChannelEntry(channels, []));
        Distribute();
    }

    protected override bool TryHandleMessage(object message)
    {
        switch (message)
        {
            case ChannelCommand m:
                CheckFormat(m, Sender);
                break;
            case FormatChecked { Refusal: { } why } m:
                m.Asker.Tell(new ChannelAnswer(false, why));
                break;
            case FormatChecked m:
                HandleCommand(m.Command, m.Asker);
                break;
            case ChannelsConfirmed m:
                OnConfirmed(m);
                break;
            case ReadBackup:
                Sender.Tell(new BackupPage { Channels = channels });
                break;
            case Wake:
                Distribute();
                break;
            default:
                return false;
        }

        return true;
    }

    // An invalid request must not upgrade the store, because that rules out a rollback.
    private void CheckFormat(ChannelCommand command, IActorRef asker)
    {
        if (
            formats is null
            || hasStored
            || ChannelRules.Decide(channels, command, version).Entry.Saved is not [var first, ..]
        )
            HandleCommand(command, asker);
        else
            _ = formats
                .EnableAsync(StoreFormat.V3)
                .PipeTo(Self, success: passed => new FormatChecked(
                    command,
                    asker,
                    passed ? null : ChannelClient.ExplainFormat(first.Name, formats.GetBlockingNodes(StoreFormat.V3))
                ));
    }

    private void HandleCommand(ChannelCommand command, IActorRef asker)
    {
        var (entry, refusal) = ChannelRules.Decide(channels, command, LastSequenceNr + 1);
        if (refusal.Length > 0)
            asker.Tell(new ChannelAnswer(false, refusal));
        else if (entry.IsEmpty)
            Accept();
        else
            Persist(entry, _ =>
            {
                Recover(entry);
                version = LastSequenceNr;
                if (version % SnapshotEvery == 0)
                    SaveState(new ChannelEntry(channels, []));
                Accept();
            });

        void Accept()
        {
            if (command is ChannelCommand.Put put)
                keys.UnionWith(put.Keys);
            pendingReplies.Add((asker, new ChannelAnswer(!entry.IsEmpty, ""), Clock.GetTimestamp()));
            Distribute();
        }
    }

    private void OnConfirmed(ChannelsConfirmed state)
    {
        confirmed[state.Recipient] = (state, Clock.GetTimestamp());
        var known = keys.Count;
        keys.UnionWith(state.Keys);
        if (keys.Count > known)
            Distribute();
        else
            SendDueReplies(Recipients);
    }

    private void Distribute()
    {
        var recipients = Recipients;
        foreach (var gone in confirmed.Keys.Except(recipients.Select(node => node.Id)).ToList())
            confirmed.Remove(gone);
        foreach (
            var node in recipients.Where(node =>
                !IsCurrent(node) || (hasStored && Clock.GetElapsedTime(confirmed[node.Id].At) >= ResendAfter)
            )
        )
            node.Subscriber.Tell(new ChannelsUpdate(node.Id, Term, version, channels, [.. keys]), Self);
        SendDueReplies(recipients);
        Timer.WakeAt(Clock.Now() + CheckInterval);
    }

    private bool IsCurrent(ChannelNode node) =>
        confirmed.TryGetValue(node.Id, out var last)
        && last.State.Version == version
        && keys.IsSubsetOf(last.State.Keys);

    private void SendDueReplies(List<ChannelNode> recipients)
    {
        ImmutableArray<string> behind =
        [
            .. recipients.Where(node => !IsCurrent(node)).Select(node => node.Name).Order(StringComparer.Ordinal),
        ];
        foreach (
            var one in pendingReplies.FindAll(one =>
                behind.IsEmpty || Clock.GetElapsedTime(one.Since) >= ConfirmationTimeout
            )
        )
        {
            pendingReplies.Remove(one);
            one.Asker.Tell(one.Answer with { Unreached = behind });
        }
    }

    private sealed record FormatChecked(ChannelCommand Command, IActorRef Asker, string? Refusal)
        : INoSerializationVerificationNeeded;
}
