using System.Runtime.CompilerServices;

namespace Dcron.SystemTests;

internal static class ChildProcessTuning
{
    // Most nodes and CLIs that a test starts exit soon after their startup, where counting calls for recompilation only
    // costs CPU. This process has already read the variable.
    [ModuleInitializer]
    internal static void DelayRecompilation() =>
        Environment.SetEnvironmentVariable("DOTNET_TC_CallCountingDelayMs", "0x400");
}
