using Dcron.Actors.Wire.Ends;
using Google.Protobuf;

namespace Dcron.Actors.Wire;

/// <summary>
/// The size limit of messages between nodes, and the encoded size of what they carry. Sizes come from the serializer's
/// own mappings, so a new field is counted without a change here. Senders fill messages through a
/// <see cref="MessageBudget"/>.
/// </summary>
internal static class MessageSize
{
    /// <summary>
    /// The maximum payload of a message. The rest of a 4 MB frame, of remoting or of a link, is for headers and
    /// envelopes.
    /// </summary>
    public const int MaxBytes = 3_900_000;

    /// <summary>Kept small, because heartbeats share the connection and must not wait behind a full frame.</summary>
    public const int BatchBytes = 512 * 1024;

    private const int TagBytes = 2;

    /// <summary>The size of a whole message, which must be a type of <see cref="WireTable"/>.</summary>
    public static int OfMessage(object message) => WireTable.ByType[message.GetType()].Write(message).Length;

    public static int Of(Order order) => OfItem(order.ToProto());

    public static int Of(Report report) => OfItem(report.ToProto());

    public static int Of(Update update) => OfItem(update.ToProto());

    public static int Of(JobView job) => OfItem(job.ToProto());

    public static int Of(JobState job) => OfItem(job.ToProto());

    public static int Of(DeletedJob job) => OfItem(job.ToProto());

    public static int Of(ExecutionView open) => OfItem(open.ToProto(default));

    public static int Of(ExecutionId id) => OfItem(id.ToProto());

    public static int Of(RunOverrides overrides) => overrides.ToProto()?.CalculateSize() ?? 0;

    public static int Of(AttemptRecord record) => TagBytes + RecordBatches.SizeOf(record);

    public static int Of(SkipRecord skip) => OfItem(skip.ToProto());

    public static int Of(RecordedExecution execution) => OfItem(execution.ToProto());

    public static int Of(JobSummary summary) => OfItem(summary.ToProto());

    public static int Of(QueuedView queued) => OfItem(queued.ToProto());

    public static int Of(Alert alert) => OfItem(alert.ToProto());

    public static int Of(Silence silence) => OfItem(silence.ToProto());

    public static int Of(Delivery delivery) => OfItem(delivery.ToProto());

    public static int Of(string text) => TagBytes + CodedOutputStream.ComputeStringSize(text);

    private static int OfItem(IMessage item) => TagBytes + CodedOutputStream.ComputeMessageSize(item);
}
