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

    /// <param name="name">What errors call it. Null: its path.</param>
    /// <exception cref="Failure">It cannot be opened.</exception>
    public static Stream Open(string file, Terminal terminal, string? name = null)
    {
        try
        {
            return file == StandardInput ? terminal.OpenInput() : File.OpenRead(file);
        }
        catch (Exception e) when (e is FileNotFoundException or DirectoryNotFoundException)
        {
            throw Failure.WrongCall($"{name ?? NameOf(file)} does not exist.");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException or NotSupportedException)
        {
            var reason = name is null ? e.Message : "check its path and its permissions";
            throw Unreadable(name ?? NameOf(file), Directory.Exists(file) ? "it is a directory" : reason);
        }
    }

    /// <exception cref="Failure">It cannot be read, is too large, or is no text that <see cref="FileText"/> reads.</exception>
    public static string ReadText(string file, Terminal terminal, string? name = null)
    {
        using var stream = Open(file, terminal, name);
        return ReadText(stream, name ?? NameOf(file));
    }

    /// <param name="name">For messages.</param>
    /// <exception cref="Failure">As for a file.</exception>
    public static string ReadText(Stream stream, string name) => Decode(ReadBytes(stream, name), name);

    /// <summary>For a file that holds a credential. No error names it, because the credential itself may have been given in its place.</summary>
    /// <param name="name">What errors call it instead.</param>
    /// <exception cref="Failure">As for any file.</exception>
    public static string ReadCredential(string file, string name, Terminal terminal) =>
        ReadText(file, terminal, name).TrimEnd('\r', '\n') is var text && !string.IsNullOrWhiteSpace(text)
            ? text
            : throw Failure.WrongCall($"{name} is empty.");

    /// <exception cref="Failure">It cannot be read, or is too large.</exception>
    public static byte[] ReadBytes(string file, Terminal terminal)
    {
        using var stream = Open(file, terminal);
        return ReadBytes(stream, NameOf(file));
    }

    /// <exception cref="Failure">It is no text that <see cref="FileText"/> reads.</exception>
    public static string Decode(byte[] content, string name)
    {
        try
        {
            return FileText.Decode(content);
        }
        catch (UnreadableTextException e)
        {
            throw Failure.WrongCall($"{name} {e.Message}.");
        }
    }

    private static byte[] ReadBytes(Stream stream, string name)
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

            return bytes.ToArray();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw Unreadable(name, e.Message);
        }
    }

    private static Failure Unreadable(string name, string reason) => Failure.WrongCall($"{name} cannot be read: {reason.ReplaceLineEndings(" ").TrimEnd('.')}.");
}
