using Akka.Actor;
using Akka.Event;
using Dcron.Actors.ClusterState;
using Dcron.Actors.Primitives;
using Dcron.Actors.Protocol;
using Dcron.Actors.Wire;
using Dcron.Core.Backups;
using Dcron.Core.Jobs;

namespace Dcron.Actors.Scheduler;

/// <summary>Stores the pauses of labels and of all jobs, and lifts expired ones. It resends each change until every partition has persisted it, and replies once the affected armed attempts are revoked.</summary>
internal sealed class PauseActor(long term, IActorRef scheduler, IReadOnlyList<IActorRef> partitions, TimeProvider clock)
    : ClusterStateActor("pauses", term, clock, factsFrom: scheduler)
{
    /// <summary>All pauses travel in the scheduler's status, and the rest of that message needs room too.</summary>
    private const int MaxBytes = MessageSize.MaxBytes - MessageSize.BatchBytes;

    private readonly IActorRef scheduler = scheduler;
    private readonly Acknowledgements followed = new(partitions.Count);
    private PauseRules rules = PauseRules.None;

    public static SchedulerFeature Feature { get; } = new(
        "pauses",
        term => Props.Create(() => new PauseActor(term.Number, term.Scheduler, term.Partitions, term.Clock)).Supervised(),
        message => message is SetPause or LiftPause or ReadBackup { Part: BackupPart.Pauses } or PartitionUp);

    protected override bool Recover(object entry)
    {
        if (entry is not PauseRules recorded) return false;
        rules = recorded;
        return true;
    }

    protected override void Enter()
    {
        SaveState(rules);
        // The initial pause is persisted before the partitions receive any rules. The scheduler gets the answer.
        if (Facts.InitialPause is not { } asked) TellAll();
        else if (rules.Find(PauseRule.AllJobs) is { Until: null } existing) Answer(scheduler, JobChange.None, existing);
        else Set(asked, scheduler);
    }

    protected override bool Take(object message)
    {
        switch (message)
        {
            case SetPause m: Set(m, Sender); return true;
            case LiftPause m: Lift(m); return true;
            case ReadBackup: Sender.Tell(new BackupPage { Pauses = rules.Rules }); return true;
            case PausesFollowed m: followed.Note(m.Index, m.Version, m.Unreached); SetTimer(); return true;
            case PartitionUp m: followed.AskAgain(m.Index); TellDue(); return true;
            case Wake: LiftOver(); TellDue(); return true;
            default: return false;
        }
    }

    private void Set(SetPause asked, IActorRef asker)
    {
        var known = rules.Find(PauseRule.IdOf(asked.Label));
        var at = asked.At ?? known?.At ?? Clock.Now();
        var rule = new PauseRule(asked.Label, asked.Reason, asked.By, at, asked.Until) { ByAdministrator = asked.ByAdministrator };
        if (rule == known) Answer(asker, JobChange.None, rule);
        else if (!Fits(rule)) asker.Tell(new JobReply.Refused($"Label pauses would exceed {MaxBytes} bytes in total. Resume some of them first."));
        else Change(rules.With(rule), asker, known is null ? JobChange.Created : JobChange.Updated, rule);
    }

    // The pause of all jobs is the emergency stop, so it is never refused.
    private bool Fits(PauseRule rule) => rule.Label is null || MessageSize.OfMessage(rules.With(rule)) <= Math.Max(MaxBytes, MessageSize.OfMessage(rules));

    private void Lift(LiftPause asked)
    {
        if (rules.Find(asked.Id) is { } rule) Change(rules.Without(asked.Id), Sender, JobChange.Deleted, rule);
        else Answer(Sender, JobChange.None, rule: null);
    }

    private void LiftOver()
    {
        var now = Clock.Now();
        if (rules.Rules.FirstOrDefault(r => r.Until <= now) is { } over) Change(rules.Without(over.Id), ActorRefs.Nobody, JobChange.Deleted, over);
    }

    private void Change(PauseRules next, IActorRef asker, JobChange change, PauseRule rule) => Persist(next, _ =>
    {
        rules = next;
        Log.Info(change == JobChange.Deleted ? "Resumed: {0}." : "Paused: {0}.", rule.Covers);
        Answer(asker, change, rule);
    });

    // Wait even if nothing changed: the request may be a retry of one whose revocations are still unconfirmed.
    private void Answer(IActorRef asker, JobChange change, PauseRule? rule)
    {
        TellAll();
        followed.WhenAll(unreached => asker.Tell(new PauseAnswer(change, rule, unreached)));
    }

    private void TellAll()
    {
        var current = rules.Rules;
        scheduler.Tell(new StatusPart(Feature.Name, status => status with { Pauses = current }));
        followed.Ask(rules.Version);
        TellDue();
    }

    private void TellDue()
    {
        foreach (var partition in followed.TakeDue(Clock.Now())) partitions[partition].Tell(new FollowPauses(rules, Self));
        SetTimer();
    }

    private void SetTimer() => Timer.At(Instants.Earliest(rules.Rules.Min(r => r.Until), followed.Next));
}
