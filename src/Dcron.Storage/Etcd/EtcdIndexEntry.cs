using Mvccpb;

namespace Dcron.Storage.Etcd;

/// <summary>An allocation-free equivalent of <see cref="EtcdHistoryValues.ParseIndexEntry"/>. The key is
/// <c>TIME/a/job/due.suffix/node/number</c>. A skip has only a job, a size and two times.</summary>
internal readonly ref struct EtcdIndexEntry
{
    private const int KindOffset = 13,
        JobNameOffset = 15,
        DueTimeFieldLength = 13;

    private readonly ReadOnlySpan<byte> key,
        value;

    public EtcdIndexEntry(KeyValue kv, int prefix)
    {
        key = kv.Key.Span[prefix..];
        value = kv.Value.Span;
        Job = key[JobNameOffset..][..key[JobNameOffset..].IndexOf((byte)'/')];
    }

    public ReadOnlySpan<byte> Job { get; }

    public bool IsAttempt => key[KindOffset] == 'a';

    public long SizeBytes => ParseValueField(0)!.Value;

    public long EndUnixMs => ParseValueField(1)!.Value;

    public long DueUnixSeconds => EtcdHistoryKeys.ParseIndexDueTime(key);

    public bool HasExecutionSuffix => key[JobNameOffset + Job.Length + 1 + DueTimeFieldLength] != '/';

    public Outcome Outcome => (Outcome)ParseValueField(2)!.Value;

    /// <summary>The start delay as charts compute it for an execution with a single attempt.</summary>
    public long? StartDelayMs =>
        ParseValueField(3) == (long)Trigger.Backfill
            ? null
            : ParseValueField(4) - (ParseValueField(5) ?? DueUnixSeconds * 1000);

    /// <returns>The length of the key prefix that all attempts of the execution share, or 0 for a skip.</returns>
    public static int GetExecutionPrefixLength(ReadOnlySpan<byte> key, int prefix)
    {
        if (key[prefix + KindOffset] != 'a')
            return 0;
        var due = prefix + JobNameOffset + key[(prefix + JobNameOffset)..].IndexOf((byte)'/') + 1;
        return due + key[due..].IndexOf((byte)'/') + 1;
    }

    private long? ParseValueField(int number)
    {
        foreach (var range in value.Split((byte)' '))
            if (number-- == 0)
                return value[range].IsEmpty
                    ? null
                    : long.Parse(value[range], NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture);
        return null;
    }
}
