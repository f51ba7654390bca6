using Dcron.Runners.Platform;

namespace Dcron.Application.Access;

/// <summary>A file in a scheduler node's data directory with the hash of an administrator token to import. It provides
/// a cluster's first token, and recovery when all tokens are lost.</summary>
public static class AdminTokenFile
{
    private const string FileNamePrefix = "admin-token.";
    private const int IdLength = 12;

    /// <summary>Creates a token and writes its hash. The return value is the only copy of the token.</summary>
    /// <param name="fingerprint">The fingerprint of the cluster's CA, or null if it has none.</param>
    public static string CreateTokenAndWriteHash(string dataDir, string? fingerprint)
    {
        var token = Token.New(TokenFactory.GetKindName(TokenUse.Api), fingerprint);
        var draft = Path.Combine(dataDir, $".{FileNamePrefix}{token.Id}");
        using var file = new FileStream(draft, FileMode.CreateNew);
        file.Write(Encoding.ASCII.GetBytes(token.SecretHash + "\n"));

        // The hash is not secret, and the service account must be able to read a file that root wrote.
        if (!OperatingSystem.IsWindows())
            File.SetUnixFileMode(
                draft,
                UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead | UnixFileMode.OtherRead
            );
        AtomicFile.Commit(file, draft, GetPath(dataDir, token.Id));
        return token.Text;
    }

    public static string GetPath(string dataDir, string id) => Path.Combine(dataDir, FileNamePrefix + id);

    /// <summary>Returns the ids of the tokens to import. Job output files, which end in <c>.log</c>, never
    /// match.</summary>
    public static IReadOnlyList<string> ListPendingTokenIds(string dataDir) =>
        [
            .. Directory
                .GetFiles(dataDir, FileNamePrefix + "*", new EnumerationOptions())
                .Select(path => Path.GetFileName(path)[FileNamePrefix.Length..])
                .Where(id => id.Length == IdLength && id.All(char.IsAsciiLetterOrDigit)),
        ];

    /// <exception cref="InvalidDataException">The file contains no hash.</exception>
    public static async Task<TokenCommand.Adopt> ReadAdoptCommandAsync(
        string dataDir,
        string id,
        CancellationToken cancel
    ) =>
        (await File.ReadAllTextAsync(GetPath(dataDir, id), cancel)).Trim() is { Length: 64 } hash
        && hash.All(char.IsAsciiHexDigitLower)
            ? new TokenCommand.Adopt(id, hash)
            : throw new InvalidDataException("The file does not contain a token hash.");
}
