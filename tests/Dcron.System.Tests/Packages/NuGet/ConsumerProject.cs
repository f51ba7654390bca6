using Dcron.Testing.Processes;

namespace Dcron.SystemTests.Packages.NuGet;

internal static class ConsumerProject
{
    /// <summary>Runs dotnet in a project outside the repository, with its own NuGet cache, so that no package from an
    /// earlier run is reused.</summary>
    public static Task<string> DotnetAsync(Scratch scratch, params string[] arguments) =>
        new Command("dotnet", arguments)
        {
            Folder = Directory.CreateDirectory(scratch.PathOf("project")).FullName,
            Variables = { ["NUGET_PACKAGES"] = scratch.PathOf("cache"), ["MSBUILDDISABLENODEREUSE"] = "1" },
        }.OutputAsync();
}
