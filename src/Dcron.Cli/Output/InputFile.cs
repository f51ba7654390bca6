using Dcron.Cli.Primitives;
using Dcron.Core.Files;

namespace Dcron.Cli.Output;

/// <summary>Reads a file argument, where <c>-</c> means standard input.</summary>
internal static class InputFile
{
    public const string StandardInputPath = "-";

    /// <summary>The maximum size of a file that is read into memory.</summary>
    public const int MaxBytes = 64 * 1024 * 1024;

    public static string GetDisplayName(string file) => file == StandardInputPath ? "standard input" : file;

    /// <param name="name">The name to use in errors. Defaults to the path.</param>
    /// <exception cref="Failure">The file cannot be opened.</exception>
    public static Stream Open(string file, Terminal terminal, string? name = null)
    {
        try
        {
            return file == StandardInputPath ? terminal.OpenInput() : File.OpenRead(file);
        }
        catch (Exception e) when (e is FileNotFoundException or DirectoryNotFoundException)
        {
            throw Failure.CreateUsageError($"{name ?? GetDisplayName(file)} does not exist.");
        }
        catch (Exception e)
            when (e is IOException or UnauthorizedAccessException or ArgumentException or NotSupportedException)
        {
            var reason = name is null ? e.Message : "check its path and its permissions";
            throw CreateReadFailure(
                name ?? GetDisplayName(file),
                Directory.Exists(file) ? "it is a directory" : reason
            );
        }
    }

    /// <exception cref="Failure">The file cannot be read, is too large, or cannot be decoded by
    /// <see cref="FileText"/>.</exception>
    public static string ReadText(string file, Terminal terminal, string? name = null)
    {
        using var stream = Open(file, terminal, name);
        return ReadText(stream, name ?? GetDisplayName(file));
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
            : throw Failure.CreateUsageError($"{name} is empty.");

    /// <exception cref="Failure">The file cannot be read or is too large.</exception>
    public static byte[] ReadBytes(string file, Terminal terminal)
    {
        using var stream = Open(file, terminal);
        return ReadBytes(stream, GetDisplayName(file));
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
            throw Failure.CreateUsageError($"{name} {e.Message}.");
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
                    throw Failure.CreateUsageError($"{name} is larger than {MaxBytes / 1024 / 1024} MiB; split it.");
            }

            return bytes.ToArray();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw CreateReadFailure(name, e.Message);
        }
    }

    private static Failure CreateReadFailure(string name, string reason) =>
        Failure.CreateUsageError($"{name} cannot be read: {reason.ReplaceLineEndings(" ").TrimEnd('.')}.");
}
