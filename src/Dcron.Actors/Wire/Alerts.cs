using Dcron.Core.Alerts;
using Dcron.Core.Definitions;
using Riok.Mapperly.Abstractions;
using static Dcron.Actors.Wire.Values;

namespace Dcron.Actors.Wire;

// Alerts and their deliveries.
internal static partial class WireMapper
{
    public static partial Proto.ShowAlerts ToProto(this ShowAlerts model);
    public static partial ShowAlerts ToCore(this Proto.ShowAlerts proto);
    public static partial Proto.RecordAlerts ToProto(this RecordAlerts model);
    public static partial RecordAlerts ToCore(this Proto.RecordAlerts proto);
    public static partial Proto.AlertsShown ToProto(this AlertsShown model);
    public static partial AlertsShown ToCore(this Proto.AlertsShown proto);
    public static partial JobLabel ToCore(this Proto.AlertLabel proto);
    public static partial ChannelView ToCore(this Proto.AlertChannel proto);
    public static partial Watch ToCore(this Proto.AlertWatch proto);

    public static partial Proto.AlertEntry ToProto(this AlertEntry model);
    public static AlertEntry ToCore(this Proto.AlertEntry entry) => Plain(entry) with { Floor = Instant(entry.HasFloor, entry.Floor) };

    [UserMapping(Default = false)]
    private static partial AlertEntry Plain(Proto.AlertEntry proto);

    public static partial Proto.TestAlert ToProto(this TestAlert model);
    public static TestAlert ToCore(Proto.TestAlert test) => new(test.Channel, test.Job, test.Labels.Read(), new Owner(test.OwnerName, test.OwnerEmail));

    [MapPropertyFromSource(nameof(Proto.Alert.Stalled))]
    public static partial Proto.Alert ToProto(this Alert model);

    private static bool IsStalled(Alert alert) => alert.Troubles.Contains(AlertKind.Stalled);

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

    public static partial Proto.AlertDelivery ToProto(this Delivery model);

    private static Delivery ToCore(Proto.AlertDelivery delivery) => Plain(delivery) with
    {
        FirstTriedAt = Instant(delivery.HasFirstTriedAt, delivery.FirstTriedAt),
        RetryAt = Instant(delivery.HasRetryAt, delivery.RetryAt),
    };

    [UserMapping(Default = false)]
    private static partial Delivery Plain(Proto.AlertDelivery proto);

    private static int Convert(DeliveryState word) => (int)word;
    private static DeliveryState ToDeliveryState(int number) => Known((DeliveryState)number);
}
