namespace Dcron.Runners.Output;

/// <summary>The files that one attempt's output is being streamed to. They are closed before its result is
/// reported.</summary>
public sealed class OutputFiles
{
    private readonly IReadOnlyList<OutputFile> files;
    private readonly OutputFileWriter[] writers;

    internal OutputFiles(IReadOnlyList<OutputFile> files, TimeProvider clock)
    {
        this.files = files;
        // Copies to the same directory share one file, and the last one's options apply.
        writers =
        [
            .. files.GroupBy(file => file.ResolvedFolder).Select(same => new OutputFileWriter(same.Last(), clock)),
        ];
    }

    /// <summary>While true, appended text is omitted from files that hold only the HTTP response body.</summary>
    internal bool IsWritingHttpStatusLine { get; set; }

    /// <summary>Writes the file of an attempt that has ended without streaming its output.</summary>
    /// <inheritdoc cref="CloseAsync"/>
    public static async Task<OutputFileResult> WriteAsync(
        OutputFile file,
        string text,
        TimeProvider clock,
        CancellationToken hurry
    )
    {
        var only = new OutputFiles([file], clock);
        only.Append(Encoding.UTF8.GetBytes(text));
        return (await only.CloseAsync(hurry))[0];
    }

    /// <summary>Flushes and closes the files, with a timeout for an unresponsive file system. Never throws.</summary>
    /// <param name="hurry">Shortens the wait to a second.</param>
    public async Task<IReadOnlyList<OutputFileResult>> CloseAsync(CancellationToken hurry)
    {
        var failures = await Task.WhenAll(writers.Select(writer => writer.CloseAsync(hurry)));
        return [.. files.Select(file => new OutputFileResult(file.Folder, file.FullPath, failures[WriterOf(file)]))];

        int WriterOf(OutputFile file) =>
            Array.FindIndex(writers, writer => writer.File.ResolvedFolder == file.ResolvedFolder);
    }

    internal void Append(ReadOnlySpan<byte> masked)
    {
        foreach (var writer in writers)
            if (!(IsWritingHttpStatusLine && writer.File.HttpBodyOnly))
                writer.Append(masked);
    }

    /// <inheritdoc cref="OutputFileWriter.WaitForSpaceAsync"/>
    internal Task WaitForSpaceAsync() =>
        writers is [var only]
            ? only.WaitForSpaceAsync()
            : Task.WhenAll(writers.Select(writer => writer.WaitForSpaceAsync()));

    /// <inheritdoc cref="OutputFileWriter.PrepareForFinalOutput"/>
    internal void PrepareForFinalOutput() => Array.ForEach(writers, writer => writer.PrepareForFinalOutput());
}
