using Dcron.Core.Alerts;
using Dcron.Core.Definitions;
using static Dcron.Actors.Wire.Values;

namespace Dcron.Actors.Wire;

/// <summary>Alerts and their deliveries.</summary>
internal static class AlertRows
{
    public static WireType[] All =>
    [
        WireTable.Row<AlertEntry, Proto.AlertEntry>("ale", ToProto, Proto.AlertEntry.Parser, ToCore),
        WireTable.Row<ShowAlerts, Proto.ShowAlerts>("alq", ToProto, Proto.ShowAlerts.Parser, ToCore),
        WireTable.Row<TestAlert, Proto.TestAlert>("alt", ToProto, Proto.TestAlert.Parser, ToCore),
        WireTable.Row<RecordAlerts, Proto.RecordAlerts>("alr", ToProto, Proto.RecordAlerts.Parser, ToCore),
        WireTable.Row<AlertsShown, Proto.AlertsShown>("als", ToProto, Proto.AlertsShown.Parser, ToCore),
    ];

    private static Proto.AlertEntry ToProto(AlertEntry entry)
    {
        var proto = new Proto.AlertEntry
        {
            Watches = { entry.Watches.Write(w => new Proto.AlertWatch { Key = w.Key, Seen = Millis(w.Seen), Open = { w.Open.Write(ToProto) } }) },
            Forgotten = { entry.Forgotten },
            Alerts = { entry.Alerts.Write(ToProto) },
            Deliveries = { entry.Deliveries.Write(ToProto) },
        };
        if (entry.Floor is { } floor) proto.Floor = Millis(floor);
        return proto;
    }

    private static AlertEntry ToCore(Proto.AlertEntry entry) => new()
    {
        Watches = entry.Watches.Read(watch => new Watch(watch.Key, Instant(watch.Seen), watch.Open.Read(ToCore))),
        Forgotten = [.. entry.Forgotten],
        Alerts = entry.Alerts.Read(ToCore),
        Deliveries = entry.Deliveries.Read(ToCore),
        Floor = Instant(entry.HasFloor, entry.Floor),
    };

    private static Proto.ShowAlerts ToProto(ShowAlerts asked) => new()
    {
        Labels = { asked.Labels.Write(label => new Proto.AlertLabel { Name = label.Name, Value = label.Value }) },
        Job = asked.Job,
        Before = asked.Before,
        Limit = asked.Limit,
    };

    private static ShowAlerts ToCore(Proto.ShowAlerts asked) =>
        new(asked.Labels.Read(label => new JobLabel(label.Name, label.Value)), asked.Job, asked.Before, asked.Limit);

    private static Proto.TestAlert ToProto(TestAlert test) =>
        new() { Channel = test.Channel, Job = test.Job, Labels = { test.Labels }, OwnerName = test.Owner.Name, OwnerEmail = test.Owner.Email };

    private static TestAlert ToCore(Proto.TestAlert test) => new(test.Channel, test.Job, test.Labels.Read(), new Owner(test.OwnerName, test.OwnerEmail));

    private static Proto.RecordAlerts ToProto(RecordAlerts told) =>
        new() { Alerts = { told.Alerts.Write(ToProto) }, Deliveries = { told.Deliveries.Write(ToProto) } };

    private static RecordAlerts ToCore(Proto.RecordAlerts told) => new(told.Alerts.Read(ToCore), told.Deliveries.Read(ToCore));

    private static Proto.AlertsShown ToProto(AlertsShown shown) => new()
    {
        Channels = { shown.Channels.Write(channel => new Proto.AlertChannel { Name = channel.Name, Type = channel.Type, Gets = channel.Gets }) },
        Open = { shown.Open.Write(ToProto) },
        OpenCount = shown.OpenCount,
        Alerts = { shown.Alerts.Write(ToProto) },
        More = shown.More,
        Deliveries = { shown.Deliveries.Write(ToProto) },
    };

    private static AlertsShown ToCore(Proto.AlertsShown shown) => new()
    {
        Channels = shown.Channels.Read(channel => new ChannelView(channel.Name, channel.Type, channel.Gets)),
        Open = shown.Open.Read(ToCore),
        OpenCount = shown.OpenCount,
        Alerts = shown.Alerts.Read(ToCore),
        More = shown.More,
        Deliveries = shown.Deliveries.Read(ToCore),
    };

    public static Proto.Alert ToProto(Alert alert) => new()
    {
        Id = alert.Id,
        Kind = NumberOf(alert.Kind),
        Stalled = alert.Troubles.Contains(AlertKind.Stalled),
        Subject = alert.Subject,
        At = Millis(alert.At),
        Cause = alert.Cause,
        Was = { alert.Was.Write(NumberOf) },
        Labels = { alert.Labels },
        OwnerName = alert.Owner.Name,
        OwnerEmail = alert.Owner.Email,
        Execution = alert.Execution,
        Node = alert.Node,
        Output = alert.Output,
        Downstream = { alert.Downstream },
    };

    private static int NumberOf(AlertKind kind) => (int)(kind == AlertKind.Stalled ? AlertKind.Late : kind);

    private static AlertKind KindOf(int number, Proto.Alert alert) =>
        alert.Stalled && number == (int)AlertKind.Late ? AlertKind.Stalled : Known((AlertKind)number);

    private static Alert ToCore(Proto.Alert alert) => new(KindOf(alert.Kind, alert), alert.Subject, Instant(alert.At), alert.Cause)
    {
        Id = alert.Id,
        Was = alert.Was.Read(kind => KindOf(kind, alert)),
        Labels = alert.Labels.Read(),
        Owner = new Owner(alert.OwnerName, alert.OwnerEmail),
        Execution = alert.Execution,
        Node = alert.Node,
        Output = alert.Output,
        Downstream = [.. alert.Downstream],
    };

    public static Proto.AlertDelivery ToProto(Delivery delivery)
    {
        var proto = new Proto.AlertDelivery
        {
            Id = delivery.Id,
            Channel = delivery.Channel,
            To = delivery.To,
            CreatedAt = Millis(delivery.CreatedAt),
            Alerts = { delivery.Alerts },
            Omitted = delivery.Omitted,
            Title = delivery.Title,
            State = (int)delivery.State,
            ChangedAt = Millis(delivery.ChangedAt),
            Tries = delivery.Tries,
            Detail = delivery.Detail,
            IsTest = delivery.IsTest,
        };
        if (delivery.FirstTriedAt is { } first) proto.FirstTriedAt = Millis(first);
        return proto;
    }

    private static Delivery ToCore(Proto.AlertDelivery delivery) => new(delivery.Id, delivery.Channel, delivery.To, Instant(delivery.CreatedAt))
    {
        Alerts = [.. delivery.Alerts],
        Omitted = delivery.Omitted,
        Title = delivery.Title,
        State = Known((DeliveryState)delivery.State),
        ChangedAt = Instant(delivery.ChangedAt),
        FirstTriedAt = Instant(delivery.HasFirstTriedAt, delivery.FirstTriedAt),
        Tries = delivery.Tries,
        Detail = delivery.Detail,
        IsTest = delivery.IsTest,
    };
}
