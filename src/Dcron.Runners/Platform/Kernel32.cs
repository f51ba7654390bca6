using System.ComponentModel;

namespace Dcron.Runners.Platform;

/// <summary>Process APIs of 64-bit Windows. BOOL results are returned as integers, for
/// <see cref="ThrowIfFailed"/>.</summary>
internal static unsafe partial class Kernel32
{
    /// <exception cref="Win32Exception"/>
    public static void ThrowIfFailed(int succeeded)
    {
        if (succeeded == 0)
            throw new Win32Exception();
    }

    [LibraryImport("kernel32", SetLastError = true, StringMarshalling = StringMarshalling.Utf16)]
    public static partial int CreateProcessW(
        string program,
        Span<char> commandLine,
        nint processSecurity,
        nint threadSecurity,
        int inheritHandles,
        uint flags,
        string environment,
        string directory,
        in StartupInfo startup,
        out ProcessInformation started
    );

    [LibraryImport("kernel32", SetLastError = true)]
    public static partial int InitializeProcThreadAttributeList(void* list, int count, int flags, ref nint size);

    [LibraryImport("kernel32", SetLastError = true)]
    public static partial int UpdateProcThreadAttribute(
        void* list,
        int flags,
        nint attribute,
        void* value,
        nint size,
        nint previous,
        nint returned
    );

    [LibraryImport("kernel32")]
    public static partial void DeleteProcThreadAttributeList(void* list);

    [LibraryImport("kernel32", SetLastError = true)]
    public static partial int ResumeThread(SafeHandle thread);

    [LibraryImport("kernel32")]
    public static partial int TerminateProcess(SafeHandle process, int exitCode);

    [LibraryImport("kernel32")]
    public static partial int GetExitCodeProcess(SafeHandle process, out int exitCode);

    [LibraryImport("kernel32", SetLastError = true)]
    public static partial int DuplicateHandle(
        nint from,
        SafeHandle handle,
        SafeHandle to,
        out nint copy,
        uint access,
        int inherit,
        uint options
    );

    [LibraryImport("kernel32", SetLastError = true, StringMarshalling = StringMarshalling.Utf16)]
    public static partial SafeWaitHandle CreateJobObjectW(nint security, string? name);

    [LibraryImport("kernel32", StringMarshalling = StringMarshalling.Utf16)]
    public static partial SafeWaitHandle OpenJobObjectW(uint access, int inherit, string name);

    [LibraryImport("kernel32", SetLastError = true)]
    public static partial int AssignProcessToJobObject(SafeHandle job, SafeHandle process);

    [LibraryImport("kernel32")]
    public static partial int TerminateJobObject(SafeHandle job, int exitCode);

    [LibraryImport("kernel32")]
    public static partial int GetOEMCP();

    /// <summary>STARTUPINFOEXW.</summary>
    [StructLayout(LayoutKind.Explicit, Size = 112)]
    public struct StartupInfo
    {
        [FieldOffset(0)]
        public int Size;

        [FieldOffset(60)]
        public int Flags;

        [FieldOffset(80)]
        public nint Input;

        [FieldOffset(88)]
        public nint Output;

        [FieldOffset(96)]
        public nint Errors;

        [FieldOffset(104)]
        public void* Attributes;
    }

    [StructLayout(LayoutKind.Sequential)]
    public struct ProcessInformation
    {
        public nint Process;
        public nint Thread;
        public int Pid;
        public int ThreadId;
    }
}
