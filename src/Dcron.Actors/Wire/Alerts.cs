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

    public static partial Proto.AddSilence ToProto(this AddSilence model);

    public static partial AddSilence ToCore(this Proto.AddSilence proto);

    public static partial Proto.DeleteAlertOutput ToProto(this DeleteAlertOutput model);

    public static partial DeleteAlertOutput ToCore(this Proto.DeleteAlertOutput proto);

    public static partial Proto.RemoveSilence ToProto(this RemoveSilence model);

    public static partial RemoveSilence ToCore(this Proto.RemoveSilence proto);

    public static partial Proto.AcknowledgeAlerts ToProto(this AcknowledgeAlerts model);

    private static partial Acknowledgement ToCore(Proto.AlertAcknowledgement proto);

    private static partial Proto.AlertLabel ToProto(JobLabel model);

    public static partial AcknowledgeAlerts ToCore(Proto.AcknowledgeAlerts proto);

    public static Watch ToCore(this Proto.AlertWatch watch) =>
        new(watch.Key, ToInstant(watch.Seen), watch.Open.ToCoreItems(alert => ToCore(alert)))
        {
            Closed = watch.Closed.ToCoreItems(alert => ToCore(alert)),
            Notices = watch.Notices?.Items.ToCoreItems(notice => new Notice(
                notice.Channel,
                watch.Open.Any(alert => alert.IsDegraded) ? AlertKind.Degraded : RequireDefined((AlertKind)notice.Kind),
                ToInstant(notice.At)
            )),
        };

    private static Proto.AlertWatch ToProto(Watch watch) =>
        new()
        {
            Key = watch.Key,
            Seen = ToMillis(watch.Seen),
            Open = { watch.Open.Select(alert => alert.ToProto()) },
            Closed = { watch.Closed.Select(alert => alert.ToProto()) },
            Notices = watch.Notices is { } notices
                ? new() { Items = { notices.Select(notice => ToProto(notice)) } }
                : null,
        };

    private static Proto.AlertNotice ToProto(Notice notice) =>
        new()
        {
            Channel = notice.Channel,
            Kind = (int)(notice.Kind == AlertKind.Degraded ? AlertKind.Stalled : notice.Kind),
            At = ToMillis(notice.At),
        };

    public static Proto.AlertSilence ToProto(this Silence silence) =>
        new()
        {
            Id = silence.Id,
            CreatedAt = ToMillis(silence.CreatedAt),
            Until = ToMillis(silence.Until),
            By = silence.By,
            Reason = silence.Reason,
            Subject = silence.Subject,
            Jobs = { silence.Jobs },
            Labels = { silence.Labels.Select(label => ToProto(label)) },
            Nodes = { silence.Nodes },
            Kinds = { silence.Kinds.Select(ToFilterNumber) },
        };

    [MapProperty(nameof(Proto.AlertSilence.Kinds), nameof(Silence.Kinds), Use = nameof(ToFilterKinds))]
    public static partial Silence ToCore(this Proto.AlertSilence proto);

    public static partial Proto.AlertEntry ToProto(this AlertEntry model);

    public static AlertEntry ToCore(this Proto.AlertEntry entry) =>
        MapFieldsByName(entry) with
        {
            Floor = ToInstant(entry.HasFloor, entry.Floor),
        };

    [UserMapping(Default = false)]
    private static partial AlertEntry MapFieldsByName(Proto.AlertEntry proto);

    public static partial Proto.TestAlert ToProto(this TestAlert model);

    public static TestAlert ToCore(Proto.TestAlert test) =>
        new(test.Channel, test.Job, test.Labels.ToCoreItems(), new Owner(test.OwnerName, test.OwnerEmail))
        {
            ShortName = test.ShortName,
            LineNode = test.LineNode,
        };

    public static Proto.Alert ToProto(this Alert alert)
    {
        var proto = MapFieldsByName(alert);
        if (alert.Troubles.Any(kind => kind > AlertKind.Test))
            proto.ExactKinds.Add(
                alert
                    .Was.Prepend(alert.Kind)
                    .Select(kind => (int)(kind == AlertKind.Degraded ? AlertKind.Stalled : kind))
            );
        proto.IsDegraded = alert.Troubles is [AlertKind.Degraded];
        return proto;
    }

    [UserMapping(Default = false), MapperIgnoreTarget(nameof(Proto.Alert.ExactKinds))]
    [MapperIgnoreTarget(nameof(Proto.Alert.IsDegraded))]
    private static partial Proto.Alert MapFieldsByName(Alert model);

    [UserMapping(Ignore = true)]
    private static int ToFilterNumber(AlertKind kind) => (int)(kind == AlertKind.Degraded ? AlertKind.Test : kind);

    [UserMapping(Default = false)]
    private static ImmutableArray<AlertKind> ToFilterKinds(Google.Protobuf.Collections.RepeatedField<int> numbers) =>
        numbers.ToCoreItems(number =>
            number == (int)AlertKind.Test ? AlertKind.Degraded : RequireDefined((AlertKind)number)
        );

    private static string ToMissReasonCode(MissReason reason) =>
        reason == MissReason.Unclassified ? "" : reason.ToCode();

    private static int ToLegacyKindNumber(AlertKind kind) =>
        (int)(
            kind switch
            {
                AlertKind.Stalled or AlertKind.Degraded => AlertKind.Late,
                AlertKind.Paused => AlertKind.Skipped,
                _ => kind,
            }
        );

    private static Alert ToCore(Proto.Alert alert)
    {
        AlertKind ToKind(int number) =>
            alert.IsDegraded && number == (int)AlertKind.Stalled
                ? AlertKind.Degraded
                : RequireDefined((AlertKind)number);
        var kind = ToKind(alert.ExactKinds.FirstOrDefault(alert.Kind));
        var earlierKinds = alert.ExactKinds.Count > 0 ? alert.ExactKinds.Skip(1) : alert.Was;
        return new(kind, alert.Subject, ToInstant(alert.At), alert.Cause)
        {
            Id = alert.Id,
            Was = [.. earlierKinds.Select(ToKind)],
            KnownCauses = [.. alert.KnownCauses],
            NodeCount = alert.NodeCount,
            CommandHash = alert.CommandHash,
            Labels = alert.Labels.ToCoreItems(),
            Owner = new Owner(alert.OwnerName, alert.OwnerEmail),
            Execution = alert.Execution,
            Node = alert.Node,
            Reason = MissReasons.FromCode(alert.Reason),
            IsOngoing = alert.IsOngoing,
            ShortName = alert.ShortName,
            LineNode = alert.LineNode,
            Output = alert.Output,
            Downstream = [.. alert.Downstream],
            Description = alert.Description,
            Runbook = alert.Runbook,
            IsClosed = alert.IsClosed,
            Acknowledged = alert.Acknowledged is { } given ? ToCore(given) : null,
            ClearedAt = ToInstant(alert.HasClearedAt, alert.ClearedAt),
            SilencedUntil = ToInstant(alert.HasSilencedUntil, alert.SilencedUntil),
        };
    }

    public static partial Proto.AlertDelivery ToProto(this Delivery model);

    private static Delivery ToCore(Proto.AlertDelivery delivery) =>
        MapFieldsByName(delivery) with
        {
            FirstTriedAt = ToInstant(delivery.HasFirstTriedAt, delivery.FirstTriedAt),
            RetryAt = ToInstant(delivery.HasRetryAt, delivery.RetryAt),
        };

    [UserMapping(Default = false)]
    private static partial Delivery MapFieldsByName(Proto.AlertDelivery proto);

    private static int ConvertEnum(DeliveryState word) => (int)word;

    private static DeliveryState ToDeliveryState(int number) => RequireDefined((DeliveryState)number);
}
