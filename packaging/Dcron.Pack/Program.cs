using Dcron.Pack;

// Run from the repository root by build.sh, build.ps1 and the packaging tests.
if (Plan.Parse(args) is not { } plan)
{
    var helpRequested = args is ["--help" or "-h"];
    (helpRequested ? Console.Out : Console.Error).WriteLine(
        $"usage: ./build.sh pack [PLATFORM...]\nWithout any, all: {string.Join(' ', Plan.AllPlatforms)}"
    );
    return helpRequested ? 0 : 64;
}

try
{
    Directories.Recreate(plan.StagingDirectory);
    Console.WriteLine($"Publishing Dcron {Plan.Version} for {string.Join(", ", plan.Platforms)}");
    await Layouts.PublishAsync(plan);
    var help = await Help.GenerateAsync(plan);
    await Parallel.ForEachAsync(plan.Platforms, async (platform, _) =>
    {
        Archives.Write(plan, platform, help);
        if (Plan.GetDebianArchitecture(platform) is not { } architecture)
            return;
        new Debs(plan, platform, architecture).WriteAllPackages(help);
        if (platform == Image.BuildablePlatform)
            await Image.WriteAsync(plan, architecture);
    });

    var files = new DirectoryInfo(plan.StagingDirectory)
        .GetFiles()
        .OrderBy(file => file.Name, StringComparer.Ordinal)
        .ToList();
    var sums = files.Select(file => $"{Entry.FromFile(file.Name, file.FullName).ComputeSha256()}  {file.Name}\n");
    await File.WriteAllTextAsync(plan.GetPackagePath("SHA256SUMS"), string.Concat(sums));
    foreach (var file in files)
        Console.WriteLine(
            $"{file.Length / 1e6, 6:0.0} MB  {Path.GetRelativePath(".", Path.Combine(plan.PackagesDirectory, file.Name))}"
        );
    if (!plan.Platforms.Contains(Image.BuildablePlatform))
        Console.WriteLine("No image: it is made on Debian or Ubuntu, for the platform of that machine.");
    Directories.Delete(plan.PackagesDirectory);
    Directory.Move(plan.StagingDirectory, plan.PackagesDirectory);
    return 0;
}
catch (Exception e) when (e is IOException or UnauthorizedAccessException)
{
    Console.Error.WriteLine($"pack: {e.Message.TrimEnd('.')}. No new package is in {plan.PackagesDirectory}.");
    return 1;
}
