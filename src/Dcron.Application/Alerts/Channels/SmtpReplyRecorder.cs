using MailKit;
using MailKit.Net.Smtp;

namespace Dcron.Application.Alerts.Channels;

/// <summary>Makes the replies of one SMTP session safe to show. It also records the refusal of an AUTH command, because
/// MailKit discards a 534 reply, and any reply after which the server disconnects.</summary>
internal sealed partial class SmtpReplyRecorder(string user, string password) : IProtocolLogger
{
    private const int MaxReplyBytes = 4096;

    private readonly List<string> secrets =
        password.Length == 0 ? [] : [ToBase64($"\0{user}\0{password}"), ToBase64(password), password];
    private readonly List<byte> replyBuffer = [];

    public IAuthenticationSecretDetector? AuthenticationSecretDetector { get; set; }

    /// <summary>The latest 4xx or 5xx reply since authentication began, or null.</summary>
    public string? LastErrorReply { get; private set; }

    public static bool IsPermanentFailure(SmtpStatusCode status) => (int)status >= 500;

    public void BeginAuthentication(string? token)
    {
        LastErrorReply = null;
        if (token is not null)
            secrets.AddRange(ToBase64($"user={user}\u0001auth=Bearer {token}\u0001\u0001"), token);
    }

    /// <summary>Returns one line without credentials. A server may quote the command that it rejects, whole or
    /// truncated.</summary>
    public string Sanitize(string text)
    {
        var masked = secrets.Aggregate(text, (rest, secret) =>
            rest.Replace(secret, SecretNames.Mask, StringComparison.Ordinal)
        );
        return WhitespacePattern().Replace(Base64Pattern().Replace(masked, SecretNames.Mask), " ").Trim();
    }

    public void LogClient(byte[] buffer, int offset, int count) => replyBuffer.Clear();

    public void LogServer(byte[] buffer, int offset, int count)
    {
        replyBuffer.AddRange(buffer.AsSpan(offset, Math.Min(count, MaxReplyBytes - replyBuffer.Count)));
        if (replyBuffer is not [(byte)'4' or (byte)'5', _, _, ..])
            return;
        var text = Encoding.UTF8.GetString([.. replyBuffer]);
        LastErrorReply =
            $"{text[..Math.Min(3, text.Length)]} {string.Join(' ', text.Split('\n').Where(line => line.Length > 4).Select(line => line[4..]))}";
    }

    public void LogConnect(Uri uri) => replyBuffer.Clear();

    public void Dispose() => replyBuffer.Clear();

    private static string ToBase64(string text) => Convert.ToBase64String(Encoding.UTF8.GetBytes(text));

    [GeneratedRegex(@"[\s\p{Cc}]+", RegexOptions.None, Timeout.Infinite)]
    private static partial Regex WhitespacePattern();

    [GeneratedRegex("[A-Za-z0-9+/=]{32,}", RegexOptions.None, Timeout.Infinite)]
    private static partial Regex Base64Pattern();
}
