using System.Reflection.Metadata;
using System.Reflection.PortableExecutable;

namespace Dcron.Suite;

/// <summary>Gives tests the ReadyToRun libraries from publishing, so that the processes they start need not JIT-compile
/// them again.</summary>
internal static class Precompiled
{
    private static readonly string[] PublishedPrograms = ["dcrond", "dcron"];

    /// <summary>Replaces each library in a directory with the published copy of the same build.</summary>
    public static void CopyInto(string folder, string artifacts = "artifacts")
    {
        foreach (
            var published in PublishedPrograms.SelectMany(program =>
                Directory.GetFiles(Path.Combine(artifacts, program), "*.dll")
            )
        )
        {
            var own = Path.Combine(folder, Path.GetFileName(published));
            if (File.Exists(own) && ReadModuleVersionId(own) is { } build && build == ReadModuleVersionId(published))
                File.Copy(published, own, overwrite: true);
        }
    }

    private static Guid? ReadModuleVersionId(string library)
    {
        using var file = new PEReader(File.OpenRead(library));
        if (!file.HasMetadata)
            return null;
        var metadata = file.GetMetadataReader();
        return metadata.GetGuid(metadata.GetModuleDefinition().Mvid);
    }
}
