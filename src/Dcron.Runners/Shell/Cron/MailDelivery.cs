using Dcron.Runners.Output;

namespace Dcron.Runners.Shell.Cron;

/// <summary>Pipes one message to sendmail.</summary>
internal static class MailDelivery
{
    /// <summary>How long an attempt's result waits for sendmail, so that a failure can be added to its
    /// output.</summary>
    public static readonly TimeSpan MaxAttemptResultDelay = TimeSpan.FromSeconds(5);

    /// <summary>The timeout is long, because some sendmail programs have no queue and talk directly to a slow
    /// server.</summary>
    public static readonly TimeSpan SendmailTimeout = TimeSpan.FromMinutes(10);

    private const int MaxErrorBytes = 1024;

    /// <summary>Returns the failure reason, or null if sendmail accepted the message.</summary>
    public static async Task<string?> SendAsync(Launch sendmail, string headers, OutputSpool body, TimeProvider clock)
    {
        using var timeout = new CancellationTokenSource(SendmailTimeout, clock);
        try
        {
            using var child = ChildProcess.Start(sendmail with { SamplesMemory = false });
            var sendmailOutput = new OutputBuffer(MaxErrorBytes);
            var pipe = new OutputPipe(
                child.Output[0],
                new TranscodingOutputWriter(Encoding.UTF8, sendmailOutput),
                null,
                clock
            );
            var isComplete = await WriteAsync(child.Input!, headers, body, timeout.Token);
            var exit = await child.Exited.WaitAsync(timeout.Token);
            await pipe
                .Closed.WaitAsync(exit.Code is 0 ? TimeSpan.Zero : Supervisor.OutputGracePeriod, clock)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            pipe.StopCapturing();
            if (exit.Code is 0)
                return isComplete ? null : "sendmail did not read the whole message";
            return $"sendmail failed ({exit.Reason}) {sendmailOutput.ToText().ReplaceLineEndings(" ")}".TrimEnd();
        }
        catch (Exception fault)
        {
            // A mail failure must never change the job's result.
            return timeout.IsCancellationRequested ? "sendmail timed out" : fault.Message;
        }
    }

    private static async Task<bool> WriteAsync(
        Stream input,
        string headers,
        OutputSpool body,
        CancellationToken timeout
    )
    {
        try
        {
            await input.WriteAsync(Encoding.UTF8.GetBytes(headers), timeout);
            await body.CopyToAsync(input, timeout);
            return true;
        }
        catch (IOException)
        {
            return false;
        }
        finally
        {
            await input.DisposeAsync();
        }
    }
}
