using Akka.Actor;
using Dcron.Actors.Primitives;
using Dcron.Actors.Protocol;

namespace Dcron.Actors.Access;

/// <summary>Keeps the node's <see cref="TokenCopy"/> up to date and confirms each change. Stateless, and runs on every API node.</summary>
public sealed class TokenSubscriber : UntypedActor
{
    public const string Name = "tokens";

    private static readonly TimeSpan AskEvery = TimeSpan.FromSeconds(1);

    // Without a scheduler, polls queue up in its proxy, and the next scheduler answers each with all tokens.
    private static readonly TimeSpan AskUnansweredEvery = TimeSpan.FromSeconds(5);

    private readonly TokenCopy copy;
    private readonly IActorRef scheduler;
    private readonly bool asks;
    private readonly TimeProvider clock;
    private readonly WakeTimer timer;

    /// <param name="asks">False if authentication is disabled. The actor then only responds to pushed updates.</param>
    public TokenSubscriber(TokenCopy copy, IActorRef scheduler, bool asks, TimeProvider clock)
    {
        (this.copy, this.scheduler, this.asks, this.clock) = (copy, scheduler, asks, clock);
        timer = new WakeTimer(clock, Self);
    }

    protected override void PreStart() => AskIn(TimeSpan.Zero);

    protected override void PostStop() => timer.Dispose();

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case Wake:
                AskIn(AskUnansweredEvery);
                scheduler.Tell(copy.Report());
                break;
            case TokensUpdate told:
                AskIn(AskEvery);
                if (copy.Take(told) && told.All is not null) scheduler.Tell(copy.Report());
                break;
            default:
                Unhandled(message);
                break;
        }
    }

    private void AskIn(TimeSpan wait) => timer.At(asks ? clock.GetUtcNow() + wait : null);
}
