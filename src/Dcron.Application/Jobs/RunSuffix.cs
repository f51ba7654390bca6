using System.Security.Cryptography;
using System.Text;

namespace Dcron.Application.Jobs;

/// <summary>Tells an execution from others with the same due time. A command that is repeated with the same suffix is the same run.</summary>
public static class RunSuffix
{
    public static string Manual() => "m" + RandomNumberGenerator.GetHexString(8, lowercase: true);

    public static string Backfill() => "b" + RandomNumberGenerator.GetHexString(8, lowercase: true);

    /// <summary>The client chooses an idempotency key freely, but an execution id has only letters and digits.</summary>
    public static string OfKey(string key) => "k" + Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(key)))[..24];
}
