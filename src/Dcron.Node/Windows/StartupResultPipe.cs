using System.IO.Pipes;
using System.Security.AccessControl;
using System.Security.Principal;

namespace Dcron.Node.Windows;

/// <summary>Reports the startup result to <c>dcrond service start</c> through a named pipe, because Windows considers
/// the service running as soon as its process starts. The format is one exit code byte, then the reason.</summary>
[SupportedOSPlatform("windows")]
internal sealed class StartupResultPipe : IDisposable
{
    private const string PipeNamePrefix = "dcrond-start-";

    private NamedPipeClientStream? pipe;

    /// <param name="id">The pipe id, or null if no caller is waiting, as at boot.</param>
    public StartupResultPipe(string? id)
    {
        if (!Guid.TryParse(id, out var known))
            return;
        pipe = new NamedPipeClientStream(
            ".",
            PipeNamePrefix + known,
            PipeDirection.Out,
            PipeOptions.None,
            TokenImpersonationLevel.Anonymous
        );
        // Connect immediately, so that the caller also notices a crash.
        IgnorePipeErrors(() => pipe.Connect(timeout: 1));
    }

    /// <param name="start">Starts the service with this argument.</param>
    /// <exception cref="StartException">The node exited during startup.</exception>
    public static async Task StartServiceAndWaitAsync(Action<string> start, CancellationToken cancel)
    {
        var id = Guid.NewGuid().ToString();
        var rights = new PipeSecurity();
        rights.AddAccessRule(
            new(
                new SecurityIdentifier(WellKnownSidType.AuthenticatedUserSid, null),
                PipeAccessRights.ReadWrite,
                AccessControlType.Allow
            )
        );
        await using var pipe = NamedPipeServerStreamAcl.Create(
            PipeNamePrefix + id,
            PipeDirection.In,
            1,
            PipeTransmissionMode.Byte,
            PipeOptions.Asynchronous,
            inBufferSize: 64 * 1024,
            outBufferSize: 0,
            rights
        );
        var connecting = pipe.WaitForConnectionAsync(cancel);
        start(id);
        await connecting;
        using var received = new MemoryStream();
        await pipe.CopyToAsync(received, cancel);
        if (received.ToArray() is not [var code, .. var why])
            throw new StartException(NodeExitCode.InternalError, "The node exited during startup; see its log.");
        if (code != 0)
            throw new StartException((NodeExitCode)code, Encoding.UTF8.GetString(why));
    }

    /// <summary>Only the first call has an effect.</summary>
    public void Send(int code, string why)
    {
        if (pipe is { IsConnected: true })
            IgnorePipeErrors(() => pipe.Write([(byte)code, .. Encoding.UTF8.GetBytes(why)]));
        Dispose();
    }

    public void Dispose()
    {
        pipe?.Dispose();
        pipe = null;
    }

    private static void IgnorePipeErrors(Action action)
    {
        try
        {
            action();
        }
        catch (Exception e) when (e is IOException or TimeoutException or UnauthorizedAccessException)
        {
            // The caller has stopped waiting.
        }
    }
}
