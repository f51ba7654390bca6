namespace Dcron.Node.Spool;

/// <summary>Sends an ordinary user's requests to the node.</summary>
internal sealed class SpoolClient(string socketPath, TimeProvider clock)
{
    private static readonly TimeSpan NodeRestartTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(100);

    public async Task<SpoolMessage> SendAsync(SpoolMessage request)
    {
        var start = clock.GetTimestamp();
        using var timeout = new CancellationTokenSource(SpoolServer.ConnectionTimeout * 2, clock);
        try
        {
            while (true)
            {
                var reply = await TrySendAsync(request, timeout.Token);
                if (reply is { Code: not SpoolCode.Busy })
                    return reply;

                // Only reads wait for a stopped node. Many scripts treat a failed read as an empty crontab, so a write
                // must fail rather than wait and overwrite it.
                var mayWait = request.Code == SpoolCode.Read && clock.GetElapsedTime(start) < NodeRestartTimeout;
                if (reply is null && !mayWait)
                    return new(
                        SpoolCode.Unavailable,
                        $"cannot reach dcrond at {socketPath}. Your crontab is unchanged. Ask root to run: service dcrond start"
                    );
                await Task.Delay(RetryDelay, clock, timeout.Token);
            }
        }
        catch (Exception e) when (e is IOException or OperationCanceledException)
        {
            var message =
                $"dcrond did not answer at {socketPath}. Check your crontab with 'crontab -l', then try again.";
            return new(SpoolCode.Unavailable, message);
        }
    }

    // Returns null if no node is listening.
    private async Task<SpoolMessage?> TrySendAsync(SpoolMessage request, CancellationToken cancel)
    {
        using var socket = SpoolServer.CreateSocket();
        try
        {
            await socket.ConnectAsync(new UnixDomainSocketEndPoint(socketPath), cancel);
        }
        catch (SocketException e)
        {
            return e.SocketErrorCode == SocketError.WouldBlock ? new SpoolMessage(SpoolCode.Busy) : null;
        }

        await using var stream = new NetworkStream(socket);
        var greeting = await SpoolMessage.ReadAsync(stream, cancel);
        if (greeting.Code != SpoolCode.Ok)
            return greeting;
        await request.WriteAsync(stream, cancel);
        return await SpoolMessage.ReadAsync(stream, cancel);
    }
}
