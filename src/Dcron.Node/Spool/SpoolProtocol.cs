using System.Buffers.Binary;

namespace Dcron.Node.Spool;

/// <summary>The numbers must not change: after an upgrade, a new command may talk to an old node.</summary>
internal enum SpoolCode : byte
{
    /// <summary>Asks only whether the user may have a crontab.</summary>
    CheckAccess = 1,
    Read = 2,
    Replace = 3,
    Remove = 4,

    Ok = 64,
    NoCrontab = 65,
    NotAllowed = 66,
    Failed = 67,
    Busy = 68,

    /// <summary>The crontab's state is unknown.</summary>
    Unavailable = 69,
}

/// <summary>Performs a request on one user's crontab, either directly or through the node.</summary>
internal delegate Task<SpoolMessage> SpoolAccess(SpoolMessage request);

/// <summary>A code, a length and content. The node first sends the result of <see cref="SpoolCode.CheckAccess"/>, then
/// answers one request. A request names neither a user nor a path.</summary>
internal sealed record SpoolMessage(SpoolCode Code, byte[] Content)
{
    private const int HeaderBytes = 5;

    public SpoolMessage(SpoolCode code, string text = "")
        : this(code, Encoding.UTF8.GetBytes(text)) { }

    public string Text => Encoding.UTF8.GetString(Content);

    /// <exception cref="IOException">The message is truncated or too large.</exception>
    public static async Task<SpoolMessage> ReadAsync(Stream stream, CancellationToken cancel)
    {
        var head = new byte[HeaderBytes];
        await stream.ReadExactlyAsync(head, cancel);
        var length = BinaryPrimitives.ReadUInt32BigEndian(head.AsSpan(1));
        if (length > CrontabContent.MaxFileBytes)
            throw new IOException($"a message of {length} bytes is too large");
        var content = new byte[length];
        await stream.ReadExactlyAsync(content, cancel);
        return new SpoolMessage((SpoolCode)head[0], content);
    }

    public async Task WriteAsync(Stream stream, CancellationToken cancel)
    {
        byte[] bytes = [(byte)Code, 0, 0, 0, 0, .. Content];
        BinaryPrimitives.WriteInt32BigEndian(bytes.AsSpan(1), Content.Length);
        await stream.WriteAsync(bytes, cancel);
    }
}
