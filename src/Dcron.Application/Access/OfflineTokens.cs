using System.Globalization;
using Dcron.Runners.Platform;

namespace Dcron.Application.Access;

/// <summary>Stores the hashes of valid API tokens in a file. While the node runs without its store, these tokens only
/// allow a caller to read the cause. Only a cluster's sole scheduler node may store them, because no token can be
/// revoked while that node is down.</summary>
public sealed class OfflineTokens(string dataDir, TimeProvider clock)
{
    private readonly Lock fileLock = new();
    private readonly string path = Path.Combine(dataDir, "keys", "token-hashes");

    public void SaveOnChange(TokenReplica copy) =>
        copy.Changed += (_, _) =>
            _ = Task.Run(() =>
            {
                lock (fileLock)
                    Save(copy.Tokens);
            });

    public void Save(TokenState tokens)
    {
        var valid = tokens.All.Where(token =>
            token.Use == TokenUse.Api && token.GetInvalidReason(clock.GetUtcNow()) is null
        );
        var text = string.Concat(
            valid.Select(token => $"{token.Hash} {(token.ExpiresAt ?? DateTimeOffset.MaxValue).ToUnixTimeSeconds()}\n")
        );
        if (text == ReadFileOrEmpty())
            return;
        try
        {
            // Delete first, so that a full disk cannot leave a revoked token in the file.
            if (File.Exists(path))
                File.Delete(path);
            if (text.Length == 0)
                return;
            PrivateFile.CreateFolder(Path.GetDirectoryName(path)!);
            PrivateFile.Write(path, text);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // Without the file, no token is accepted offline, and callers must read the log instead.
        }
    }

    public bool IsValidToken(string? text)
    {
        if (!Token.TryParse(text, out var token, out _))
            return false;
        foreach (var line in ReadFileOrEmpty().Split('\n'))
        {
            if (line.Split(' ') is not [var hash, var expiry] || !token.MatchesSecretHash(hash))
                continue;
            var now = clock.GetUtcNow().ToUnixTimeSeconds();
            if (long.TryParse(expiry, CultureInfo.InvariantCulture, out var seconds) && now < seconds)
                return true;
        }

        return false;
    }

    private string ReadFileOrEmpty()
    {
        try
        {
            return File.Exists(path) ? File.ReadAllText(path) : "";
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return "";
        }
    }
}
