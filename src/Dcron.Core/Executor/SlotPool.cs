using Dcron.Core.Connectors;
using Dcron.Core.Work;

namespace Dcron.Core.Executor;

/// <summary>The pool whose slots an attempt uses. Without request slots, all work uses command slots.</summary>
public enum SlotPool
{
    Commands,
    Requests,
}

public static class SlotPools
{
    // The Kafka client starts several native threads for each attempt, so it costs as much as a process.
    public static SlotPool ForWork(WorkSpec work) =>
        work is ShellWork or ConnectorWork { Kind: ConnectorKind.Kafka } ? SlotPool.Commands : SlotPool.Requests;
}
