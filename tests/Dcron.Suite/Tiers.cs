using System.Collections.Concurrent;
using System.Text.Json.Nodes;

namespace Dcron.Suite;

/// <summary>Defines the build and test stages of each form of <c>./build.sh test</c>.</summary>
internal sealed class Tiers(Report report)
{
    // Fixed, so that a CI failure is caused by the change under test. "./build.sh chaos" picks a new seed.
    private const string ChaosSeed = "226699";

    private const string Benchmarks = "bench/Dcron.Benchmarks";

    private const string Packages = "Dcron.SystemTests.Packages.*";

    private static readonly string[] NoSystemTests = ["-trait-", "tier=system"], NoReleaseTests = ["-trait-", "tier=release"];

    // Every step of CI has the same options, so each project is compiled once.
    private static readonly string[] AsShipped =
    [
        "--configuration", "Release", "-p:Checks=ci", "-p:UseCurrentRuntimeIdentifier=true", "-p:AppendRuntimeIdentifierToOutputPath=false",
        "-p:SelfContained=false", "-p:PublishReadyToRun=true",
    ];

    private static IEnumerable<TestProject> QuickProjects => TestProject.All.Where(project => !project.HasOnlySystemTests);

    public async Task QuickAsync()
    {
        if (!await report.StageAsync("Build", () => BuildAsync(QuickProjects))) return;
        await report.StageAsync("Quick tests", () => TwoAtATimeAsync(QuickProjects, NoSystemTests));
        Console.WriteLine("Left out: system tests, and nine tenths of each simulation. For more, run: ./build.sh test all");
    }

    public async Task NamedAsync(string[] parts)
    {
        var projects = TestProject.All.Where(project => parts.Any(part => project.Name.Contains(part, StringComparison.Ordinal))).ToList();
        if (projects.Count == 0)
        {
            report.Add(Result.Failure($"No test project has '{string.Join("' or '", parts)}' in its name. The projects: {string.Join(", ", TestProject.All)}"));
            return;
        }

        Environment.SetEnvironmentVariable("TEST_DEPTH", "full");
        if (!await report.StageAsync("Build", () => BuildAsync(projects), () => InstallAsync(parts))) return;
        await report.StageAsync("Tests", () => InTurnAsync(projects, NoReleaseTests));
    }

    public async Task ReleaseAsync()
    {
        Environment.SetEnvironmentVariable("TEST_DEPTH", "full");
        if (!await report.StageAsync("Build", () => BuildAsync([.. QuickProjects, TestProject.System]), () => InstallAsync("System"))) return;
        await report.StageAsync("Quick tests with whole simulations", () => TwoAtATimeAsync(QuickProjects, NoSystemTests));
        await report.StageAsync("Older upgrades and long scenarios", () => InTurnAsync([TestProject.System], "-trait", "tier=release"));
    }

    public async Task ExploreAsync(string seconds)
    {
        Environment.SetEnvironmentVariable("TEST_DEPTH", "explore");
        List<TestProject> projects = [.. QuickProjects, TestProject.System];
        if (!await report.StageAsync("Build", () => BuildAsync(projects))) return;
        if (!await report.StageAsync("Quick tests with new seeds", () => TwoAtATimeAsync(QuickProjects, NoSystemTests))) return;

        Environment.SetEnvironmentVariable("CsCheck_Time", seconds);
        await report.StageAsync("Simulations and fuzzers with new seeds", () => InTurnAsync(
            projects.Select(project => project with { MayBeEmpty = true }),
            "-explicit", "only", "-method", "*whatever_happens", "-method", "*Survives_fuzzing_for_longer"));
        var building = new Step("build-bench", "dotnet", ["build", Benchmarks, "--configuration", "Release", "-p:Checks=false"]);
        if (await PrepareAsync(building)) await report.StageAsync("Every benchmark, briefly", () => BenchAsync("all"));
    }

