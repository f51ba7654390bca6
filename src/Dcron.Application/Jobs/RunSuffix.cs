using System.Security.Cryptography;

namespace Dcron.Application.Jobs;

/// <summary>Distinguishes executions with the same due time. Repeating a command with the same suffix refers to the
/// same run.</summary>
public static class RunSuffix
{
    public static string CreateForManualRun() => "m" + RandomNumberGenerator.GetHexString(8, lowercase: true);

    public static string CreateForBackfill() =>
        Backfill.IdPrefix + RandomNumberGenerator.GetHexString(8, lowercase: true);

    /// <summary>Hashed, because an idempotency key is arbitrary text, but an execution id allows only letters and
    /// digits.</summary>
    public static string FromIdempotencyKey(string key) =>
        "k" + Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(key)))[..24];
}
