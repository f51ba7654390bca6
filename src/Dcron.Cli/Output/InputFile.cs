using Dcron.Cli.Primitives;
using Dcron.Core.Files;

namespace Dcron.Cli.Output;

/// <summary>Reads a file argument, where <c>-</c> means standard input.</summary>
internal static class InputFile
{
    public const string StandardInput = "-";

    /// <summary>The maximum size of a file that is read into memory.</summary>
    public const int MaxBytes = 64 * 1024 * 1024;

    public static string DisplayName(string file) => file == StandardInput ? "standard input" : file;

    /// <param name="name">The name to use in errors. Defaults to the path.</param>
    /// <exception cref="Failure">The file cannot be opened.</exception>
    public static Stream Open(string file, Terminal terminal, string? name = null)
    {
        try
        {
            return file == StandardInput ? terminal.OpenInput() : File.OpenRead(file);
        }
        catch (Exception e) when (e is FileNotFoundException or DirectoryNotFoundException)
        {
            throw Failure.UsageError($"{name ?? DisplayName(file)} does not exist.");
        }
        catch (Exception e)
            when (e is IOException or UnauthorizedAccessException or ArgumentException or NotSupportedException)
        {
            var reason = name is null ? e.Message : "check its path and its permissions";
            throw ReadFailure(name ?? DisplayName(file), Directory.Exists(file) ? "it is a directory" : reason);
        }
    }

    /// <exception cref="Failure">The file cannot be read, is too large, or cannot be decoded by
    /// <see cref="FileText"/>.</exception>
    public static string ReadText(string file, Terminal terminal, string? name = null)
    {
        using var stream = Open(file, terminal, name);
        return ReadText(stream, name ?? DisplayName(file));
    }

    /// <param name="name">The name to use in errors.</param>
    /// <exception cref="Failure">The stream cannot be read, is too large, or cannot be decoded.</exception>
    public static string ReadText(Stream stream, string name) => Decode(ReadBytes(stream, name), name);

    /// <summary>
    /// Reads a credential file. Errors omit the path, because the user may have passed the credential itself.
    /// </summary>
    /// <param name="name">The name to use in errors.</param>
    /// <exception cref="Failure">The file cannot be read or decoded, is too large, or is empty.</exception>
    public static string ReadCredential(string file, string name, Terminal terminal) =>
        ReadText(file, terminal, name).TrimEnd('\r', '\n') is var text && !string.IsNullOrWhiteSpace(text)
            ? text
            : throw Failure.UsageError($"{name} is empty.");

    /// <exception cref="Failure">The file cannot be read or is too large.</exception>
    public static byte[] ReadBytes(string file, Terminal terminal)
    {
        using var stream = Open(file, terminal);
        return ReadBytes(stream, DisplayName(file));
    }

    /// <exception cref="Failure"><see cref="FileText"/> cannot decode the content.</exception>
    public static string Decode(byte[] content, string name)
    {
        try
        {
            return FileText.Decode(content);
        }
        catch (UnreadableTextException e)
        {
            throw Failure.UsageError($"{name} {e.Message}.");
        }
    }

    private static byte[] ReadBytes(Stream stream, string name)
    {
        try
        {
            using var bytes = new MemoryStream();
            var buffer = new byte[64 * 1024];
            for (int read; (read = stream.Read(buffer)) > 0; )
            {
                bytes.Write(buffer, 0, read);
                if (bytes.Length > MaxBytes)
                    throw Failure.UsageError($"{name} is larger than {MaxBytes / 1024 / 1024} MiB; split it.");
            }

            return bytes.ToArray();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw ReadFailure(name, e.Message);
        }
    }

    private static Failure ReadFailure(string name, string reason) =>
        Failure.UsageError($"{name} cannot be read: {reason.ReplaceLineEndings(" ").TrimEnd('.')}.");
}