    public async Task AllAsync()
    {
        Environment.SetEnvironmentVariable("TEST_DEPTH", "ci");
        var installing = InstallAsync();
        var isPublished = await report.StageAsync("Build with analyzers", () => PrepareAsync(new Step("build", "dotnet", ["build", "Dcron.sln", .. AsShipped])))
            && await report.StageAsync("Publish", () => PublishAsync("src/Dcron.Node", "dcrond"), () => PublishAsync("src/Dcron.Cli", "dcron"));
        await installing;
        if (!isPublished) return;

        Environment.SetEnvironmentVariable("DCRON_PUBLISHED", Path.GetFullPath("artifacts"));
        Environment.SetEnvironmentVariable("DCRON_PACKED", Path.GetFullPath("artifacts/packed"));
        foreach (var project in TestProject.All) Precompiled.CopyInto(project.Folder);

        // The package tests come first: they compile an earlier release, and the compiler is still warm.
        await report.StageAsync("Packages, servers, benchmark, chaos and unit tests", () => TwoAtATimeAsync(QuickProjects, [], PackagesAsync, async () =>
        {
            await TwoAtATimeAsync(TestProject.All.Where(project => project.HasOnlySystemTests && project != TestProject.System), []);
            // Each scenario starts nodes of its own. These two cover HTTP and shell jobs, and "explore" runs the others.
            await BenchAsync("spread", "soak");
            await ChaosAsync();
        }));
        await report.StageAsync("System tests", () => InTurnAsync([TestProject.System], ["-class-", Packages, .. NoReleaseTests]));
    }

    private Task<bool> PublishAsync(string project, string program) =>
        PrepareAsync(new Step($"publish-{program}", "dotnet", ["publish", project, "--no-build", .. AsShipped, "--output", $"artifacts/{program}"]));

    private async Task PackagesAsync()
    {
        await PrepareAsync(Step.Of("pack", "packaging/Dcron.Pack", "--for-tests", "artifacts/packed"));
        await InTurnAsync([TestProject.System with { Title = "Packages" }], ["-class", Packages, "-maxThreads", "2", .. NoReleaseTests]);
    }

    private async Task BenchAsync(params string[] scenarios) => report.Add(await Step.Of("bench", Benchmarks, [.. scenarios, "--short"]).CountAsync());

    private async Task ChaosAsync() => report.Add(OperatingSystem.IsLinux()
        ? await Step.Of("chaos", "tests/Dcron.Chaos", "--minutes", "2", "--jobs", "100", "--seed", ChaosSeed).CountAsync()
        : new Result("chaos", 0, 0, TimeSpan.Zero) { Skips = ["chaos needs Linux"] });

    // Uses the same options as "./build.sh run", so that the two share their build output.
    private Task<bool> BuildAsync(IEnumerable<TestProject> projects)
    {
        var filter = Path.Combine(Step.Logs, "Tests.slnf");
        var files = new JsonArray([.. projects.Select(project => JsonValue.Create(project.ProjectFile))]);
        File.WriteAllText(filter, new JsonObject { ["solution"] = new JsonObject { ["path"] = "../../Dcron.sln", ["projects"] = files } }.ToJsonString());
        return PrepareAsync(new Step("build", "dotnet", ["build", filter, "--configuration", "Release", "-p:Checks=false"]) { Shows = " -> " });
    }

    private Task InstallAsync(params string[] projects) => OperatingSystem.IsWindows()
        ? Task.CompletedTask
        : PrepareAsync(new Step("deps", "bash", ["build.sh", "deps", .. projects]) { Shows = "build.sh deps:" });

    private async Task<bool> PrepareAsync(Step step)
    {
        var result = await step.CountAsync();
        report.Add(result with { Passed = 0 });
        return result.Failed == 0;
    }

    private async Task InTurnAsync(IEnumerable<TestProject> projects, params string[] filter)
    {
        foreach (var project in projects) report.Add(await project.RunAsync(filter));
    }

    /// <param name="first">Tasks that the two lanes run before any project.</param>
    private Task TwoAtATimeAsync(IEnumerable<TestProject> projects, string[] filter, params Func<Task>[] first)
    {
        var waiting = new ConcurrentQueue<TestProject>(projects);
        return Task.WhenAll(LaneAsync(first.ElementAtOrDefault(0)), LaneAsync(first.ElementAtOrDefault(1)));

        async Task LaneAsync(Func<Task>? before)
        {
            if (before is not null) await before();
            await InTurnAsync(Take(), filter);
        }

        IEnumerable<TestProject> Take()
        {
            while (waiting.TryDequeue(out var project)) yield return project;
        }
    }
}
