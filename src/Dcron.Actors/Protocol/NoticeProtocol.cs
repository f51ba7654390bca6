namespace Dcron.Actors.Protocol;

/// <summary>Partition to its node's notifier: these executions have started. Sent once, and not repeated after a
/// failover.</summary>
public sealed record ExecutionsStarted(ImmutableArray<ExecutionId> Executions)
    : INoSerializationVerificationNeeded,
        IDeadLetterSuppression;

/// <summary>Partition to its node's notifier: the final results of executions. Resent until answered by
/// <see cref="NotificationsSettled"/>, even after a failover.</summary>
public sealed record ExecutionsEnded(ImmutableArray<PendingNotification> Executions)
    : INoSerializationVerificationNeeded,
        IDeadLetterSuppression;

/// <summary>Notifier to partition: these results need no further notification.</summary>
public sealed record NotificationsSettled(ImmutableArray<ExecutionId> Executions)
    : INoSerializationVerificationNeeded,
        IDeadLetterSuppression;

public sealed record PendingNotification(ExecutionId Id, Outcome Outcome, DateTimeOffset At);
