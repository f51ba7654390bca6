using Dcron.Core.Files;

namespace Dcron.Node.Certificates;

/// <summary>A certificate cannot be read, used or obtained. The message is for the operator.</summary>
internal sealed class TrustException(string message, Exception? inner = null) : Exception(message, inner)
{
    /// <summary>Reads and parses a file.</summary>
    /// <exception cref="TrustException">The file cannot be read or parsed. The message names it.</exception>
    public static T ReadFile<T>(string path, Func<string, T> parse)
    {
        try
        {
            return parse(FileText.Decode(File.ReadAllBytes(path)));
        }
        catch (UnauthorizedAccessException e)
        {
            throw new TrustException($"{path} is not a file that user {Environment.UserName} can read", e);
        }
        catch (Exception e) when (e is FileNotFoundException or DirectoryNotFoundException)
        {
            throw new TrustException($"{path} is missing", e);
        }
        catch (Exception e)
            when (e is IOException or CryptographicException or JsonException or UnreadableTextException)
        {
            throw new TrustException($"{path} cannot be used: {e.Message.TrimEnd('.')}", e);
        }
    }
}
