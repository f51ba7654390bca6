using Dcron.Actors.ClusterState;
using Dcron.Actors.Primitives;
using Dcron.Actors.Upgrades;

namespace Dcron.Actors.Channels;

/// <summary>Stores the managed channels and sends them, with their keys, to every scheduler and API node, including its
/// own. It replies to a change once the nodes confirm it. It keeps keys only in memory: if it dies, its successor
/// collects them from the nodes' confirmations.</summary>
internal sealed class ChannelActor(
    long term,
    Func<IReadOnlyList<ChannelNode>> listChannelNodes,
    FormatGate? formatGate,
    TimeProvider clock
) : ClusterStateActor("channels", term, clock)
{
    public static readonly TimeSpan ConfirmationTimeout = TimeSpan.FromSeconds(3);

    private const int EventsPerSnapshot = 50;

    // Resend even without a change, so that a key file copied to one node reaches the others.
    private static readonly TimeSpan ResendInterval = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan FirstResendDelay = TimeSpan.FromMilliseconds(500);

    private readonly HashSet<ChannelKey> encryptionKeys = [];
    private readonly Dictionary<long, (ChannelsConfirmed State, long At)> confirmationsByNodeId = [];
    private readonly Dictionary<long, ResendBackoff> backoffByNodeId = [];
    private readonly List<(IActorRef Asker, ChannelAnswer Answer, long Since)> pendingReplies = [];
    private ImmutableArray<ManagedChannel> channels = [];
    private bool hasPersistedChannels;
    private long version;

    public static SchedulerFeature Feature { get; } =
        new("channels", CreateProps, message => message is ChannelCommand or ReadBackup { Part: BackupPart.Channels });

    private static Props CreateProps(SchedulerTerm term)
    {
        Func<IReadOnlyList<ChannelNode>> nodes = () => ChannelNode.ListAll(term.System);
        var props = Props.Create(() => new ChannelActor(term.Number, nodes, term.StoreFormatGate, term.Clock));
        return props.WithBackoffSupervisor();
    }

    // Nodes of release 0.2.0 cannot read an update, so they get none. Once channels are stored, every scheduler node is
    // a recipient, because a scheduler node of that release does not start on such a store.
    private List<ChannelNode> UpdateRecipients =>
        [.. listChannelNodes().Where(n => n.SupportsChannelUpdates || (hasPersistedChannels && n.IsScheduler))];

    protected override bool TryApplyStoredEntry(object entry)
    {
        if (entry is not ChannelEntry stored)
            return false;
        channels = stored.ApplyTo(channels);
        hasPersistedChannels = true;
        return true;
    }

    protected override void OnTermEntered()
    {
        version = LastSequenceNr;
        if (hasPersistedChannels)
            SaveStateSnapshot(new ChannelEntry(channels, []));
        SendChannelUpdates();
    }

    protected override bool TryHandleMessage(object message)
    {
        switch (message)
        {
            case ChannelCommand m:
                EnsureStoreFormatThenHandle(m, Sender);
                break;
            case FormatChecked { RejectionReason: { } why } m:
                m.ReplyTo.Tell(new ChannelAnswer(false, why));
                break;
            case FormatChecked m:
                HandleCommand(m.Command, m.ReplyTo);
                break;
            case ChannelsConfirmed m:
                HandleConfirmation(m);
                break;
            case ReadBackup:
                Sender.Tell(new BackupPage { Channels = channels });
                break;
            case Wake:
                SendChannelUpdates(isRepeat: true);
                break;
            default:
                return false;
        }

        return true;
    }

    // Upgrades the storage format before the first channel is saved. An invalid request must not cause the upgrade,
    // because an upgrade rules out a rollback.
    private void EnsureStoreFormatThenHandle(ChannelCommand command, IActorRef asker)
    {
        if (
            formatGate is null
            || hasPersistedChannels
            || ChannelRules.EvaluateCommand(channels, command, version).Entry.Saved is not [var first, ..]
        )
        {
            HandleCommand(command, asker);
            return;
        }

        var whyBlocked = () =>
            ChannelClient.DescribeBlockedFormatUpgrade(first.Name, formatGate.GetBlockingNodes(StoreFormat.V3));
        var upgrade = formatGate.EnableAsync(StoreFormat.V3);
        _ = upgrade.PipeTo(Self, success: passed => new FormatChecked(command, asker, passed ? null : whyBlocked()));
    }

    private void HandleCommand(ChannelCommand command, IActorRef asker)
    {
        var (entry, refusal) = ChannelRules.EvaluateCommand(channels, command, LastSequenceNr + 1);
        if (refusal.Length > 0)
            asker.Tell(new ChannelAnswer(false, refusal));
        else if (entry.IsEmpty)
            Accept();
        else
            Persist(entry, _ =>
            {
                TryApplyStoredEntry(entry);
                version = LastSequenceNr;
                if (version % EventsPerSnapshot == 0)
                    SaveStateSnapshot(new ChannelEntry(channels, []));
                Accept();
            });

        void Accept()
        {
            if (command is ChannelCommand.Put put)
                encryptionKeys.UnionWith(put.Keys);
            pendingReplies.Add((asker, new ChannelAnswer(!entry.IsEmpty, ""), Clock.GetTimestamp()));
            SendChannelUpdates();
        }
    }

    private void HandleConfirmation(ChannelsConfirmed state)
    {
        confirmationsByNodeId[state.Recipient] = (state, Clock.GetTimestamp());
        backoffByNodeId.Remove(state.Recipient);
        var known = encryptionKeys.Count;
        encryptionKeys.UnionWith(state.Keys);
        if (encryptionKeys.Count > known)
            SendChannelUpdates();
        else
            SendConfirmedOrTimedOutReplies(UpdateRecipients);
    }

    private void SendChannelUpdates(bool isRepeat = false)
    {
        var recipients = UpdateRecipients;
        foreach (var gone in confirmationsByNodeId.Keys.Except(recipients.Select(node => node.Id)).ToList())
            confirmationsByNodeId.Remove(gone);
        foreach (var id in backoffByNodeId.Keys.Where(id => !isRepeat || !recipients.Exists(node => node.Id == id)))
            backoffByNodeId.Remove(id);
        var now = Clock.Now();
        foreach (var node in recipients.Where(node => !IsNodeUpToDate(node) || IsResendDue(node)))
        {
            if (!backoffByNodeId.TryGetValue(node.Id, out var backoff))
                backoffByNodeId[node.Id] = backoff = new(FirstResendDelay, ResendInterval, Random.Shared);
            if (!backoff.IsDue(now))
                continue;
            backoff.RecordSend(now);
            node.Subscriber.Tell(new ChannelsUpdate(node.Id, Term, version, channels, [.. encryptionKeys]), Self);
        }

        SendConfirmedOrTimedOutReplies(recipients);
        Timer.WakeAtNextTick();
    }

    private bool IsResendDue(ChannelNode node) =>
        hasPersistedChannels && Clock.GetElapsedTime(confirmationsByNodeId[node.Id].At) >= ResendInterval;

    private bool IsNodeUpToDate(ChannelNode node) =>
        confirmationsByNodeId.TryGetValue(node.Id, out var last)
        && last.State.Version == version
        && encryptionKeys.IsSubsetOf(last.State.Keys);

    private void SendConfirmedOrTimedOutReplies(List<ChannelNode> recipients)
    {
        var outdated = recipients.Where(node => !IsNodeUpToDate(node));
        ImmutableArray<string> behind = [.. outdated.Select(node => node.Name).Order(StringComparer.Ordinal)];
        var due = pendingReplies.FindAll(r => behind.IsEmpty || Clock.GetElapsedTime(r.Since) >= ConfirmationTimeout);
        foreach (var one in due)
        {
            pendingReplies.Remove(one);
            one.Asker.Tell(one.Answer with { Unreached = behind });
        }
    }

    private sealed record FormatChecked(ChannelCommand Command, IActorRef ReplyTo, string? RejectionReason)
        : INoSerializationVerificationNeeded;
}
