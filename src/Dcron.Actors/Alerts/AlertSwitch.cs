using Akka.Actor;
using Akka.Event;
using Dcron.Actors.ClusterState;
using Dcron.Actors.Primitives;
using Dcron.Actors.Protocol;
using Dcron.Actors.Scheduler;
using Dcron.Actors.Scheduler.Partitions;
using Dcron.Core.Alerts;
using Dcron.Core.Backups;

namespace Dcron.Actors.Alerts;

/// <summary>
/// Runs the <see cref="AlertActor"/> while a channel is configured, which a reload can change within a term. Without a channel, it answers
/// questions itself and nothing is stored.
/// </summary>
internal sealed class AlertSwitch(SchedulerTerm term, Alerting alerting) : UntypedActor
{
    private IDisposable? subscription;
    private IActorRef? alerts;

    public static SchedulerFeature Feature(Alerting alerting) => new(
        "alerts",
        term => Props.Create(() => new AlertSwitch(term, alerting)),
        message => message is AlertQuestion or ReadBackup { Part: BackupPart.Troubles }
            || (message is JobsToEvaluate or StallsEvaluated or PartitionUp && alerting.HasChannels));

    protected override void PreStart()
    {
        Switch(term.Since);
        var self = Self;
        subscription = alerting.Policies.Subscribe(_ => self.Tell(new PolicyChanged(), ActorRefs.NoSender));
    }

    protected override void PostStop() => subscription?.Dispose();

    protected override void OnReceive(object message)
    {
        Switch(term.Clock.Now());
        if (message is PolicyChanged) return;
        if (alerts is not null) alerts.Forward(message);
        else if (message is ReadBackup) Sender.Tell(new BackupPage());
        else if (message is AlertQuestion) Sender.Tell(new AlertsShown());
    }

    private void Switch(DateTimeOffset since)
    {
        if (alerting.HasChannels) alerts ??= Context.ActorOf(AlertActor.PropsOf(term, since, alerting));
        else if (alerts is not null)
        {
            Context.Stop(alerts);
            alerts = null;
        }
    }

    private sealed record PolicyChanged : INoSerializationVerificationNeeded, IDeadLetterSuppression;
}
