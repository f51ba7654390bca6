namespace Dcron.Runners.Platform;

/// <summary>The executable of this process.</summary>
internal static class CurrentExecutable
{
    /// <summary>The command that starts this program again. Under <c>dotnet dcrond.dll</c>, the executable is the
    /// runtime.</summary>
    public static ImmutableArray<string> CommandLine =>
        Path.GetFileNameWithoutExtension(Environment.ProcessPath) == "dotnet"
            ? [Environment.ProcessPath!, Path.GetFullPath(Environment.GetCommandLineArgs()[0])]
            : [Environment.ProcessPath!];
}
