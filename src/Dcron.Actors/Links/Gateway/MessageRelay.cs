using System.Collections.Concurrent;
using Dcron.Actors.AkkaInternals;
using Dcron.Actors.Protocol;
using Dcron.Actors.Remoting;

namespace Dcron.Actors.Links.Gateway;

/// <summary>Passes orders, reports and history records between admitted executors and the cluster, on the sender's
/// thread. In the gateway's mailbox, they would delay lease requests until the leases expire. Thread-safe.</summary>
internal sealed class MessageRelay
{
    private readonly ConcurrentDictionary<LinkConnection, ExecutorSession> sessionsByConnection = [];
    private readonly ConcurrentDictionary<Incarnation, LinkConnection> connectionsByProcess = [];
    private readonly IActorRef gateway;
    private readonly ICanTell history;
    private readonly RegistryReplica replica;
    private readonly RefusalLog refusalLog;
    private volatile bool isStopped;

    public MessageRelay(
        ActorSystem system,
        IActorRef gateway,
        ICanTell history,
        RegistryReplica replica,
        RefusalLog refusalLog
    )
    {
        this.gateway = gateway;
        this.history = history;
        this.replica = replica;
        this.refusalLog = refusalLog;
        GatewayRef = new ForwardingRef(system, gateway.Path, (message, sender) =>
        {
            if (isStopped || !TryRelayToExecutor(message, sender))
                gateway.Tell(message, sender);
        });
    }

    /// <summary>Equals the gateway, but relays orders at once. Another node resolves it to the gateway itself.</summary>
    public IActorRef GatewayRef { get; }

    /// <summary>Announces the admission. No order precedes it, and no answer to it is missed.</summary>
    public void Admit(LinkConnection connection, ExecutorSession session, LinkAdmitted admission)
    {
        sessionsByConnection[connection] = session;
        connection.Send(admission);
        connectionsByProcess[session.LinkRequest.Node.Process] = connection;
    }

    public void Remove(LinkConnection connection)
    {
        if (sessionsByConnection.TryRemove(connection, out var session))
            connectionsByProcess.TryRemove(session.LinkRequest.Node.Process, out _);
    }

    /// <summary>A scheduler may keep <see cref="GatewayRef"/> while the gateway restarts with another relay.</summary>
    public void Stop() => isStopped = true;

    /// <summary>Null unless the connection's executor is admitted.</summary>
    public ExecutorSession? FindSession(LinkConnection connection) =>
        sessionsByConnection.GetValueOrDefault(connection);

    /// <summary>Returns false if the message is for the gateway itself.</summary>
    public bool TryRelayFromExecutor(ExecutorSession session, object message, LinkStreamId streamId)
    {
        if (streamId == LinkStreamId.Scheduler && message is ExecutorMessage)
            session.Scheduler.Tell(message, gateway);
        else if (streamId == LinkStreamId.History)
            history.Tell(message, session.HistoryReplyTo);
        else
            return false;
        return true;
    }

    /// <summary>Returns false if the message is for the gateway itself. An undeliverable order is dropped, because the
    /// scheduler repeats it.</summary>
    public bool TryRelayToExecutor(object message, IActorRef sender)
    {
        (Incarnation, long)? address = message switch
        {
            OrderBatch m => (m.Recipient, m.Term),
            CrontabOrders m => (m.To, m.Term),
            Hello m => (m.To, m.Term),
            _ => null,
        };
        if (address is not var (process, term))
            return false;
        if (term == replica.Term && connectionsByProcess.TryGetValue(process, out var connection))
            Send(connection, message, sender);
        return true;
    }

    private void Send(LinkConnection connection, object order, IActorRef sender)
    {
        if (FindSession(connection) is not { } session)
            return;
        session.Scheduler = sender;
        try
        {
            connection.Send(order, LinkStreamId.Scheduler);
        }
        catch (Exception e)
        {
            // One bad message must not crash the gateway and close all other connections.
            var node = session.LinkRequest.Node.Name;
            refusalLog.Warn($"{order.GetType().Name} for node {node} cannot be serialized: {e.Message}");
        }
    }
}
