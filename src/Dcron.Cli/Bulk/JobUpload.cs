using System.Net.Http.Headers;
using Dcron.Cli.Commands;
using Dcron.Cli.Output;

namespace Dcron.Cli.Bulk;

/// <summary>Job documents as an HTTP body. JSON of any size is streamed; YAML is converted to JSON.</summary>
internal sealed class JobUpload : HttpContent
{
    private const string NdjsonMediaType = "application/x-ndjson";
    private const string JsonMediaType = "application/json";

    private readonly Stream source;
    private readonly byte[] bufferedPrefix;
    private readonly Action<long> onBytesSent;

    private JobUpload(Stream source, byte[] head, string type, Action<long> onSent)
    {
        this.source = source;
        bufferedPrefix = head;
        onBytesSent = onSent;
        Headers.ContentType = new MediaTypeHeaderValue(type);
    }

    /// <summary>Null if the size is not known in advance.</summary>
    public long? TotalBytes => source.CanSeek ? source.Length : null;

    /// <param name="file">'-' is standard input.</param>
    /// <exception cref="Failure">The file cannot be read, or is neither JSON nor YAML.</exception>
    public static JobUpload Open(string file, Terminal terminal, Action<long> onSent)
    {
        var source = InputFile.Open(file, terminal);
        try
        {
            return FromStream(source, file, onSent);
        }
        catch
        {
            source.Dispose();
            throw;
        }
    }

    private static JobUpload FromStream(Stream source, string file, Action<long> onSent)
    {
        var head = new byte[4096];
        var length = source.ReadAtLeast(head, head.Length, throwOnEndOfStream: false);
        head = head[..length];
        var start = Encoding.UTF8.GetString(head).TrimStart('\uFEFF', ' ', '\t', '\r', '\n');
        var name = InputFile.GetDisplayName(file);
        if (start.StartsWith('[') || start.StartsWith('{'))
        {
            ValidateEncoding(source, name);
            return new JobUpload(source, head, start.StartsWith('[') ? JsonMediaType : NdjsonMediaType, onSent);
        }

        using (source)
        {
            using var whole = new MemoryStream();
            whole.Write(head);
            source.CopyTo(whole);
            whole.Position = 0;
            var documents = JobFile.Parse(InputFile.ReadText(whole, name), name);
            var lines = string.Concat(documents.Select(document => document.Json.GetRawText() + "\n"));
            return new JobUpload(new MemoryStream(Encoding.UTF8.GetBytes(lines)), [], NdjsonMediaType, onSent);
        }
    }

    // Checked here because the server would only report an invalid character in some job.
    private static void ValidateEncoding(Stream source, string name)
    {
        if (!source.CanSeek || source.Length > InputFile.MaxBytes)
            return;
        var at = source.Position;
        source.Position = 0;
        InputFile.ReadText(source, name);
        source.Position = at;
    }

    protected override async Task SerializeToStreamAsync(
        Stream stream,
        TransportContext? context,
        CancellationToken cancellationToken
    )
    {
        await stream.WriteAsync(bufferedPrefix, cancellationToken);
        onBytesSent(bufferedPrefix.Length);
        var buffer = new byte[64 * 1024];
        for (int read; (read = await source.ReadAsync(buffer, cancellationToken)) > 0; )
        {
            await stream.WriteAsync(buffer.AsMemory(0, read), cancellationToken);
            onBytesSent(read);
        }
    }

    protected override Task SerializeToStreamAsync(Stream stream, TransportContext? context) =>
        SerializeToStreamAsync(stream, context, CancellationToken.None);

    // The server accepts a body of unknown length, so the remaining length is not computed.
    protected override bool TryComputeLength(out long length)
    {
        length = 0;
        return false;
    }

    protected override void Dispose(bool disposing)
    {
        if (disposing)
            source.Dispose();
        base.Dispose(disposing);
    }
}
