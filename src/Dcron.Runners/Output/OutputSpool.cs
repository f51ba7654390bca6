namespace Dcron.Runners.Output;

/// <summary>
/// Holds a command's complete output until it is mailed, first in memory and then in an unlinked temporary file.
/// Thread-safe.
/// </summary>
/// <param name="maxBytes">Maximum bytes, or 0 for no limit.</param>
internal sealed class OutputSpool(long maxBytes) : IDisposable
{
    private const int MaxBytesInMemory = 256 * 1024;

    private readonly Lock gate = new();
    private readonly MemoryStream memoryBuffer = new();
    private FileStream? overflowFile;
    private long length;
    private string? truncationReason;

    public bool IsEmpty => length == 0;

    public void Append(ReadOnlySpan<byte> bytes)
    {
        lock (gate)
        {
            if (truncationReason is not null)
                return;
            if (maxBytes > 0 && length + bytes.Length > maxBytes)
            {
                bytes = bytes[..(int)(maxBytes - length)];
                truncationReason = $"cut at {ByteSizeText.Format(maxBytes)} by {OutputFile.LimitSettingKey}";
            }

            length += bytes.Length;
            try
            {
                if (length <= MaxBytesInMemory)
                    memoryBuffer.Write(bytes);
                else
                    (overflowFile ??= CreateFile()).Write(bytes);
            }
            catch (Exception fault) when (fault is IOException or UnauthorizedAccessException)
            {
                truncationReason = $"cut, because a temporary file could not be written: {fault.Message}";
            }
        }
    }

    /// <summary>Call this after the last <see cref="Append"/>.</summary>
    public async Task CopyToAsync(Stream to, CancellationToken cancel)
    {
        foreach (var part in new Stream?[] { memoryBuffer, overflowFile }.OfType<Stream>())
        {
            part.Position = 0;
            await part.CopyToAsync(to, cancel);
        }

        if (truncationReason is not null)
            await to.WriteAsync(Encoding.UTF8.GetBytes($"\n[... {truncationReason} ...]\n"), cancel);
    }

    public void Dispose() => overflowFile?.Dispose();

    private static FileStream CreateFile()
    {
        var path = Path.Combine(Path.GetTempPath(), $"dcron-mail-{Guid.NewGuid():n}");
        var options = new FileStreamOptions
        {
            Mode = FileMode.CreateNew,
            Access = FileAccess.ReadWrite,
            Share = FileShare.Delete,
            BufferSize = 0,
        };
        if (!OperatingSystem.IsWindows())
            options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        var file = new FileStream(path, options);
        File.Delete(path);
        return file;
    }
}
