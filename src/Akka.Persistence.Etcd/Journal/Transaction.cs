using Akka.Persistence.Etcd.Keys;
using Etcdserverpb;

namespace Akka.Persistence.Etcd.Journal;

/// <summary>Parts of the writes of several persistence ids that are committed together, or a single large atomic
/// write.</summary>
internal sealed class Transaction(JournalSettings settings)
{
    // The approximate wire overhead of a key or operation, in bytes.
    private const int OperationOverheadBytes = 24;

    private readonly List<Part> parts = [];
    private int operationCount;

    public IReadOnlyList<Part> Parts => parts;

    /// <summary>Whether the only part is an atomic write that exceeds the transaction limits.</summary>
    public bool IsLargeWrite { get; private set; }

    public int EventCount { get; private set; }

    /// <summary>The approximate size of the keys and values.</summary>
    public long EstimatedBytes { get; private set; }

    public bool IsFull => IsLargeWrite || operationCount >= settings.MaxTransactionOperations;

    /// <summary>Adds as many of the write's remaining atomic writes as fit.</summary>
    /// <returns>False if none fits.</returns>
    public bool TryAdd(Write write)
    {
        var from = write.CommittedRecordCount;
        var to = from;
        while (to < write.Records.Count)
        {
            var (end, cost, size) = MeasureAtomicWrite(write, to);
            if (
                operationCount + cost > settings.MaxTransactionOperations
                || EstimatedBytes + size > settings.MaxTransactionSize
            )
            {
                if (parts.Count > 0 || to > from)
                    break;
                IsLargeWrite = true;
            }
            to = end;
            operationCount += cost;
            EstimatedBytes += size;
            if (IsLargeWrite)
                break;
        }
        if (to == from)
            return false;

        parts.Add(new Part(write, from, to));
        EventCount += to - from;
        return true;
    }

    /// <summary>Builds a request that creates the parts' keys, provided that every part passes its
    /// <see cref="CreateFencingCondition"/>.</summary>
    public static TxnRequest BuildRequest(IReadOnlyList<Part> parts, EtcdKeys keys, TagMarkerCache marks)
    {
        var request = new TxnRequest();
        request.Compare.Capacity = parts.Count;
        var index = 0;
        foreach (var part in parts)
        {
            AddConditions(request, part, keys);
            if (part.StartIndex == 0 && part.Write.RegistersPersistenceId)
                AddPut(request, keys.PersistenceIdKey(part.Write.PersistenceId), ByteString.Empty);
            for (var i = part.StartIndex; i < part.EndIndex; i++, index++)
            {
                var record = part.Write.Records[i];
                AddPut(request, record.Key, record.Value);
                foreach (var tag in record.Tags)
                {
                    var key = keys.TagIndexKey(tag, part.Write.PersistenceId, record.SequenceNr);
                    AddPut(request, key, new Proto.Tagged { Index = index }.ToByteString());
                }
            }
            foreach (var tag in GetTags(part).Where(t => !marks.Contains(part.Write.PersistenceId, t)))
                AddPut(request, keys.TagMarkerKey(part.Write.PersistenceId, tag), ByteString.Empty);
        }
        return request;
    }

    public static void AddConditions(TxnRequest request, Part part, EtcdKeys keys)
    {
        request.Compare.Add(CreateFencingCondition(part, keys));
        if (!part.Write.ForbidsGaps || part.FirstFreeSequenceNr == 1)
            return;
        var predecessorExists = new Compare
        {
            Key = keys.EventKey(part.Write.PersistenceId, part.FirstFreeSequenceNr - 1),
            Target = Compare.Types.CompareTarget.Version,
            Result = Compare.Types.CompareResult.Greater,
            Version = 0,
        };
        request.Compare.Add(predecessorExists);
    }

    /// <summary>The condition that no event key exists at or after the first free sequence number. Only one of two
    /// competing writers can pass it, even after all events were deleted.</summary>
    private static Compare CreateFencingCondition(Part part, EtcdKeys keys) =>
        new()
        {
            Key = keys.EventKey(part.Write.PersistenceId, part.FirstFreeSequenceNr),
            RangeEnd = keys.EventsRangeEnd(part.Write.PersistenceId),
            Target = Compare.Types.CompareTarget.Version,
            Result = Compare.Types.CompareResult.Equal,
            Version = 0,
        };

    /// <summary>The distinct tags of a part, usually none.</summary>
    public static IEnumerable<string> GetTags(Part part)
    {
        HashSet<string>? tags = null;
        for (var i = part.StartIndex; i < part.EndIndex; i++)
            if (part.Write.Records[i].Tags is { Count: > 0 } some)
                (tags ??= []).UnionWith(some);
        return tags ?? (IEnumerable<string>)[];
    }

    public static void AddPut(TxnRequest request, ByteString key, ByteString value)
    {
        var put = new PutRequest { Key = key, Value = value };
        request.Success.Add(new RequestOp { RequestPut = put });
    }

    private static (int End, int Operations, long Bytes) MeasureAtomicWrite(Write write, int from)
    {
        // etcd limits conditions as it does operations, and a part that forbids gaps has a second one.
        var operations = write.ForbidsGaps || (from == 0 && write.RegistersPersistenceId) ? 1 : 0;
        var bytes = 0L;
        var end = from;
        bool ends;
        do
        {
            var record = write.Records[end++];
            ends = record.EndsAtomicWrite;
            // Each tag costs an index key and possibly a marker key.
            operations += 1 + 2 * record.Tags.Count;
            bytes += record.Key.Length + record.Value.Length + OperationOverheadBytes;
            foreach (var tag in record.Tags)
                bytes += 2 * (record.Key.Length + tag.Length + OperationOverheadBytes);
        } while (!ends);
        return (end, operations, bytes);
    }
}
