using Dcron.Core.Alerts;
using Dcron.Core.Definitions;
using Dcron.Core.Jobs;

namespace Dcron.Actors.Tests.Wire;

internal static partial class Samples
{
    private static Alert Alerted => new(AlertKind.Recovered, "backup", At, "after 5m")
    {
        Id = "0660f1a2b3c4d5ab12",
        Was = [AlertKind.Failed, AlertKind.Lost],
        Labels = Full.Labels,
        Owner = new Owner("Ops", "ops@example.org"),
        Execution = "backup.20261124T120000Z",
        Node = "node-1",
        Output = "done",
        Downstream = ["report"],
    };

    private static Delivery Mailed => new("0660f1a2b3c4d6ab12", "mail", "ops@example.org", Noon)
    {
        Alerts = [Alerted.Id],
        Omitted = 2,
        Title = "backup works again",
        State = DeliveryState.Sending,
        ChangedAt = At,
        FirstTriedAt = Noon,
        Tries = 3,
        Detail = "answered 503",
        IsTest = true,
    };

    private static Alert Acknowledged => Alerted with
    {
        Description = "Copies the database",
        Runbook = "https://wiki.example.org/backup",
        IsClosed = true,
        Acknowledged = new Acknowledgement(At, "ada", "looking"),
        ClearedAt = Noon,
    };

    private static Silence Silenced => new("3f9a1c7e52d0", At, Noon, "ada", "migration")
    {
        Jobs = ["backup-*"],
        Labels = [new JobLabel("team", "web")],
        Nodes = ["node-1"],
        Kinds = [AlertKind.Failed, AlertKind.Stalled],
    };

    private static (string, object)[] OfAlerts() =>
    [
        ("ale", new AlertEntry { Watches = [new("backup", At, [Alerted])], Forgotten = ["node/a"], Alerts = [Alerted], Deliveries = [Mailed], Floor = Noon }),
        ("ale.plain", new AlertEntry { Deliveries = [new Delivery(Mailed.Id, "morning", "", Noon)] }),
        ("alq", new ShowAlerts([new JobLabel("team", "web")], "backup", Alerted.Id, 20)),
        ("alt", new TestAlert("mail", "backup", Alerted.Labels, Alerted.Owner)),
        ("alr", new RecordAlerts([Alerted], [Mailed])),
        ("als", new AlertsShown
        {
            Channels = [new("m", "email", "all")], Open = [Alerted], OpenCount = 7, Alerts = [Alerted], More = true, Deliveries = [Mailed],
        }),
        ("ale.silenced", new AlertEntry
        {
            Watches = [new("backup", At, [Acknowledged]) { Notices = [new Notice("mail", AlertKind.Stalled, At)] }],
            Deliveries = [Mailed with { IsReminder = true, RetryAt = At }],
            Silences = [Silenced],
        }),
        ("alq.search", new ShowAlerts([], "", "", 20) { Search = "disk" }),
        ("als.silenced", new AlertsShown { Open = [Acknowledged with { SilencedUntil = Noon }], Silences = [Silenced], SupportsSilences = true }),
        ("alk", new AcknowledgeAlerts([new JobLabel("team", "web")], "node-1", true, new Acknowledgement(At, "ada", "looking"))),
        ("alk.removed", new AcknowledgeAlerts([], "backup", false, null)),
        ("sia", new AddSilence(Silenced)),
        ("sia.limited", new AddSilence(Silenced with { Subject = "token:1" }) { Scope = [new JobLabel("team", "web")] }),
        ("ado", new DeleteAlertOutput("backup", "backup.20261124T120000Z")),
        ("alt.watched", new TestAlert("", "backup-fz57zas674ka", Alerted.Labels, Alerted.Owner) { ShortName = "backup" }),
        ("sir", new RemoveSilence([new JobLabel("team", "web")], Silenced.Id)),
        ("vj.alerts", View with
        {
            Alerts = [new JobAlert("too-long", At, "slow")],
            Counters = new Counters(9, 0, Noon, null) { Durations = new Durations(TimeSpan.Zero, TimeSpan.FromMilliseconds(1234), 7) },
        }),
        ("jd.expect", Plain with
        {
            Expect = new Expectations
            {
                DoneBy = new TimeOnly(6, 0),
                TimeZone = "Europe/Berlin",
                StartsWithin = TimeSpan.FromMinutes(5),
                RunsAtMost = RunLength.Usual,
                RunsAtLeast = new RunLength(TimeSpan.FromSeconds(10)),
            },
        }),
    ];
}
