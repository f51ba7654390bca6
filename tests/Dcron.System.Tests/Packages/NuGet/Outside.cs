using Dcron.Testing.Processes;

namespace Dcron.SystemTests.Packages.NuGet;

internal static class Outside
{
    /// <summary>dotnet in a folder of a user's. It has a cache of its own, so that no package of an earlier run is taken for this one's.</summary>
    public static Task<string> DotnetAsync(Scratch scratch, params string[] arguments) => new Command("dotnet", arguments)
    {
        Folder = Directory.CreateDirectory(scratch.PathOf("project")).FullName,
        Variables = { ["NUGET_PACKAGES"] = scratch.PathOf("cache"), ["MSBUILDDISABLENODEREUSE"] = "1" },
    }.OutputAsync();
}
