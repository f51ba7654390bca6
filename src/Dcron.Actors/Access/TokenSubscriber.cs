using Dcron.Actors.Primitives;
using Dcron.Actors.Protocol;

namespace Dcron.Actors.Access;

/// <summary>Keeps the node's <see cref="TokenReplica"/> up to date and confirms each change. Stateless, and runs on
/// every API node.</summary>
public sealed class TokenSubscriber : UntypedActor
{
    public const string Name = "tokens";

    // Polling slows down while polls go unanswered, because they queue up while there is no scheduler, and the next
    // scheduler answers each one with all tokens.
    private static readonly TimeSpan UnansweredPollInterval = TimeSpan.FromSeconds(5);

    private readonly TokenReplica tokenReplica;
    private readonly IActorRef scheduler;
    private readonly bool isPollingEnabled;
    private readonly TimeProvider clock;
    private readonly WakeTimer timer;

    /// <param name="polls">False if authentication is disabled. The actor then only responds to pushed updates.</param>
    public TokenSubscriber(TokenReplica copy, IActorRef scheduler, bool polls, TimeProvider clock)
    {
        tokenReplica = copy;
        this.scheduler = scheduler;
        isPollingEnabled = polls;
        this.clock = clock;
        timer = new WakeTimer(clock, Self);
    }

    protected override void PreStart() => SchedulePoll(TimeSpan.Zero);

    protected override void PostStop() => timer.Dispose();

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case Wake:
                SchedulePoll(UnansweredPollInterval);
                scheduler.Tell(tokenReplica.CreateSyncRequest());
                break;
            case TokensUpdate told:
                if (isPollingEnabled)
                    timer.WakeAtNextTick();
                if (tokenReplica.TryApply(told) && told.All is not null)
                    scheduler.Tell(tokenReplica.CreateSyncRequest());
                break;
            default:
                Unhandled(message);
                break;
        }
    }

    private void SchedulePoll(TimeSpan wait) => timer.WakeAt(isPollingEnabled ? clock.GetUtcNow() + wait : null);
}
