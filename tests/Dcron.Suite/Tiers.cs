using System.Collections.Concurrent;
using System.Text.Json.Nodes;

namespace Dcron.Suite;

/// <summary>Defines the build and test stages of each form of <c>./build.sh test</c>.</summary>
internal sealed class Tiers(Report report)
{
    // The seed is fixed, so that a CI failure is caused by the change under test. "./build.sh chaos" picks a new seed.
    private const string ChaosSeed = "226699";

    private const string Benchmarks = "bench/Dcron.Benchmarks";

    private const string PackageTestClasses = "Dcron.SystemTests.Packages.*";

    private static readonly string[] NoSystemTests = ["-trait-", "tier=system"],
        NoReleaseTests = ["-trait-", "tier=release"];

    // Every step of CI has the same options, so each project is compiled once.
    private static readonly string[] ReleaseBuildOptions =
    [
        "--configuration",
        "Release",
        "-p:Checks=ci",
        "-p:UseCurrentRuntimeIdentifier=true",
        "-p:AppendRuntimeIdentifierToOutputPath=false",
        "-p:SelfContained=false",
        "-p:PublishReadyToRun=true",
    ];

    private static IEnumerable<TestProject> QuickProjects =>
        TestProject.All.Where(project => !project.HasOnlySystemTests);

    public async Task RunQuickAsync()
    {
        if (!await report.RunStageAsync("Build", () => BuildAsync(QuickProjects)))
            return;
        await report.RunStageAsync("Quick tests", () => RunInTwoLanesAsync(QuickProjects, NoSystemTests));
        Console.WriteLine(
            "Left out: system tests, and nine tenths of each simulation. For more, run: ./build.sh test all"
        );
    }

    public async Task RunNamedAsync(string[] parts)
    {
        var projects = TestProject
            .All.Where(project => parts.Any(part => project.Name.Contains(part, StringComparison.Ordinal)))
            .ToList();
        if (projects.Count == 0)
        {
            report.Add(
                Result.Failure(
                    $"No test project has '{string.Join("' or '", parts)}' in its name. The projects: {string.Join(", ", TestProject.All)}"
                )
            );
            return;
        }

        Environment.SetEnvironmentVariable("TEST_DEPTH", "full");
        if (!await report.RunStageAsync("Build", () => BuildAsync(projects), () => InstallDependenciesAsync(parts)))
            return;
        await report.RunStageAsync("Tests", () => RunSequentiallyAsync(projects, NoReleaseTests));
    }

    public async Task RunReleaseAsync()
    {
        Environment.SetEnvironmentVariable("TEST_REQUIRES_RELEASES", "1");
        Environment.SetEnvironmentVariable("TEST_DEPTH", "full");
        if (
            !await report.RunStageAsync(
                "Build",
                () => BuildAsync([.. QuickProjects, TestProject.System]),
                () => InstallDependenciesAsync("System")
            )
        )
            return;
        await report.RunStageAsync("Quick tests with whole simulations", () =>
            RunInTwoLanesAsync(QuickProjects, NoSystemTests)
        );
        // Most of these specs keep a whole cluster busy, and four at once starve each other on two cores. The runner
        // adds a second spec while CPUs are idle.
        await report.RunStageAsync("Older upgrades and long scenarios", () =>
            RunSequentiallyAsync([TestProject.System], "-trait", "tier=release", "-maxThreads", "1")
        );
    }

    public async Task RunExploreAsync(string seconds)
    {
        Environment.SetEnvironmentVariable("TEST_DEPTH", "explore");
        List<TestProject> projects = [.. QuickProjects, TestProject.System];
        if (
            !await report.RunStageAsync(
                "Build",
                () => BuildAsync(projects),
                () => InstallDependenciesAsync("System", "bench")
            )
        )
            return;
        if (
            !await report.RunStageAsync("Quick tests with new seeds", () =>
                RunInTwoLanesAsync(QuickProjects, NoSystemTests)
            )
        )
            return;

        Environment.SetEnvironmentVariable("CsCheck_Time", seconds);
        await report.RunStageAsync("Simulations and fuzzers with new seeds", () =>
            RunSequentiallyAsync(
                projects.Select(project => project with { MayBeEmpty = true }),
                "-explicit",
                "only",
                "-method",
                "*with_new_seeds",
                "-method",
                "*Survives_fuzzing_for_longer"
            )
        );
        var building = new Step(
            "build-bench",
            "dotnet",
            ["build", Benchmarks, "--configuration", "Release", "-p:Checks=false"]
        );
        if (await RunSetupStepAsync(building))
            await report.RunStageAsync("Every benchmark, briefly", () => RunBenchmarksAsync("all"));
    }

