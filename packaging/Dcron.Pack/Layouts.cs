using Dcron.Suite;

namespace Dcron.Pack;

/// <summary>Publishes one directory per platform with the node, the CLI and their shared runtime. The same build
/// creates the NuGet packages.</summary>
internal static class Layouts
{
    private const string GlibcPlatform = "linux-x64";
    private const string MuslPlatform = "linux-musl-x64";

    public static async Task PublishAsync(Plan plan)
    {
        // Precompiling is most of the work and does not depend on libc, so the musl build reuses the glibc build's
        // precompiled assemblies.
        var muslReusesGlibc = plan.Platforms.Contains(MuslPlatform) && plan.Platforms.Contains(GlibcPlatform);
        var precompiled = plan.Platforms.Where(platform =>
            !plan.IsForTests && !(muslReusesGlibc && platform == MuslPlatform)
        );
        Console.Write(
            await Programs.RunAsync(
                "dotnet",
                "msbuild",
                "packaging/Publish.proj",
                "-restore",
                "-nologo",
                "-verbosity:quiet",
                "-maxCpuCount:1",
                "-nodeReuse:false",
                $"-p:Work={plan.WorkDirectory}",
                $"-p:Packages={plan.StagingDirectory}",
                $"-p:Built={plan.PrebuiltConfiguration}",
                $"-p:Platforms={string.Join(' ', plan.Platforms)}",
                $"-p:Precompiled={string.Join(' ', precompiled)}",
                $"-p:WithConnectors={string.Join(' ', plan.ConnectorPlatforms)}"
            )
        );

        foreach (var platform in plan.Platforms)
            MergeNodeAndCliOutput(plan, platform);
        if (muslReusesGlibc)
            CopyPrecompiledToMusl(plan);
        if (plan.IsForTests && Environment.GetEnvironmentVariable("DCRON_PUBLISHED") is { } published)
            Precompiled.CopyInto(plan.GetLayoutDirectory(Plan.HostLinuxPlatform), published);
    }

    // If both projects have a library, keeps the node's copy, which is the same version or later.
    private static void MergeNodeAndCliOutput(Plan plan, string platform)
    {
        var layout = plan.GetLayoutDirectory(platform);
        var cli = plan.GetPublishDirectory("Dcron.Cli", platform);
        Directories.Delete(layout);
        Directory.CreateDirectory(Path.GetDirectoryName(layout)!);
        Directory.Move(plan.GetPublishDirectory("Dcron.Node", platform), layout);
        foreach (
            var file in new DirectoryInfo(cli).GetFiles().Where(file => !File.Exists(Path.Combine(layout, file.Name)))
        )
            file.MoveTo(Path.Combine(layout, file.Name));
        Directories.Delete(cli);
        if (platform.StartsWith("linux-", StringComparison.Ordinal))
            GlibcVersions.EnsureNoNewerVersionRequired(layout);
        File.Copy("LICENSE", Path.Combine(layout, "LICENSE"));
        File.WriteAllText(Path.Combine(layout, Notices.FileName), Notices.Generate(plan, layout));
        if (!plan.ConnectorPlatforms.Contains(platform))
            return;
        var connectors = plan.GetPublishDirectory("Dcron.Connectors", platform);
        File.WriteAllText(Path.Combine(connectors, Notices.FileName), Notices.Generate(plan, connectors));
    }

    private static void CopyPrecompiledToMusl(Plan plan)
    {
        foreach (var project in (string[])["Dcron.Cli", "Dcron.Node"])
        {
            foreach (
                var library in new DirectoryInfo(
                    Path.Combine(plan.WorkDirectory, "obj", project, $"release_{GlibcPlatform}", "R2R")
                ).GetFiles("*.dll")
            )
            {
                var own = Path.Combine(plan.GetLayoutDirectory(MuslPlatform), library.Name);
                if (File.Exists(own))
                    File.Copy(Path.Combine(plan.GetLayoutDirectory(GlibcPlatform), library.Name), own, overwrite: true);
            }
        }
    }
}
