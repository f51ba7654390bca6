namespace Dcron.Actors.Executor.Copies;

/// <summary>Writes to the local syslog with the cron facility, one message per line.</summary>
/// <param name="socketPath">The syslog socket's path, or null for the system default.</param>
internal sealed class SystemLog(string? socketPath = null)
{
    // Facility 9, cron; severity 6, informational.
    private const int Priority = (9 * 8) + 6;

    /// <summary>A message size that every syslog daemon accepts.</summary>
    private const int MaxMessageBytes = 8000;

    private readonly string resolvedSocketPath = socketPath ?? Unix.Current.SyslogSocket;

    /// <exception cref="IOException">The machine has no syslog socket.</exception>
    public async Task WriteAsync(string job, string text, CancellationToken cancel)
    {
        if (!File.Exists(resolvedSocketPath))
            throw new IOException($"this machine has no syslog at {resolvedSocketPath}");
        using var service = new Socket(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);
        await service.ConnectAsync(new UnixDomainSocketEndPoint(resolvedSocketPath), cancel);
        var head = Encoding.UTF8.GetBytes(
            string.Create(CultureInfo.InvariantCulture, $"<{Priority}>dcron[{Environment.ProcessId}]: {job}: ")
        );
        foreach (var line in text.Split('\n', StringSplitOptions.RemoveEmptyEntries))
            for (var rest = Encoding.UTF8.GetBytes(line.TrimEnd('\r')).AsMemory(); !rest.IsEmpty; )
            {
                var length = Utf8Edges
                    .TrimPartialLastCharacter(rest.Span[..Math.Min(rest.Length, MaxMessageBytes)])
                    .Length;
                await service.SendAsync((byte[])[.. head, .. rest.Span[..length]], cancel);
                rest = rest[length..];
            }
    }
}
