using System.Collections.Immutable;
using Akka.Actor;
using Akka.Event;

namespace Dcron.Actors.Protocol;

/// <summary>Partition to the notifier of its node: these have begun to run. Told once, and not after a takeover.</summary>
public sealed record ExecutionsStarted(ImmutableArray<ExecutionId> Executions) : INoSerializationVerificationNeeded, IDeadLetterSuppression;

/// <summary>Partition to the notifier of its node: these have ended, for good. Repeated until answered by <see cref="EndsTold"/>, by the next scheduler too.</summary>
public sealed record ExecutionsEnded(ImmutableArray<OwedEnd> Executions) : INoSerializationVerificationNeeded, IDeadLetterSuppression;

/// <summary>Nobody needs to be told of these any more.</summary>
public sealed record EndsTold(ImmutableArray<ExecutionId> Executions) : INoSerializationVerificationNeeded, IDeadLetterSuppression;

/// <param name="Outcome">Final.</param>
public sealed record OwedEnd(ExecutionId Id, Outcome Outcome, DateTimeOffset At);
