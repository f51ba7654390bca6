using Dcron.Suite;

namespace Dcron.Pack;

/// <summary>Publishes one directory per platform with the node, the CLI and their shared runtime. The same build creates the NuGet packages.</summary>
internal static class Layouts
{
    private const string Glibc = "linux-x64";
    private const string Musl = "linux-musl-x64";

    public static async Task PublishAsync(Plan plan)
    {
        // Precompiling is most of the work, and its result does not depend on the C library.
        var muslBorrows = plan.Platforms.Contains(Musl) && plan.Platforms.Contains(Glibc);
        var precompiled = plan.Platforms.Where(platform => !plan.IsForTests && !(muslBorrows && platform == Musl));
        Console.Write(await Programs.RunAsync(
            "dotnet", "msbuild", "packaging/Publish.proj", "-restore", "-nologo", "-verbosity:quiet", "-maxCpuCount:1", "-nodeReuse:false",
            $"-p:Work={plan.Work}", $"-p:Packages={plan.Unfinished}", $"-p:Built={plan.Built}", $"-p:Platforms={string.Join(' ', plan.Platforms)}",
            $"-p:Precompiled={string.Join(' ', precompiled)}", $"-p:WithConnectors={string.Join(' ', plan.WithConnectors)}"));

        foreach (var platform in plan.Platforms) Merge(plan, platform);
        if (muslBorrows) BorrowForMusl(plan);
        if (plan.IsForTests && Environment.GetEnvironmentVariable("DCRON_PUBLISHED") is { } published)
            Precompiled.CopyInto(plan.LayoutOf(Plan.ThisLinux), published);
    }

    // If both projects have a library, keep the node's copy, which is the same version or later.
    private static void Merge(Plan plan, string platform)
    {
        var (layout, cli) = (plan.LayoutOf(platform), plan.PublishedOf("Dcron.Cli", platform));
        Folders.Delete(layout);
        Directory.CreateDirectory(Path.GetDirectoryName(layout)!);
        Directory.Move(plan.PublishedOf("Dcron.Node", platform), layout);
        foreach (var file in new DirectoryInfo(cli).GetFiles().Where(file => !File.Exists(Path.Combine(layout, file.Name))))
            file.MoveTo(Path.Combine(layout, file.Name));
        Folders.Delete(cli);
        if (platform.StartsWith("linux-", StringComparison.Ordinal)) GlibcVersions.Check(layout);
        File.Copy("LICENSE", Path.Combine(layout, "LICENSE"));
        File.WriteAllText(Path.Combine(layout, Notices.FileName), Notices.Of(plan, layout));
        if (!plan.WithConnectors.Contains(platform)) return;
        var connectors = plan.PublishedOf("Dcron.Connectors", platform);
        File.WriteAllText(Path.Combine(connectors, Notices.FileName), Notices.Of(plan, connectors));
    }

    private static void BorrowForMusl(Plan plan)
    {
        foreach (var project in (string[])["Dcron.Cli", "Dcron.Node"])
        {
            foreach (var library in new DirectoryInfo(Path.Combine(plan.Work, "obj", project, $"release_{Glibc}", "R2R")).GetFiles("*.dll"))
            {
                var own = Path.Combine(plan.LayoutOf(Musl), library.Name);
                if (File.Exists(own)) File.Copy(Path.Combine(plan.LayoutOf(Glibc), library.Name), own, overwrite: true);
            }
        }
    }
}
