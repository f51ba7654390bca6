namespace Dcron.Actors.Protocol;

/// <summary>Sent at every interval from the stall monitor to its scheduler, which forwards it to alerting.</summary>
internal sealed record StallsEvaluated(StallReport Report) : INoSerializationVerificationNeeded, IDeadLetterSuppression;
