using System.Net;
using System.Net.Http.Headers;
using System.Text;
using Dcron.Cli.Commands;
using Dcron.Cli.Output;

namespace Dcron.Cli.Bulk;

/// <summary>A file of job documents on its way to the server: JSON as it is read, however long; YAML as JSON.</summary>
internal sealed class JobUpload : HttpContent
{
    private const string Lines = "application/x-ndjson";
    private const string Array = "application/json";

    private readonly Stream source;
    private readonly byte[] head;
    private readonly Action<long> onSent;

    private JobUpload(Stream source, byte[] head, string type, Action<long> onSent)
    {
        (this.source, this.head, this.onSent) = (source, head, onSent);
        Headers.ContentType = new MediaTypeHeaderValue(type);
    }

    /// <summary>Bytes in all; null: not known before the end.</summary>
    public long? Total => source.CanSeek ? source.Length : null;

    /// <param name="file">'-' is standard input.</param>
    /// <param name="onSent">Told how many more bytes have gone.</param>
    /// <exception cref="Failure">It cannot be read, or is neither JSON nor YAML.</exception>
    public static JobUpload Open(string file, Terminal terminal, Action<long> onSent)
    {
        var source = InputFile.Open(file, terminal);
        try
        {
            return Read(source, file, onSent);
        }
        catch
        {
            source.Dispose();
            throw;
        }
    }

    private static JobUpload Read(Stream source, string file, Action<long> onSent)
    {
        var head = new byte[4096];
        var length = source.ReadAtLeast(head, head.Length, throwOnEndOfStream: false);
        head = head[..length];
        var start = Encoding.UTF8.GetString(head).TrimStart('\uFEFF', ' ', '\t', '\r', '\n');
        if (start.StartsWith('[') || start.StartsWith('{')) CheckText(source, InputFile.NameOf(file));
        if (start.StartsWith('[')) return new JobUpload(source, head, Array, onSent);
        if (start.StartsWith('{')) return new JobUpload(source, head, Lines, onSent);

        using (source)
        {
            using var whole = new MemoryStream();
            whole.Write(head);
            source.CopyTo(whole);
            whole.Position = 0;
            var documents = JobFile.Parse(InputFile.ReadText(whole, InputFile.NameOf(file)), InputFile.NameOf(file));
            var lines = string.Concat(documents.Select(document => document.Json.GetRawText() + "\n"));
            return new JobUpload(new MemoryStream(Encoding.UTF8.GetBytes(lines)), [], Lines, onSent);
        }
    }

    // The server would find a character that is none somewhere in a job, and not say that the file has the wrong encoding.
    private static void CheckText(Stream source, string name)
    {
        if (!source.CanSeek || source.Length > InputFile.MaxBytes) return;
        var at = source.Position;
        source.Position = 0;
        InputFile.ReadText(source, name);
        source.Position = at;
    }

    protected override async Task SerializeToStreamAsync(Stream stream, TransportContext? context, CancellationToken cancellationToken)
    {
        await stream.WriteAsync(head, cancellationToken);
        onSent(head.Length);
        var buffer = new byte[64 * 1024];
        for (int read; (read = await source.ReadAsync(buffer, cancellationToken)) > 0;)
        {
            await stream.WriteAsync(buffer.AsMemory(0, read), cancellationToken);
            onSent(read);
        }
    }

    protected override Task SerializeToStreamAsync(Stream stream, TransportContext? context) => SerializeToStreamAsync(stream, context, CancellationToken.None);

    // The length would have to be that of what is left; the server takes a body without one as well.
    protected override bool TryComputeLength(out long length)
    {
        length = 0;
        return false;
    }

    protected override void Dispose(bool disposing)
    {
        if (disposing) source.Dispose();
        base.Dispose(disposing);
    }
}
