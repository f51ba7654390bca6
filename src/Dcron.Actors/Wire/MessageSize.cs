using Dcron.Actors.Wire.Ends;
using Google.Protobuf;

namespace Dcron.Actors.Wire;

/// <summary>The size limit of messages between nodes, and the encoded size of what they carry. Sizes come from the
/// serializer's own mappings, so a new field is counted without a change here. Senders fill messages through a
/// <see cref="MessageBudget"/>.</summary>
internal static class MessageSize
{
    /// <summary>The maximum payload of a message. The rest of a 4 MB frame, of remoting or of a link, is for headers
    /// and envelopes.</summary>
    public const int MaxBytes = 3_900_000;

    /// <summary>Kept small, because heartbeats share the connection and must not wait behind a full frame.</summary>
    public const int TargetBatchBytes = 512 * 1024;

    private const int MaxFieldTagBytes = 2;

    /// <summary>The size of a whole message, which must be a type of <see cref="WireTable"/>.</summary>
    public static int OfMessage(object message) => WireTable.ByType[message.GetType()].Serialize(message).Length;

    public static int Of(Order order) => OfListItem(order.ToProto());

    public static int Of(Report report) => OfListItem(report.ToProto());

    public static int Of(Update update) => OfListItem(update.ToProto());

    public static int Of(JobView job) => OfListItem(job.ToProto());

    public static int Of(JobState job) => OfListItem(job.ToProto());

    public static int Of(DeletedJob job) => OfListItem(job.ToProto());

    public static int Of(ExecutionView open) => OfListItem(open.ToProto(default));

    public static int Of(ExecutionId id) => OfListItem(id.ToProto());

    public static int Of(RunOverrides overrides) => overrides.ToProto()?.CalculateSize() ?? 0;

    public static int Of(AttemptRecord record) => MaxFieldTagBytes + RecordBatches.SizeOf(record);

    public static int Of(SkipRecord skip) => OfListItem(skip.ToProto());

    public static int Of(RecordedExecution execution) => OfListItem(execution.ToProto());

    public static int Of(JobSummary summary) => OfListItem(summary.ToProto());

    public static int Of(QueuedView queued) => OfListItem(queued.ToProto());

    public static int Of(Alert alert) => OfListItem(alert.ToProto());

    public static int Of(Silence silence) => OfListItem(silence.ToProto());

    public static int Of(Delivery delivery) => OfListItem(delivery.ToProto());

    public static int Of(string text) => MaxFieldTagBytes + CodedOutputStream.ComputeStringSize(text);

    private static int OfListItem(IMessage item) => MaxFieldTagBytes + CodedOutputStream.ComputeMessageSize(item);
}
