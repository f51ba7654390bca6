using Dcron.Runners.Output;

namespace Dcron.Runners.Http;

/// <summary>Reads a response body to its end, regardless of length, because a server may work while it writes and abort
/// if the client stops reading.</summary>
internal sealed class HttpBody(HttpContent content, params OutputBuffer[] outputs)
{
    /// <summary>Length of the longest byte-order mark.</summary>
    private const int MaxBomLength = 3;

    public long BytesRead { get; private set; }

    public async Task ReadAsync(CancellationToken stop)
    {
        await using var stream = await content.ReadAsStreamAsync(stop);
        var buffer = ArrayPool<byte>.Shared.Rent(16 * 1024);
        var held = 0;
        TranscodingOutputWriter[]? decoders = null;
        try
        {
            while (await stream.ReadAsync(buffer.AsMemory(held), stop) is var count and > 0)
            {
                BytesRead += count;
                held += count;
                if (decoders is null && held < MaxBomLength)
                    continue;
                FlushToDecoders();
                foreach (var output in outputs)
                    if (output.Files is { } files)
                        await files.WaitForSpaceAsync().WaitAsync(stop);
            }
        }
        finally
        {
            if (held > 0)
                FlushToDecoders();
            foreach (var decoder in decoders ?? [])
                decoder.Complete();
            ArrayPool<byte>.Shared.Return(buffer);
        }

        void FlushToDecoders()
        {
            var bytes = buffer.AsSpan(0, held);
            if (decoders is null)
            {
                var (encoding, mark) = DetectEncoding(bytes);
                decoders = new TranscodingOutputWriter[outputs.Length];
                for (var i = 0; i < outputs.Length; i++)
                    decoders[i] = new TranscodingOutputWriter(encoding, outputs[i]) { Mask = outputs[i].CreateMask() };
                bytes = bytes[mark..];
            }

            foreach (var decoder in decoders)
                decoder.Append(bytes);
            held = 0;
        }
    }

    // A byte-order mark is part of the body, so it overrides a header that a proxy or a default may have set.
    private (Encoding Encoding, int Mark) DetectEncoding(ReadOnlySpan<byte> start) =>
        start switch
        {
            [0xEF, 0xBB, 0xBF, ..] => (Encoding.UTF8, 3),
            [0xFF, 0xFE, ..] => (Encoding.Unicode, 2),
            [0xFE, 0xFF, ..] => (Encoding.BigEndianUnicode, 2),
            _ => (FindDeclaredEncoding() ?? Encoding.UTF8, 0),
        };

    private Encoding? FindDeclaredEncoding() =>
        content.Headers.ContentType?.CharSet?.Trim('"', '\'', ' ') is [_, ..] name ? TextEncodings.Find(name) : null;
}
