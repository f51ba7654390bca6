namespace Dcron.Core.Tests;

/// <summary>The sources that these tests are of.</summary>
internal static class SourceTree
{
    /// <summary>C# and pages in a folder of it, without what the compiler has made.</summary>
    public static IEnumerable<string> FilesIn(string folder) =>
        Directory.EnumerateFiles(Path.Combine(Repository.Root, folder), "*", SearchOption.AllDirectories)
            .Where(file => Path.GetExtension(file) is ".cs" or ".razor")
            .Where(file => !Path.GetRelativePath(Repository.Root, file).Split(Path.DirectorySeparatorChar).Any(part => part is "bin" or "obj"));
}
