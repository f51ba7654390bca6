using Akka.Actor;
using Dcron.Actors.Backups;
using Dcron.Actors.Protocol;
using Dcron.Core.Access;
using Dcron.Core.Alerts;
using Dcron.Core.Backups;
using Dcron.Core.Primitives;

namespace Dcron.Application.Tests.Backups;

public sealed class RestoredAlertsSpec
{
    [Theory]
    [InlineData(true, true)]
    [InlineData(true, false)]
    [InlineData(false, true)]
    [InlineData(false, false)]
    public async Task A_restore_and_its_dry_run_count_firing_alerts_with_or_without_a_channel(
        bool hasChannel,
        bool dryRun
    )
    {
        var cancel = TestContext.Current.CancellationToken;
        using var system = ActorSystem.Create("restore");
        var scheduler = system.ActorOf(Props.Create(() => new SchedulerWithOneAlert(hasChannel)));
        using var channels = new FakeChannels();
        var backups = new ClusterBackups(
            scheduler,
            new FakeClient { Nodes = [] },
            channels.Copy,
            TimeSpan.FromMinutes(1),
            TimeProvider.System
        );

        var restored = await backups.RestoreAsync(
            await backups.CreateAsync(cancel),
            new RestoreRequest(CatchUpMissedRuns: false, KeepJobsPaused: false, dryRun),
            cancel
        );

        Assert.Equal(1, restored.Contents.OpenAlerts);
    }

    private sealed class SchedulerWithOneAlert(bool hasChannel) : UntypedActor
    {
        private static readonly Watch Firing = new(
            "backup",
            FakeClient.Now,
            [new Alert(AlertKind.Failed, "backup", FakeClient.Now, "exit code 1")]
        );

        protected override void OnReceive(object message) =>
            Sender.Tell(
                message switch
                {
                    ReadBackup { Part: BackupPart.Troubles } => new BackupPage { Troubles = [Firing] },
                    ReadBackup => new BackupPage(),
                    ListCalendars => new CalendarsListed([]),
                    TokenCommand => new TokenAnswer([]),
                    _ => (object)
                        new AlertsShown
                        {
                            Channels = hasChannel ? [new ChannelView("ops", "slack", "all alerts")] : [],
                        },
                }
            );
    }
}
