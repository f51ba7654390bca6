using System.Reflection;
using Dcron.Runners.Platform;

namespace Dcron.Runners.Shell.Shim;

/// <summary>The <c>dcrond shim</c> process. It talks to the node that started it over standard input and
/// output.</summary>
public static class ShimProgram
{
    public const string SubcommandName = "shim";

    /// <summary>Differs from the node's name, so that <c>pkill dcrond</c> stops only the node.</summary>
    public const string ProcessName = "dcron-shim";

    /// <summary>Starting a process blocks a thread, and many may be due in the same second.</summary>
    private const int MinWorkerThreads = 16;

    public static ImmutableArray<string> CommandLine => CurrentExecutable.CommandLine.Add(SubcommandName);

    [UnsupportedOSPlatform("windows")]
    public static int Run()
    {
        if (LibC.isatty(0) == 1)
            return RejectDirectInvocation();
        if (OperatingSystem.IsLinux())
            LibC.SetThreadName(ProcessName);
        ThreadPool.GetMinThreads(out var threads, out var forInput);
        ThreadPool.SetMinThreads(Math.Max(threads, MinWorkerThreads), forInput);
        PreloadAssemblies();

        var server = new ShimServer(TimeProvider.System, new BootClock());
        PosixSignal[] signals = [PosixSignal.SIGTERM, PosixSignal.SIGHUP, (PosixSignal)Unix.Current.SigUsr2];
        // On macOS, the runtime uses SIGUSR1 itself.
        if (OperatingSystem.IsLinux())
            signals = [.. signals, (PosixSignal)Unix.Current.SigUsr1];
        var registrations = Array.ConvertAll(signals, signal => PosixSignalRegistration.Create(signal, received =>
            {
                received.Cancel = true;
                if (signal == PosixSignal.SIGTERM)
                    server.Terminate();
            }));
        var input = OpenStandardStream(0, FileAccess.Read);
        var output = OpenStandardStream(1, FileAccess.Write);
        var node = new ShimChannel(input, output, () => LibC.RedirectToNull(1));
        if (node.Receive()?.Init is not { } init)
            return RejectDirectInvocation();
        server.Run(init, node);
        GC.KeepAlive(registrations);
        return 0;
    }

    private static int RejectDirectInvocation()
    {
        const int usageError = 64;
        Console.Error.WriteLine(
            "dcrond: a shim is started by its node and cannot be run directly. See 'dcrond --help'."
        );
        return usageError;
    }

    // The descriptor is never closed. Otherwise a command's pipe could reuse its number and be overwritten when the
    // command's standard streams are set up.
    private static FileStream OpenStandardStream(int descriptor, FileAccess access) =>
        new(new SafeFileHandle(descriptor, ownsHandle: false), access, bufferSize: 0);

    // Loads assemblies early, because an upgrade may replace or delete their files while this process runs. The node's
    // warm-up command loads the rest.
    private static void PreloadAssemblies()
    {
        string[] needed =
        [
            "System.Net.Sockets",
            "System.Net.Primitives",
            "System.Text.Encoding.CodePages",
            "System.Text.Encoding.Extensions",
            "System.Diagnostics.Process",
            "System.Diagnostics.Tracing",
            "System.ComponentModel.Primitives",
            "Microsoft.Win32.Primitives",
            "System.Threading.ThreadPool",
        ];
        // Also load the dependencies of these assemblies, because which of them the warm-up command loads depends on
        // timing and on the messages sent.
        var pending = new Stack<Assembly>([typeof(IMessage).Assembly, .. needed.Select(name => Assembly.Load(name))]);
        var seen = new HashSet<Assembly>();
        while (pending.TryPop(out var library))
        {
            if (!seen.Add(library))
                continue;
            foreach (var dependency in library.GetReferencedAssemblies())
                pending.Push(Assembly.Load(dependency));
        }
    }
}
