using Dcron.Core.Alerts;
using Dcron.Core.Definitions;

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
