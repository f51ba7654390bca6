using System.Runtime.CompilerServices;

namespace Dcron.Runners.Shell.Pam;

/// <summary>A C function that takes integers and pointers, on 64-bit Linux. The runtime binds a LibraryImport on its
/// first call, which allocates. These functions are bound in advance and share one stub, so after the first call none
/// of them allocates.</summary>
internal readonly unsafe struct NativeFunction(nint address)
{
    public static NativeFunction FromLibC(string name) => FromLibrary(NativeLibrary.GetMainProgramHandle(), name);

    /// <param name="library">The library handle, or 0 if it is not installed. The function must then not be
    /// called.</param>
    public static NativeFunction FromLibrary(nint library, string name) =>
        new(library == 0 ? 0 : NativeLibrary.GetExport(library, name));

    [MethodImpl(MethodImplOptions.NoInlining)]
    public int Call(nint a = 0, nint b = 0, nint c = 0, nint d = 0) => (int)CallForPointer(a, b, c, d);

    [MethodImpl(MethodImplOptions.NoInlining)]
    public nint CallForPointer(nint a = 0, nint b = 0, nint c = 0, nint d = 0) =>
        ((delegate* unmanaged<nint, nint, nint, nint, nint>)address)(a, b, c, d);
}
