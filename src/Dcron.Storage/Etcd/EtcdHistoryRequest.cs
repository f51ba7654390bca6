using Etcdserverpb;

namespace Dcron.Storage.Etcd;

/// <summary>Helpers that build etcd transactions.</summary>
internal static class EtcdHistoryRequest
{
    public static void AddPut(this TxnRequest request, ByteString key, ByteString value)
    {
        var put = new PutRequest { Key = key, Value = value };
        request.Success.Add(new RequestOp { RequestPut = put });
    }

    public static void AddRead(this TxnRequest request, RangeRequest range) =>
        request.Success.Add(new RequestOp { RequestRange = range });

    public static void AddDelete(this TxnRequest request, ByteString key) =>
        request.Success.Add(new RequestOp { RequestDeleteRange = new DeleteRangeRequest { Key = key } });

    public static void AddDelete(this TxnRequest request, ByteString from, ByteString end)
    {
        var delete = new DeleteRangeRequest { Key = from, RangeEnd = end };
        request.Success.Add(new RequestOp { RequestDeleteRange = delete });
    }

    /// <summary>Makes the transaction conditional on the key's last revision. Revision 0 means that the key must not
    /// exist.</summary>
    public static void RequireRevision(this TxnRequest request, ByteString key, long modRevision) =>
        request.Compare.Add(
            new Compare
            {
                Key = key,
                Target = Compare.Types.CompareTarget.Mod,
                Result = Compare.Types.CompareResult.Equal,
                ModRevision = modRevision,
            }
        );

    /// <summary>Reads the key if the transaction's conditions fail.</summary>
    public static void AddReadOnFailure(this TxnRequest request, ByteString key) =>
        request.Failure.Add(new RequestOp { RequestRange = new RangeRequest { Key = key } });
}
