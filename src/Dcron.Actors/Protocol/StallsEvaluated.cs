using Akka.Actor;
using Akka.Event;
using Dcron.Core.Health;

namespace Dcron.Actors.Protocol;

/// <summary>From the monitor to its scheduler, and on to the alerts, at every interval.</summary>
internal sealed record StallsEvaluated(StallReport Report) : INoSerializationVerificationNeeded, IDeadLetterSuppression;
