using Google.Protobuf;
using static Dcron.Actors.Wire.Values;

namespace Dcron.Actors.Wire.Ends;

/// <summary>Serializes <see cref="Proto.RecordAttempts"/> through one reused Protobuf object. Four new objects per
/// record on each side would be half of all allocations for sending a result to another node's history.</summary>
internal static class RecordBatches
{
    private const uint SenderFieldTag = (Proto.RecordAttempts.FromFieldNumber << 3) | (int)WireFormat.WireType.Fixed64;
    private const uint BatchNumberFieldTag = Proto.RecordAttempts.NumberFieldNumber << 3;
    private const uint RecordFieldTag =
        (Proto.RecordAttempts.RecordsFieldNumber << 3) | (int)WireFormat.WireType.LengthDelimited;

    [ThreadStatic]
    private static Proto.AttemptRecord? reusedProtoForSizing;

    public static WireType CreateWireType(string manifest) =>
        new(manifest, typeof(RecordAttempts), message => Write((RecordAttempts)message), Read);

    /// <summary>The encoded size with its length prefix. Called for every attempt, so it allocates nothing for a
    /// typical record.</summary>
    public static int SizeOf(AttemptRecord record)
    {
        var proto = FillProto(reusedProtoForSizing ??= CreateEmptyProto(), record);
        var bytes = CodedOutputStream.ComputeMessageSize(proto);
        proto.Output = "";
        proto.Request = null;
        return bytes;
    }

    private static byte[] Write(RecordAttempts batch)
    {
        var head = new Proto.RecordAttempts { From = batch.Sender.Value, Number = batch.BatchNumber };
        var proto = CreateEmptyProto();
        var bytes = new byte[
            head.CalculateSize()
                + batch.Records.Sum(record => 1 + CodedOutputStream.ComputeMessageSize(FillProto(proto, record)))
        ];
        using var output = new CodedOutputStream(bytes);
        head.WriteTo(output);
        foreach (var record in batch.Records)
        {
            output.WriteTag(RecordFieldTag);
            output.WriteMessage(FillProto(proto, record));
        }

        return bytes;
    }

    private static RecordAttempts Read(byte[] bytes)
    {
        var from = 0L;
        var number = 0L;
        var proto = CreateEmptyProto();
        var records = ImmutableArray.CreateBuilder<AttemptRecord>();
        using var input = new CodedInputStream(bytes);
        while (input.ReadTag() is not 0 and var tag)
        {
            switch (tag)
            {
                case SenderFieldTag:
                    from = input.ReadSFixed64();
                    break;
                case BatchNumberFieldTag:
                    number = input.ReadInt64();
                    break;
                case RecordFieldTag:
                    input.ReadMessage(ClearProto(proto));
                    records.Add(proto.ToCore());
                    break;
                default:
                    input.SkipLastField();
                    break;
            }
        }

        return new RecordAttempts(ToIncarnation(from), number, records.DrainToImmutable());
    }

    private static Proto.AttemptRecord CreateEmptyProto() => new() { Id = new(), Result = new() };

    // Resets the retention policy to null, so that a record without one is rejected, not read as "keep nothing".
    private static Proto.AttemptRecord ClearProto(Proto.AttemptRecord proto)
    {
        var id = proto.Id;
        var result = proto.Result;
        id.Job = "";
        id.Due = 0;
        id.Suffix = "";
        id.Node = "";
        id.Number = 0;
        result.Outcome = Proto.Outcome.Unspecified;
        result.Reason = "";
        result.FinishedAt = 0;
        result.Usage = null;
        proto.Trigger = Proto.Trigger.Unspecified;
        proto.Revision = 0;
        proto.Output = "";
        proto.OutputCut = 0;
        proto.Keep = null;
        proto.Request = null;
        result.ClearExitCode();
        result.ClearStartedAt();
        proto.ClearPlannedAt();
        proto.ClearToStartAt();
        return proto;
    }

    private static Proto.AttemptRecord FillProto(Proto.AttemptRecord proto, AttemptRecord record)
    {
        var id = proto.Id;
        var result = proto.Result;
        var keep = proto.Keep ?? new();
        var execution = record.Id.Execution;
        var ended = record.Result;
        ClearProto(proto);
        id.Job = execution.Job.Value;
        id.Due = ToDueSeconds(execution.Due);
        id.Suffix = execution.Suffix ?? "";
        id.Node = record.Id.Node;
        id.Number = record.Id.Number;
        result.Outcome = MapEnum(ended.Outcome);
        result.Reason = ended.Reason;
        result.FinishedAt = ToMillis(ended.FinishedAt);
        proto.Trigger = MapEnum(record.Trigger);
        proto.Revision = record.JobRevision;
        proto.Output = record.Output;
        proto.OutputCut = record.TruncatedOutputBytes;
        proto.Keep = keep;
        keep.Keep = record.RetentionPolicy.Keep;
        keep.IsDefaultAgeExplicit = record.RetentionPolicy.IsDefaultAgeExplicit;
        proto.Request = record.ManualRunRequest.ToProto();
        result.Usage = ended.Usage?.ToProto();
        if (record.RetentionPolicy.MaxAge is { } age)
            keep.MaxAge = ToMillis(age);
        else
            keep.ClearMaxAge();
        if (ended.ExitCode is { } code)
            result.ExitCode = code;
        if (ended.StartedAt is { } started)
            result.StartedAt = ToMillis(started);
        if (record.PlannedAt is { } planned)
            proto.PlannedAt = ToMillis(planned);
        if (record.ExpectedStartAt is { } toStart)
            proto.ToStartAt = ToMillis(toStart);
        return proto;
    }
}
