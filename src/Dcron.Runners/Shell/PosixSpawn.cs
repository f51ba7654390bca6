using Dcron.Runners.Platform;
using Dcron.Runners.Shell.Pam;

namespace Dcron.Runners.Shell;

/// <summary>Starts a program as a session leader with posix_spawn, and reports the exact cause of a failure.</summary>
internal static unsafe class PosixSpawn
{
    private const int SetSignalDefaults = 0x04,
        SetSignalMask = 0x08;

    private static readonly nint SpawnAttributes = MakeAttributes();

    // The function that closes all descriptors from a given number on. It is null on musl and before glibc 2.34. On
    // macOS, a spawn flag does the same.
    private static readonly delegate* unmanaged<byte*, int, int> AddCloseFrom = (delegate* unmanaged<byte*, int, int>)(
        NativeLibrary.TryGetExport(
            NativeLibrary.GetMainProgramHandle(),
            "posix_spawn_file_actions_addclosefrom_np",
            out var address
        )
            ? address
            : 0
    );

    /// <returns>The process id, which is also the process group id.</returns>
    /// <exception cref="CannotStartException"/>
    public static int Start(Launch launch, SafePipeHandle output, SafePipeHandle? errors, SafePipeHandle? input)
    {
        var actions = stackalloc byte[256];
        ThrowIfError(LibC.posix_spawn_file_actions_init(actions));
        try
        {
            if (input is null)
                ThrowIfError(LibC.posix_spawn_file_actions_addopen(actions, 0, "/dev/null", 0, 0));
            else
                ThrowIfError(LibC.posix_spawn_file_actions_adddup2(actions, GetDescriptor(input), 0));
            ThrowIfError(LibC.posix_spawn_file_actions_adddup2(actions, GetDescriptor(output), 1));
            ThrowIfError(LibC.posix_spawn_file_actions_adddup2(actions, GetDescriptor(errors ?? output), 2));
            if (launch.StreamOwner is var (user, group))
            {
                _ = LibC.fchown(GetDescriptor(output), user, group);
                if (errors is not null)
                    _ = LibC.fchown(GetDescriptor(errors), user, group);
                if (input is not null)
                    _ = LibC.fchown(GetDescriptor(input), user, group);
            }

            if (launch.PamChannel is { } channel)
                AddPamDescriptors(actions, channel);
            // Close all other descriptors in the child. The runtime briefly opens files without close-on-exec, for
            // example when it loads an assembly or names a thread.
            var firstClosed = launch.PamChannel is null ? 3 : PamProgram.LastReservedDescriptor + 1;
            if (AddCloseFrom is not null)
                ThrowIfError(AddCloseFrom(actions, firstClosed));
            ThrowIfError(LibC.posix_spawn_file_actions_addchdir_np(actions, launch.WorkingDirectory));
            var error = Start(launch, actions, out var pid);
            GC.KeepAlive(output);
            GC.KeepAlive(errors);
            GC.KeepAlive(input);
            return error == 0 ? pid : throw new CannotStartException(DescribeSpawnError(launch, error));
        }
        finally
        {
            LibC.posix_spawn_file_actions_destroy(actions);
        }
    }

    private static void AddPamDescriptors(byte* actions, SafeHandle channel)
    {
        const int readWrite = 2;
        var descriptor = GetDescriptor(channel);
        ThrowIfError(LibC.posix_spawn_file_actions_adddup2(actions, descriptor, PamProgram.ChannelDescriptor));
        for (var reserved = PamProgram.ChannelDescriptor + 1; reserved <= PamProgram.LastReservedDescriptor; reserved++)
            ThrowIfError(LibC.posix_spawn_file_actions_addopen(actions, reserved, "/dev/null", readWrite, 0));
    }

    private static int Start(Launch launch, byte* actions, out int pid)
    {
        var arguments = (byte**)null;
        var environment = (byte**)null;
        try
        {
            arguments = AllocateStringArray(NulTerminatedStrings.Encode([launch.Program, .. launch.Arguments]));
            environment = AllocateStringArray(
                launch.EncodedEnvironment is { } encoded
                    ? encoded.Span
                    : NulTerminatedStrings.Encode(launch.Environment)
            );
            return LibC.posix_spawn(out pid, arguments[0], actions, (byte*)SpawnAttributes, arguments, environment);
        }
        finally
        {
            NativeMemory.Free(arguments);
            NativeMemory.Free(environment);
        }
    }

    // One allocation holds the pointers, a null pointer and then the strings.
    public static byte** AllocateStringArray(ReadOnlySpan<byte> block)
    {
        var count = block.Count((byte)0);
        var pointers = (byte**)NativeMemory.Alloc((nuint)((count + 1) * sizeof(byte*) + block.Length));
        var texts = (byte*)(pointers + count + 1);
        block.CopyTo(new Span<byte>(texts, block.Length));
        for (var (i, at) = (0, 0); i < count; i++, at += block[at..].IndexOf((byte)0) + 1)
            pointers[i] = texts + at;
        pointers[count] = null;
        return pointers;
    }

    // Resets all signals to their defaults for the job. .NET ignores SIGPIPE, and the node may have inherited other
    // ignored signals.
    private static nint MakeAttributes()
    {
        var attributes = (byte*)NativeMemory.AllocZeroed(1024);
        var signals = (byte*)NativeMemory.AllocZeroed(256);
        ThrowIfError(LibC.posix_spawnattr_init(attributes));
        var flags = (short)(SetSignalDefaults | SetSignalMask | Unix.Current.SpawnFlags);
        ThrowIfError(LibC.posix_spawnattr_setflags(attributes, flags));
        ThrowIfError(LibC.posix_spawnattr_setsigmask(attributes, signals));
        for (var signal = 1; signal <= Unix.Current.LastSignal; signal++)
        {
            if (signal != LibC.SigKill && signal != Unix.Current.SigStop)
                signals[(signal - 1) / 8] |= (byte)(1 << ((signal - 1) % 8));
        }

        ThrowIfError(LibC.posix_spawnattr_setsigdefault(attributes, signals));
        NativeMemory.Free(signals);
        return (nint)attributes;
    }

    private static int GetDescriptor(SafeHandle handle) => (int)handle.DangerousGetHandle();

    private static void ThrowIfError(int error)
    {
        if (error != 0)
            throw new CannotStartException(
                $"the node could not prepare a process: {Marshal.GetPInvokeErrorMessage(error)}"
            );
    }

    private static string DescribeSpawnError(Launch launch, int error) =>
        error switch
        {
            LibC.ENoExec =>
                $"'{launch.Program}' is neither a program for this machine nor a script that begins with #!",
            LibC.ENoEnt => $"'{launch.Program}' could not be started: the interpreter that it names does not exist",
            LibC.EAcces or LibC.EPerm =>
                $"'{launch.Program}' could not be started in '{launch.WorkingDirectory}': permission denied",
            LibC.E2Big =>
                "the command with its environment is longer than the system allows; pass long text by standard input",
            _ when error == launch.UnixPlatform.EAgain || error is LibC.ENoMem or LibC.EMFile or LibC.ENFile =>
                $"the node is out of resources for another process ({Marshal.GetPInvokeErrorMessage(error)}); raise its limits or its memory, or let it run less at once",
            _ => $"'{launch.Program}' could not be started: {Marshal.GetPInvokeErrorMessage(error)}",
        };
}
