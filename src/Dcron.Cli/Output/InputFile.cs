using Dcron.Cli.Primitives;
using Dcron.Core.Files;

namespace Dcron.Cli.Output;

/// <summary>A file that the call names, or standard input.</summary>
internal static class InputFile
{
    public const string StandardInput = "-";

    /// <summary>More is not read at once.</summary>
    public const int MaxBytes = 64 * 1024 * 1024;

    public static string NameOf(string file) => file == StandardInput ? "standard input" : file;

    /// <exception cref="Failure">It cannot be opened.</exception>
    public static Stream Open(string file, Terminal terminal)
    {
        try
        {
            return file == StandardInput ? terminal.OpenInput() : File.OpenRead(file);
        }
        catch (Exception e) when (e is FileNotFoundException or DirectoryNotFoundException)
        {
            throw Failure.WrongCall($"{NameOf(file)} does not exist.");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException or NotSupportedException)
        {
            throw Unreadable(NameOf(file), Directory.Exists(file) ? "it is a directory" : e.Message);
        }
    }

    /// <exception cref="Failure">It cannot be read, is too large, or is no text that <see cref="FileText"/> reads.</exception>
    public static string ReadText(string file, Terminal terminal)
    {
        using var stream = Open(file, terminal);
        return ReadText(stream, NameOf(file));
    }

    /// <param name="name">For messages.</param>
    /// <exception cref="Failure">As for a file.</exception>
    public static string ReadText(Stream stream, string name)
    {
        try
        {
            using var bytes = new MemoryStream();
            var buffer = new byte[64 * 1024];
            for (int read; (read = stream.Read(buffer)) > 0;)
            {
                bytes.Write(buffer, 0, read);
                if (bytes.Length > MaxBytes) throw Failure.WrongCall($"{name} is larger than {MaxBytes / 1024 / 1024} MiB; split it.");
            }

            return FileText.Decode(bytes.GetBuffer().AsSpan(0, (int)bytes.Length));
        }
        catch (UnreadableTextException e)
        {
            throw Failure.WrongCall($"{name} {e.Message}.");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw Unreadable(name, e.Message);
        }
    }

    private static Failure Unreadable(string name, string reason) => Failure.WrongCall($"{name} cannot be read: {reason.ReplaceLineEndings(" ").TrimEnd('.')}.");
}
