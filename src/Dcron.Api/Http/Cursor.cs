using System.Buffers.Binary;
using System.Buffers.Text;
using System.Diagnostics.CodeAnalysis;
using System.Security.Cryptography;
using System.Text.Unicode;
using Dcron.Actors.Access;
using Microsoft.AspNetCore.DataProtection;

namespace Dcron.Api.Http;

/// <summary>An opaque pagination cursor. A checksum binds it to its list, so a corrupt cursor or one from another list
/// is rejected before it reaches a store.</summary>
public static class Cursor
{
    private const int MaxLength = 2048;

    // Padding hides the length of a job's name in an encrypted cursor.
    private const int PaddedPlaintextLength = 192;

    public static string Encode(string list, string place)
    {
        var bytes = new byte[sizeof(uint) + Encoding.UTF8.GetByteCount(place)];
        BinaryPrimitives.WriteUInt32BigEndian(bytes, ComputeChecksum(list, place));
        Encoding.UTF8.GetBytes(place, bytes.AsSpan(sizeof(uint)));
        return Base64Url.EncodeToString(bytes);
    }

    public static bool TryDecode(string list, string text, [NotNullWhen(true)] out string? place)
    {
        place = null;
        if (text.Length > MaxLength || !Base64Url.IsValid(text))
            return false;
        var bytes = Base64Url.DecodeFromChars(text);
        if (bytes.Length < sizeof(uint) || !Utf8.IsValid(bytes.AsSpan(sizeof(uint))))
            return false;
        var read = Encoding.UTF8.GetString(bytes.AsSpan(sizeof(uint)));
        if (BinaryPrimitives.ReadUInt32BigEndian(bytes) != ComputeChecksum(list, read))
            return false;
        place = read;
        return true;
    }

    /// <summary>Writes a cursor for a list that is filtered after it is read. The position may name an entry that the
    /// caller must not see, so it is encrypted for label-restricted callers. Every API node can read it until the
    /// active scheduler changes.</summary>
    public static string EncodeForFilteredList(HttpContext http, string list, string place) =>
        http.RequestServices.GetRequiredService<CallerContext>().Caller is { IsLimitedToLabels: true }
            ? Base64Url.EncodeToString(
                CreateProtector(http, list).Protect(Encoding.UTF8.GetBytes(place.PadRight(PaddedPlaintextLength, '\0')))
            )
            : Encode(list, place);

    /// <summary>Returns null if the text is not an encrypted cursor of this list.</summary>
    public static string? Decrypt(HttpContext http, string list, string text)
    {
        if (text.Length > MaxLength || !Base64Url.IsValid(text))
            return null;
        try
        {
            var plaintext = CreateProtector(http, list).Unprotect(Base64Url.DecodeFromChars(text));
            return Encoding.UTF8.GetString(plaintext).TrimEnd('\0');
        }
        catch (CryptographicException)
        {
            return null;
        }
    }

    private static IDataProtector CreateProtector(HttpContext http, string list) =>
        new ClusterProtector(
            () => http.RequestServices.GetRequiredService<TokenReplica>().SharedKey,
            "cursor"
        ).CreateProtector(list);

    private static uint ComputeChecksum(string list, string place) => (uint)StableHash.Compute(list + "\n" + place);
}
