using Dcron.Core.Alerts;
using Dcron.Core.Definitions;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;
using static Dcron.Actors.Tests.Wire.SampleValues;

namespace Dcron.Actors.Tests.Wire;

internal static class AlertSamples
{
    public static Alert RecoveredAlert =>
        new(AlertKind.Recovered, "backup", BeforeNoon, "after 5m")
        {
            Id = "0660f1a2b3c4d5ab12",
            Was = [AlertKind.Failed, AlertKind.Lost],
            Labels = FullJob.Labels,
            Owner = new Owner("Ops", "ops@example.org"),
            Execution = "backup.20261124T120000Z",
            Node = "node-1",
            Output = "done",
            Downstream = ["report"],
        };

    private static Delivery MailDelivery =>
        new("0660f1a2b3c4d6ab12", "mail", "ops@example.org", Noon)
        {
            Alerts = [RecoveredAlert.Id],
            Omitted = 2,
            Title = "backup works again",
            State = DeliveryState.Sending,
            ChangedAt = BeforeNoon,
            FirstTriedAt = Noon,
            Tries = 3,
            Detail = "answered 503",
            IsTest = true,
        };

    private static Alert AcknowledgedAlert =>
        RecoveredAlert with
        {
            Description = "Copies the database",
            Runbook = "https://wiki.example.org/backup",
            IsClosed = true,
            Acknowledged = new Acknowledgement(BeforeNoon, "ada", "looking"),
            ClearedAt = Noon,
        };

    private static Silence MigrationSilence =>
        new("3f9a1c7e52d0", BeforeNoon, Noon, "ada", "migration")
        {
            Jobs = ["backup-*"],
            Labels = [new JobLabel("team", "web")],
            Nodes = ["node-1"],
            Kinds = [AlertKind.Failed, AlertKind.Stalled],
        };

    public static (string, object)[] CreateAll() =>
        [
            (
                "ale",
                new AlertEntry
                {
                    Watches = [new("backup", BeforeNoon, [RecoveredAlert])],
                    Forgotten = ["node/a"],
                    Alerts = [RecoveredAlert],
                    Deliveries = [MailDelivery],
                    Floor = Noon,
                }
            ),
            ("ale.plain", new AlertEntry { Deliveries = [new Delivery(MailDelivery.Id, "morning", "", Noon)] }),
            ("alq", new ShowAlerts([new JobLabel("team", "web")], "backup", RecoveredAlert.Id, 20)),
            ("alt", new TestAlert("mail", "backup", RecoveredAlert.Labels, RecoveredAlert.Owner)),
            ("alr", new RecordAlerts([RecoveredAlert], [MailDelivery])),
            (
                "als",
                new AlertsShown
                {
                    Channels = [new("m", "email", "all")],
                    Open = [RecoveredAlert],
                    OpenCount = 7,
                    Alerts = [RecoveredAlert],
                    More = true,
                    Deliveries = [MailDelivery],
                }
            ),
            (
                "ale.silenced",
                new AlertEntry
                {
                    Watches =
                    [
                        new("backup", BeforeNoon, [AcknowledgedAlert])
                        {
                            Notices = [new Notice("mail", AlertKind.Stalled, BeforeNoon)],
                        },
                    ],
                    Deliveries = [MailDelivery with { IsReminder = true, RetryAt = BeforeNoon }],
                    Silences = [MigrationSilence],
                }
            ),
            ("alq.search", new ShowAlerts([], "", "", 20) { Search = "disk" }),
            (
                "als.silenced",
                new AlertsShown
                {
                    Open = [AcknowledgedAlert with { SilencedUntil = Noon }],
                    Silences = [MigrationSilence],
                    SupportsSilences = true,
                }
            ),
            (
                "alk",
                new AcknowledgeAlerts(
                    [new JobLabel("team", "web")],
                    "node-1",
                    true,
                    new Acknowledgement(BeforeNoon, "ada", "looking")
                )
            ),
            ("alk.closes", new AcknowledgeAlerts([], "backup", false, new(Noon, "ada", "")) { Closes = true }),
            (
                "ale.degraded",
                new AlertEntry
                {
                    Watches =
                    [
                        new("stall/clock-skew", Noon, [new(AlertKind.Degraded, "clock-skew", Noon, "")])
                        {
                            Closed =
                            [
                                new(AlertKind.Degraded, "clock-skew", Noon, "") { KnownCauses = [7], NodeCount = 3 },
                            ],
                            Notices = [new("ops", AlertKind.Degraded, Noon)],
                        },
                    ],
                    Alerts = [RecoveredAlert with { Was = [AlertKind.Degraded] }],
                    Silences = [MigrationSilence with { Kinds = [AlertKind.Degraded] }],
                }
            ),
            ("alk.removed", new AcknowledgeAlerts([], "backup", false, null)),
            ("sia", new AddSilence(MigrationSilence)),
            (
                "sia.limited",
                new AddSilence(MigrationSilence with { Subject = "token:1" }) { Scope = [new JobLabel("team", "web")] }
            ),
            ("ado", new DeleteAlertOutput("backup", "backup.20261124T120000Z")),
            (
                "alt.watched",
                new TestAlert("", "backup-fz57zas674ka", RecoveredAlert.Labels, RecoveredAlert.Owner)
                {
                    ShortName = "backup",
                }
            ),
            ("sir", new RemoveSilence([new JobLabel("team", "web")], MigrationSilence.Id)),
            (
                "vj.alerts",
                ActiveView with
                {
                    Alerts = [new JobAlert("too-long", BeforeNoon, "slow")],
                    Counters = new Counters(9, 0, Noon, null)
                    {
                        Durations = new Durations(TimeSpan.Zero, TimeSpan.FromMilliseconds(1234), 7),
                    },
                }
            ),
            (
                "jd.expect",
                PlainJob with
                {
                    Expect = new Expectations
                    {
                        DoneBy = new TimeOnly(6, 0),
                        TimeZone = "Europe/Berlin",
                        StartsWithin = TimeSpan.FromMinutes(5),
                        RunsAtMost = RunLength.HistoryBased,
                        RunsAtLeast = new RunLength(TimeSpan.FromSeconds(10)),
                    },
                }
            ),
        ];
}
