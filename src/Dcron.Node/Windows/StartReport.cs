using System.IO.Pipes;
using System.Runtime.Versioning;
using System.Security.AccessControl;
using System.Security.Principal;
using System.Text;

namespace Dcron.Node.Windows;

/// <summary>
/// Tells <c>dcrond service start</c> how the start went, through a pipe that it names: to Windows the service runs as soon as its process does.
/// One byte of exit code, then the reason.
/// </summary>
[SupportedOSPlatform("windows")]
internal sealed class StartReport : IDisposable
{
    private const string Prefix = "dcrond-start-";

    private NamedPipeClientStream? pipe;

    /// <param name="id">Null: nobody waits, as when the machine starts.</param>
    public StartReport(string? id)
    {
        if (!Guid.TryParse(id, out var known)) return;
        pipe = new NamedPipeClientStream(".", Prefix + known, PipeDirection.Out, PipeOptions.None, TokenImpersonationLevel.Anonymous);
        // At once, so that a crash is heard as well.
        UnlessGone(() => pipe.Connect(timeout: 1));
    }

    /// <param name="start">Starts the service with this argument.</param>
    /// <exception cref="StartException">The node ended.</exception>
    public static async Task AwaitAsync(Action<string> start, CancellationToken cancel)
    {
        var (id, rights) = (Guid.NewGuid().ToString(), new PipeSecurity());
        rights.AddAccessRule(new(new SecurityIdentifier(WellKnownSidType.AuthenticatedUserSid, null), PipeAccessRights.ReadWrite, AccessControlType.Allow));
        await using var pipe = NamedPipeServerStreamAcl.Create(
            Prefix + id, PipeDirection.In, 1, PipeTransmissionMode.Byte, PipeOptions.Asynchronous, inBufferSize: 64 * 1024, outBufferSize: 0, rights);
        var connecting = pipe.WaitForConnectionAsync(cancel);
        start(id);
        await connecting;
        using var said = new MemoryStream();
        await pipe.CopyToAsync(said, cancel);
        if (said.ToArray() is not [var code, .. var why]) throw new StartException(NodeExitCode.Internal, "The node exited during startup; see its log.");
        if (code != 0) throw new StartException((NodeExitCode)code, Encoding.UTF8.GetString(why));
    }

    /// <summary>Only the first is told.</summary>
    public void Tell(int code, string why)
    {
        if (pipe is { IsConnected: true }) UnlessGone(() => pipe.Write([(byte)code, .. Encoding.UTF8.GetBytes(why)]));
        Dispose();
    }

    public void Dispose()
    {
        pipe?.Dispose();
        pipe = null;
    }

    private static void UnlessGone(Action tell)
    {
        try
        {
            tell();
        }
        catch (Exception e) when (e is IOException or TimeoutException or UnauthorizedAccessException)
        {
            // Whoever asked does not wait any more.
        }
    }
}
