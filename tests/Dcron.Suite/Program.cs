using Dcron.Suite;

// Run by build.sh and build.ps1. Its last line is the sum. Without arguments it runs all but the system tests; with parts of project names, every test
// of those projects. With --ci and the options for building the tests it runs everything, plus chaos and a short benchmark as one test each.
var isCi = args is ["--ci", ..];
if (Directory.Exists(TestProject.Results)) Directory.Delete(TestProject.Results, recursive: true);
Directory.CreateDirectory(TestProject.Results);

// Tests and their nodes live for seconds: what the runtime spends on making code faster for later pays only for the hottest.
Environment.SetEnvironmentVariable("DOTNET_TC_CallCountThreshold", "0x1000");

Console.WriteLine($"Logs and whole results: {TestProject.Results}");
var results = new List<Result>();
var projects = Directory.GetDirectories("tests", "*.Tests").Select(folder => new TestProject(Path.GetFileName(folder), WithSystemTests: args.Length > 0))
    .Where(project => isCi || args.Length == 0 || args.Any(project.Name.Contains)).OrderBy(project => project.Name, StringComparer.Ordinal).ToList();

// Chaos judges nothing by the speed of the machine, and the compiler has no deadline: so these two share the processors.
var chaos = isCi ? TellAsync(Chaos.RunAsync()) : Task.CompletedTask;
if (!isCi || await BuildAsync()) await TestAsync();
await chaos;

foreach (var (name, seconds) in results.SelectMany(result => result.Slowest).OrderByDescending(test => test.Seconds).Take(10))
    Console.WriteLine($"{seconds,6:0.0} s {name}");

var skips = results.SelectMany(result => result.Skips).ToList();
foreach (var (reason, count) in skips.CountBy(reason => reason)) Console.WriteLine($"{count,4} skipped: {reason}");
if (args.Length == 0) Console.WriteLine("System tests (nodes, servers, browser, packages) were left out. Run them with: ./build.sh test all");

// Last, for whoever sees only the end of the output.
var failures = results.SelectMany(result => result.Failures).ToList();
foreach (var line in failures.SelectMany(failure => $"\n{failure}".Split('\n'))) Console.WriteLine(line[..Math.Min(line.Length, 240)]);
foreach (var failure in failures) Console.WriteLine($"FAILED {failure.Split('\n', ';')[0]}");

// That nothing ran is a failure too.
var (passed, failed) = (results.Sum(result => result.Passed), results.Sum(result => result.Failed));
if (passed + failed == 0) failed = 1;
Console.WriteLine($"{passed} passed, {failed} failed, {skips.Count} skipped");
return failed == 0 ? 0 : 1;

async Task<bool> BuildAsync()
{
    var built = await Dotnet.CountAsync("building the tests", ["build", "Dcron.sln", .. args[1..]]);
    Tell(built with { Passed = 0 });
    if (built.Failed > 0) return false;
    foreach (var project in projects) Precompiled.CopyInto(project.Folder);
    return true;
}

// The node tests run alone, since their clusters and browsers have deadlines. The others wait much of the time, and CI must end within 30 minutes.
async Task TestAsync()
{
    await RunAsync(Stage.BesideChaos);
    await chaos;
    await RunAsync(Stage.Alone);
    await Task.WhenAll(RunAsync(Stage.Packages), RunRestAsync());

    async Task RunRestAsync()
    {
        await RunAsync(Stage.BesidePackages);
        if (isCi) await TellAsync(Dotnet.CountAsync("bench --short", Dotnet.ProgramOf("Dcron.Benchmarks", "bench"), "all", "soak", "--short"));
    }

    async Task RunAsync(Stage stage)
    {
        foreach (var project in projects.Where(project => project.Stage == stage)) await TellAsync(project.RunAsync());
    }
}

async Task TellAsync(Task<Result> running) => Tell(await running);

void Tell(Result result)
{
    lock (results)
    {
        results.Add(result);
        if (result is { Passed: 0, Failed: 0, Skips: [] } && args.Length == 0) return;
        Console.WriteLine($"{result.Name}: {result.Passed} passed, {result.Failed} failed, {result.Skips.Count} skipped, {result.Took.TotalSeconds:0} s");
    }
}
