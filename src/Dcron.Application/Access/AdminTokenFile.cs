using System.Text;
using Dcron.Core.Access;
using Dcron.Core.Trust;

namespace Dcron.Application.Access;

/// <summary>
/// The hash of an administrator's token, waiting in the data folder of a scheduler node to be taken in: the first token of a cluster, and
/// the way back when all are lost.
/// </summary>
public static class AdminTokenFile
{
    private const string Prefix = "admin-token.";
    private const int IdLength = 12;

    /// <summary>Makes a token and leaves its hash. The text that is returned is the only one there is.</summary>
    /// <param name="fingerprint">Of the cluster's authority; null: it has none.</param>
    public static string Write(string dataDir, string? fingerprint)
    {
        var token = Token.New(TokenFactory.KindOf(TokenUse.Api), fingerprint);
        var draft = Path.Combine(dataDir, $".{Prefix}{token.Id}");
        using (var file = new FileStream(draft, FileMode.CreateNew))
        {
            file.Write(Encoding.ASCII.GetBytes(token.Hash + "\n"));
            file.Flush(flushToDisk: true);
        }

        // A hash is no secret, and root may write what the account of the service has to read.
        if (!OperatingSystem.IsWindows())
            File.SetUnixFileMode(draft, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead | UnixFileMode.OtherRead);
        File.Move(draft, PathOf(dataDir, token.Id));
        return token.Text;
    }

    public static string PathOf(string dataDir, string id) => Path.Combine(dataDir, Prefix + id);

    /// <summary>The ids of those that wait. The file of a job's output, which ends in <c>.log</c>, is never taken for one.</summary>
    public static IReadOnlyList<string> Waiting(string dataDir) =>
    [
        .. Directory.GetFiles(dataDir, Prefix + "*", new EnumerationOptions())
            .Select(path => Path.GetFileName(path)[Prefix.Length..])
            .Where(id => id.Length == IdLength && id.All(char.IsAsciiLetterOrDigit)),
    ];

    /// <exception cref="InvalidDataException">It holds no hash.</exception>
    public static async Task<TokenCommand.Adopt> ReadAsync(string dataDir, string id, CancellationToken cancel) =>
        (await File.ReadAllTextAsync(PathOf(dataDir, id), cancel)).Trim() is { Length: 64 } hash && hash.All(char.IsAsciiHexDigitLower)
            ? new TokenCommand.Adopt(id, hash)
            : throw new InvalidDataException("The file does not contain a token hash.");
}
