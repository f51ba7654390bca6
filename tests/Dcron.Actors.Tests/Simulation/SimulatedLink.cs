using Akka.Actor;
using Dcron.Actors.Scheduler;
using Dcron.Core.Executor;

namespace Dcron.Actors.Tests.Simulation;

/// <summary>The connection between a scheduler and an executor. Both directions are ordered, and a break loses all
/// messages in flight.</summary>
internal sealed class SimulatedLink
{
    private readonly long term;
    private readonly Action<object> toPartition;
    private readonly Queue<OrderBatch> inFlight = new();
    private long number;
    private long session;

    public SimulatedLink(long term, SimulatedExecutor executor, Action<object> toPartition)
    {
        this.term = term;
        Executor = executor;
        this.toPartition = toPartition;
        Self = new CallbackActorRef($"link-{executor.Node.Incarnation}", m => Send((SendOrders)m));
        SendHello();
    }

    public SimulatedExecutor Executor { get; }

    public IActorRef Self { get; }

    public Queue<ExecutorMessage> ToExecutor { get; } = new();

    public Queue<ExecutorMessage> ToScheduler { get; } = new();

    public bool Reachable { get; private set; } = true;

    /// <summary>Whether the scheduler has received the executor's ledger in this session.</summary>
    public bool IsUp { get; private set; }

    public void SetReachable(bool reachable)
    {
        if (Reachable == reachable)
            return;
        Reachable = reachable;
        if (reachable)
            Break();
        else
            toPartition(new NodeUnavailable(Executor.Node.Incarnation));
    }

    public void Break()
    {
        ToExecutor.Clear();
        ToScheduler.Clear();
        SendHello();
    }

    /// <summary>Drops the reports in flight without breaking the connection.</summary>
    public void LoseReports()
    {
        var kept = ToScheduler.Where(m => m is not ReportBatch).ToList();
        ToScheduler.Clear();
        foreach (var message in kept)
            ToScheduler.Enqueue(message);
    }

    public void RepeatOrders()
    {
        if (!IsUp)
            return;
        foreach (var batch in inFlight)
            ToExecutor.Enqueue(batch);
    }

    public void DeliverToExecutor(int most, DateTimeOffset now)
    {
        while (Reachable && most-- > 0 && ToExecutor.TryDequeue(out var message))
            Executor.Receive(message, this, now);
    }

    public void DeliverToScheduler(int most)
    {
        while (Reachable && most-- > 0 && ToScheduler.TryDequeue(out var message))
            HandleMessage(message);
    }

    private void SendHello()
    {
        IsUp = false;
        number = 0;
        inFlight.Clear();
        ToExecutor.Enqueue(new Hello(term, Executor.Node.Incarnation, ++session));
    }

    private void Send(SendOrders orders)
    {
        if (!IsUp || orders.Session != session)
            return;
        var batch = new OrderBatch(term, Executor.Node.Incarnation, ++number, orders.Orders);
        inFlight.Enqueue(batch);
        ToExecutor.Enqueue(batch);
    }

    private void HandleMessage(ExecutorMessage message)
    {
        switch (message)
        {
            case LedgerReport m when m.Term == term && m.Session == session && !IsUp:
                IsUp = true;
                toPartition(
                    new NodeReady(Executor.Node, Self, m.Entries, m.PreviousTerm, session, m.Predecessors)
                    {
                        ReturnGrace = m.ReturnGrace,
                    }
                );
                if (m.Entries.Any(entry => entry.Adopted))
                    Send(new SendOrders(session, []));
                if (Executor.Stopping)
                    toPartition(new NodeLeaving(Executor.Node.Incarnation));
                break;
            case LedgerReport:
                break;
            case OrdersTaken m:
                while (IsUp && inFlight.TryPeek(out var batch) && batch.SequenceNumber <= m.Number)
                    inFlight.Dequeue();
                break;
            case ReportBatch m:
                toPartition(new NodeReports(Executor.Node.Incarnation, m.Reports));
                break;
            default:
                throw new InvalidOperationException($"A scheduler does not take {message}.");
        }
    }
}