    public async Task RunAllAsync()
    {
        Environment.SetEnvironmentVariable("TEST_DEPTH", "ci");
        var installing = InstallDependenciesAsync();
        var isPublished =
            await report.RunStageAsync(
                "Build with analyzers",
                () => RunSetupStepAsync(new Step("build", "dotnet", ["build", "Dcron.sln", .. ReleaseBuildOptions])),
                CheckFormatAsync
            )
            && await report.RunStageAsync(
                "Publish",
                () => PublishAsync("src/Dcron.Node", "dcrond"),
                () => PublishAsync("src/Dcron.Cli", "dcron")
            );
        await installing;
        await RunSetupStepAsync(new Step("lint-web", "bash", ["tests/lint-web.sh"]));
        if (!isPublished)
            return;

        Environment.SetEnvironmentVariable("DCRON_PUBLISHED", Path.GetFullPath("artifacts"));
        Environment.SetEnvironmentVariable("DCRON_PACKED", Path.GetFullPath("artifacts/packed"));
        foreach (var project in TestProject.All)
            Precompiled.CopyInto(project.Folder);

        // Package tests run first: they build an earlier release while the compiler server is warm.
        await report.RunStageAsync("Packages, servers, benchmark, chaos and unit tests", () =>
            RunInTwoLanesAsync(QuickProjects, [], RunPackageTestsAsync, async () =>
            {
                await RunInTwoLanesAsync(
                    TestProject.All.Where(project => project.HasOnlySystemTests && project != TestProject.System),
                    []
                );
                // Each scenario starts nodes of its own. These two cover HTTP and shell jobs, and "explore" runs the
                // others.
                await RunBenchmarksAsync("spread", "soak");
                await RunChaosAsync("chaos", "--minutes", "2", "--jobs", "100");
                await RunChaosAsync("chaos-rollback", "rollback", "--failovers", "3");
            })
        );
        await report.RunStageAsync("System tests", () =>
            RunSequentiallyAsync([TestProject.System], ["-class-", PackageTestClasses, .. NoReleaseTests])
        );
    }

    private async Task CheckFormatAsync()
    {
        if (await RunSetupStepAsync(new Step("tools", "dotnet", ["tool", "restore"])))
            await RunSetupStepAsync(new Step("format", "dotnet", ["csharpier", "check", "."]));
    }

    private Task<bool> PublishAsync(string project, string program) =>
        RunSetupStepAsync(
            new Step(
                $"publish-{program}",
                "dotnet",
                ["publish", project, "--no-build", .. ReleaseBuildOptions, "--output", $"artifacts/{program}"]
            )
        );

    private async Task RunPackageTestsAsync()
    {
        await RunSetupStepAsync(Step.ForProject("pack", "packaging/Dcron.Pack", "--for-tests", "artifacts/packed"));
        await RunSequentiallyAsync(
            [TestProject.System with { Title = "Packages" }],
            ["-class", PackageTestClasses, "-maxThreads", "2", .. NoReleaseTests]
        );
    }

    private async Task RunBenchmarksAsync(params string[] scenarios) =>
        report.Add(await Step.ForProject("bench", Benchmarks, [.. scenarios, "--short"]).RunAsync());

    private async Task RunChaosAsync(string name, params string[] arguments) =>
        report.Add(
            OperatingSystem.IsLinux()
                ? await Step.ForProject(name, "tests/Dcron.Chaos", [.. arguments, "--seed", ChaosSeed]).RunAsync()
                : new Result(name, 0, 0, TimeSpan.Zero) { Skips = [$"{name} needs Linux"] }
        );

    // Uses the same options as "./build.sh run", so that the two share their build output.
    private Task<bool> BuildAsync(IEnumerable<TestProject> projects)
    {
        var filter = Path.Combine(Step.Logs, "Tests.slnf");
        var files = new JsonArray([.. projects.Select(project => JsonValue.Create(project.ProjectFile))]);
        File.WriteAllText(
            filter,
            new JsonObject
            {
                ["solution"] = new JsonObject { ["path"] = "../../Dcron.sln", ["projects"] = files },
            }.ToJsonString()
        );
        return RunSetupStepAsync(
            new Step("build", "dotnet", ["build", filter, "--configuration", "Release", "-p:Checks=false"])
            {
                ProgressMarker = " -> ",
            }
        );
    }

    private Task InstallDependenciesAsync(params string[] projects) =>
        OperatingSystem.IsWindows()
            ? Task.CompletedTask
            : RunSetupStepAsync(
                new Step("deps", "bash", ["build.sh", "deps", .. projects]) { ProgressMarker = "build.sh deps:" }
            );

    private async Task<bool> RunSetupStepAsync(Step step)
    {
        var result = await step.RunAsync();
        report.Add(result with { Passed = 0 });
        return result.Failed == 0;
    }

    private async Task RunSequentiallyAsync(IEnumerable<TestProject> projects, params string[] filter)
    {
        foreach (var project in projects)
            report.Add(await project.RunAsync(filter));
    }

    /// <summary>Runs the projects on two parallel workers that share one queue.</summary>
    /// <param name="first">Up to two tasks, one per worker, that run before that worker's first project.</param>
    private Task RunInTwoLanesAsync(IEnumerable<TestProject> projects, string[] filter, params Func<Task>[] first)
    {
        var waiting = new ConcurrentQueue<TestProject>(projects);
        return Task.WhenAll(LaneAsync(first.ElementAtOrDefault(0)), LaneAsync(first.ElementAtOrDefault(1)));

        async Task LaneAsync(Func<Task>? before)
        {
            if (before is not null)
                await before();
            await RunSequentiallyAsync(DequeueProjects(), filter);
        }

        IEnumerable<TestProject> DequeueProjects()
        {
            while (waiting.TryDequeue(out var project))
                yield return project;
        }
    }
}
