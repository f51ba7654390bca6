using Akka.Actor;
using Dcron.Actors.ClusterState;
using Dcron.Core.Alerts;
using Dcron.Core.Backups;

namespace Dcron.Actors.Alerts;

/// <summary>Answers in place of the <see cref="AlertActor"/> where no channel is set up. It stores nothing.</summary>
internal sealed class NoAlertsActor : UntypedActor
{
    public static SchedulerFeature Feature { get; } =
        new("alerts", _ => Props.Create<NoAlertsActor>(), message => message is AlertQuestion or ReadBackup { Part: BackupPart.Troubles });

    protected override void OnReceive(object message) => Sender.Tell(message is ReadBackup ? new BackupPage() : new AlertsShown());
}
