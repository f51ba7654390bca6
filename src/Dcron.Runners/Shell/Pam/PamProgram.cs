using System.Runtime.CompilerServices;
using Dcron.Runners.Platform;

namespace Dcron.Runners.Shell.Pam;

/// <summary>The <c>dcrond pam</c> process, which is the parent of one command and holds its PAM session. PAM modules
/// modify the calling process, so neither the node nor the shim can call them. It shares the command's standard streams
/// and talks to its shim on descriptor <see cref="ChannelDescriptor"/>.</summary>
public static unsafe class PamProgram
{
    public const string SubcommandName = "pam";

    internal const int ChannelDescriptor = 3;

    internal const string DcronServiceName = "dcron-cron",
        DefaultServiceName = "other";

    /// <summary>Descriptors up to this one are reserved while the runtime starts, so that PAM modules find free ones
    /// under a low nofile limit.</summary>
    internal const int LastReservedDescriptor = 15;

    /// <summary>The shim sets this variable when it starts the wrapper. If it is missing,
    /// <see cref="ChannelDescriptor"/> is not a channel to a shim but one of the runtime's own descriptors.</summary>
    internal const string MarkerVariableName = "DCRON_PAM_WRAPPER";

    /// <summary>Must run on the main thread, the only one that pam_loginuid can modify. Returns only if the process was
    /// not started by a shim.</summary>
    [SupportedOSPlatform("linux")]
    public static int Run()
    {
        if (Environment.GetEnvironmentVariable(MarkerVariableName) is null)
            return RejectDirectInvocation();
        LibC.SetThreadName("dcron-pam");
        var session = new PamSession(ReadStringArray(), ReadStringArray(), ReadStringArray(), ReadStringArray());
        ResetProcessAttributes();
        ReserveMemory();
        session.Run();
        return 0;
    }

    /// <summary>Returns null if PAM is not configured.</summary>
    internal static string? FindService() =>
        Array.Find(
            [.. CronFlavor.Debian.PamServices, DcronServiceName, .. CronFlavor.Cronie.PamServices, DefaultServiceName],
            name => File.Exists("/etc/pam.d/" + name) || File.Exists("/usr/lib/pam.d/" + name)
        );

    private static int RejectDirectInvocation()
    {
        const int usageError = 64;
        Console.Error.WriteLine(
            "dcrond: the PAM wrapper is started by its node and cannot be run directly. See 'dcrond --help'."
        );
        return usageError;
    }

    private static nint* ReadStringArray() =>
        (nint*)PosixSpawn.AllocateStringArray(ReadFromChannel(BitConverter.ToInt32(ReadFromChannel(sizeof(int)))));

    private static byte[] ReadFromChannel(int size)
    {
        var bytes = new byte[size];
        for (var at = 0; at < size; )
        {
            var count = (int)LibC.read(ChannelDescriptor, bytes.AsSpan(at), size - at);
            // The shim has died.
            if (count <= 0)
                Environment.Exit(1);
            at += count;
        }

        return bytes;
    }

    // Matches the process state of a cron daemon under systemd. The runtime has raised the soft nofile limit, which
    // breaks programs that use select().
    private static void ResetProcessAttributes()
    {
        const int setFlags = 2,
            closeOnExec = 1,
            noFile = 7,
            usualFiles = 1024,
            usualMask = 0b000_010_010,
            capabilitiesV3 = 0x20080522;
        NativeFunction.FromLibC("fcntl").Call(ChannelDescriptor, setFlags, closeOnExec);
        NativeFunction.FromLibC("umask").Call(usualMask);

        var limit = stackalloc ulong[2];
        NativeFunction.FromLibC("getrlimit").Call(noFile, (nint)limit);
        limit[0] = Math.Min(limit[1], usualFiles);
        NativeFunction.FromLibC("setrlimit").Call(noFile, (nint)limit);

        // Clear the inheritable capabilities, because they would survive the change of user.
        var header = stackalloc int[] { capabilitiesV3, 0 };
        var sets = stackalloc int[6];
        if (NativeFunction.FromLibC("capget").Call((nint)header, (nint)sets) != 0)
            return;
        sets[2] = sets[5] = 0;
        NativeFunction.FromLibC("capset").Call((nint)header, (nint)sets);
    }

    // Grow the stack and C heap now, because an address space limit would prevent it later. Untouched heap costs no
    // memory.
    [MethodImpl(MethodImplOptions.NoInlining)]
    private static void ReserveMemory()
    {
        const int trimThreshold = -1,
            mappingsAtMost = -4,
            heap = 32 << 20;
        Span<byte> stack = stackalloc byte[512 << 10];
        stack.Fill(1);
        if (!NativeLibrary.TryGetExport(NativeLibrary.GetMainProgramHandle(), "mallopt", out var mallopt))
            return;
        new NativeFunction(mallopt).Call(trimThreshold, int.MaxValue);
        new NativeFunction(mallopt).Call(mappingsAtMost, 0);
        NativeMemory.Free(NativeMemory.Alloc(heap));
    }
}
