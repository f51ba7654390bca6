using System.Net;
using Akka.Actor;
using Dcron.Actors.AkkaInternals;
using Dcron.Actors.Remoting;
using Dcron.Core.Executor;
using Dcron.Core.Links;

namespace Dcron.Actors.Links.Gateway;

/// <summary>What a hub knows of one process of a linked executor, over all the lines that it has had to it.</summary>
internal sealed class ExecutorSession
{
    /// <summary>Further questions push out the oldest, whose asker has given up long since.</summary>
    private const int MaxQuestions = 1000;

    private Dictionary<Lane, IActorRef>? askers;
    private Lane lastQuestion;

    public ExecutorSession(ActorSystem system, ActorPath hub, LinkCall call)
    {
        Call = call;
        ForHistory = new ForwardingRef(system, hub / $"{call.Node.Process}", (answer, _) => Line?.Send(answer, Lane.History));
    }

    public LinkCall Call { get; set; }

    /// <summary>Null: it has none now.</summary>
    public LinkConnection? Line { get; set; }

    /// <summary>It has been told its ticket on this line.</summary>
    public bool IsAdmitted { get; set; }

    /// <summary>Whom the history answers.</summary>
    public IActorRef ForHistory { get; }

    /// <summary>Who last sent it orders by this hub.</summary>
    public IActorRef Scheduler { get; set; } = ActorRefs.Nobody;

    public PulseRequest? LastPulse { get; set; }

    public TimeSpan? ClockOffset { get; set; }

    /// <summary>Where it has shown that it listens; null: nowhere that this node reaches.</summary>
    public IPEndPoint? Port { get; set; }

    /// <summary>What shows that it has ended, and since when by the boot clock.</summary>
    public (Absence Proof, long At)? End { get; set; }

    public void Ask(object question, IActorRef asker)
    {
        askers ??= [];
        askers[++lastQuestion] = asker;
        askers.Remove(lastQuestion - MaxQuestions);
        Line?.Send(question, lastQuestion);
    }

    /// <summary>Null: nobody waits for that answer.</summary>
    public IActorRef? TakeAsker(Lane lane) => askers is not null && askers.Remove(lane, out var asker) ? asker : null;
}
