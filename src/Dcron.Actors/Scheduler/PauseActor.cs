using Akka.Actor;
using Akka.Event;
using Dcron.Actors.ClusterState;
using Dcron.Actors.Primitives;
using Dcron.Actors.Protocol;
using Dcron.Actors.Wire;

namespace Dcron.Actors.Scheduler;

/// <summary>
/// Stores the pauses of labels and of all jobs, and lifts expired ones. It resends each change until every partition
/// has persisted it, and replies once the affected armed attempts are revoked.
/// </summary>
internal sealed class PauseActor(
    long term,
    IActorRef scheduler,
    IReadOnlyList<IActorRef> partitions,
    TimeProvider clock
) : ClusterStateActor("pauses", term, clock, factsFrom: scheduler)
{
    /// <summary>The scheduler's status message carries all pauses, and needs room for its other fields.</summary>
    private const int MaxBytes = MessageSize.MaxBytes - MessageSize.BatchBytes;

    private readonly IActorRef scheduler = scheduler;
    private readonly Acknowledgements acknowledgements = new(partitions.Count);
    private PauseRules rules = PauseRules.None;

    public static SchedulerFeature Feature { get; } =
        new(
            "pauses",
            term =>
                Props
                    .Create(() => new PauseActor(term.Number, term.Scheduler, term.Partitions, term.Clock))
                    .Supervised(),
            message => message is SetPause or LiftPause or ReadBackup { Part: BackupPart.Pauses } or PartitionUp
        );

    protected override bool Recover(object entry)
    {
        if (entry is not PauseRules recorded)
            return false;
        rules = recorded;
        return true;
    }

    protected override void OnTermEntered()
    {
        SaveState(rules);
        // The initial pause is persisted before the partitions receive any rules. The scheduler gets the answer.
        if (Facts.InitialPause is not { } asked)
            SendToAllPartitions();
        else if (rules.Find(PauseRule.AllJobs) is { Until: null } existing)
            AnswerWhenApplied(scheduler, JobChange.None, existing);
        else
            Set(asked, scheduler);
    }

    protected override bool TryHandleMessage(object message)
    {
        switch (message)
        {
            case SetPause m:
                Set(m, Sender);
                return true;
            case LiftPause m:
                Lift(m);
                return true;
            case ReadBackup:
                Sender.Tell(new BackupPage { Pauses = rules.Rules });
                return true;
            case PausesApplied m:
                acknowledgements.Acknowledge(m.Index, m.Version, m.Unreached);
                SetTimer();
                return true;
            case PartitionUp m:
                acknowledgements.RequestFrom(m.Index);
                SendDueMessages();
                return true;
            case Wake:
                LiftExpired();
                SendDueMessages();
                return true;
            default:
                return false;
        }
    }

    private void Set(SetPause asked, IActorRef asker)
    {
        var known = rules.Find(PauseRule.GetId(asked.Label));
        var at = asked.At ?? known?.At ?? Clock.Now();
        var rule = new PauseRule(asked.Label, asked.Reason, asked.By, at, asked.Until)
        {
            ByAdministrator = asked.ByAdministrator,
        };
        if (rule == known)
            AnswerWhenApplied(asker, JobChange.None, rule);
        else if (!Fits(rule))
            asker.Tell(
                new JobReply.Refused($"Label pauses would exceed {MaxBytes} bytes in total. Resume some of them first.")
            );
        else
            PersistChange(rules.With(rule), asker, known is null ? JobChange.Created : JobChange.Updated, rule);
    }

    // The pause of all jobs is the emergency stop, so it is never refused.
    private bool Fits(PauseRule rule) =>
        rule.Label is null
        || MessageSize.OfMessage(rules.With(rule)) <= Math.Max(MaxBytes, MessageSize.OfMessage(rules));

    private void Lift(LiftPause asked)
    {
        if (rules.Find(asked.Id) is { } rule)
            PersistChange(rules.Without(asked.Id), Sender, JobChange.Deleted, rule);
        else
            AnswerWhenApplied(Sender, JobChange.None, rule: null);
    }

    private void LiftExpired()
    {
        var now = Clock.Now();
        if (rules.Rules.FirstOrDefault(r => r.Until <= now) is { } expired)
            PersistChange(rules.Without(expired.Id), ActorRefs.Nobody, JobChange.Deleted, expired);
    }

    private void PersistChange(PauseRules next, IActorRef asker, JobChange change, PauseRule rule) => Persist(next, _ =>
        {
            rules = next;
            Log.Info(change == JobChange.Deleted ? "Resumed: {0}." : "Paused: {0}.", rule.ScopeDescription);
            AnswerWhenApplied(asker, change, rule);
        });

    // Wait even without a change: this may retry a request whose revocations are unconfirmed.
    private void AnswerWhenApplied(IActorRef asker, JobChange change, PauseRule? rule)
    {
        SendToAllPartitions();
        acknowledgements.WhenAllAcknowledged(unreached => asker.Tell(new PauseAnswer(change, rule, unreached)));
    }

    private void SendToAllPartitions()
    {
        var current = rules.Rules;
        scheduler.Tell(new StatusPart(Feature.Name, status => status with { Pauses = current }));
        acknowledgements.RequestFromAll(rules.Version);
        SendDueMessages();
    }

    private void SendDueMessages()
    {
        foreach (var partition in acknowledgements.TakeDue(Clock.Now()))
            partitions[partition].Tell(new ApplyPauses(rules, Self));
        SetTimer();
    }

    private void SetTimer() =>
        Timer.WakeAt(Instants.Earliest(rules.Rules.Min(r => r.Until), acknowledgements.NextResendAt));
}
