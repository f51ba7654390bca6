using System.Runtime.CompilerServices;
using Dcron.Api.Http;

namespace Dcron.Api.Native.Bulk;

/// <summary>Reads job documents as they arrive, from a JSON array or a sequence of top-level values.</summary>
internal static class JobDocuments
{
    /// <summary>Bytes read per document: <see cref="JsonBody.MaxBytes"/> plus room for read-ahead.</summary>
    private const int MaxBytesPerDocument = 2 * JsonBody.MaxBytes;

    private static readonly JsonSerializerOptions SerializerOptions = new()
    {
        MaxDepth = JsonBody.MaxDepth + 1,
        DefaultBufferSize = 64 * 1024,
    };

    /// <exception cref="RefusalException">The body contains invalid JSON, or a document is too large.</exception>
    public static async IAsyncEnumerable<JsonElement> ReadAsync(
        Stream body,
        bool asLines,
        [EnumeratorCancellation] CancellationToken cancel
    )
    {
        var measured = new LimitedStream(body, MaxBytesPerDocument);
        var documents = JsonSerializer
            .DeserializeAsyncEnumerable<JsonElement>(measured, topLevelValues: asLines, SerializerOptions, cancel)
            .GetAsyncEnumerator(cancel);
        await using (documents)
        {
            while (await MoveToNextDocumentAsync(documents))
            {
                measured.ResetByteCount();
                yield return documents.Current;
            }
        }
    }

    private static async Task<bool> MoveToNextDocumentAsync(IAsyncEnumerator<JsonElement> documents)
    {
        try
        {
            return await documents.MoveNextAsync();
        }
        catch (JsonException e)
        {
            throw new RefusalException(ProblemKind.InvalidJson, JsonText.DescribeParseError(e));
        }
        catch (TooLongException)
        {
            throw new RefusalException(ProblemKind.BodyTooLarge, JsonBody.CreateTooLargeProblem().Detail);
        }
    }

    /// <summary>Limits the bytes read per document, so that an unterminated one is not buffered forever.</summary>
    private sealed class LimitedStream(Stream inner, int maxBytes) : Stream
    {
        private long bytesSinceReset;

        public override bool CanRead => true;
        public override bool CanSeek => false;
        public override bool CanWrite => false;
        public override long Length => throw new NotSupportedException();
        public override long Position
        {
            get => throw new NotSupportedException();
            set => throw new NotSupportedException();
        }

        public void ResetByteCount() => bytesSinceReset = 0;

        public override async ValueTask<int> ReadAsync(
            Memory<byte> buffer,
            CancellationToken cancellationToken = default
        )
        {
            var count = await inner.ReadAsync(buffer, cancellationToken);
            return (bytesSinceReset += count) > maxBytes ? throw new TooLongException() : count;
        }

        public override Task<int> ReadAsync(
            byte[] buffer,
            int offset,
            int count,
            CancellationToken cancellationToken
        ) => ReadAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

        public override int Read(byte[] buffer, int offset, int count) =>
            throw new NotSupportedException("The body is read asynchronously.");

        public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

        public override void SetLength(long value) => throw new NotSupportedException();

        public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

        public override void Flush() { }
    }

    private sealed class TooLongException : Exception;
}
