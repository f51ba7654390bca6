using Dcron.Suite;

// Run by build.sh and build.ps1 when all is built. Its last line is the sum. Arguments: parts of the names of projects (all), and --chaos for
// two minutes of chaos after them, which count as one more test.
const int AtOnce = 2;

var withChaos = args.Contains("--chaos");
string[] wanted = [.. args.Where(a => a != "--chaos")];
if (Directory.Exists(TestProject.Results)) Directory.Delete(TestProject.Results, recursive: true);
Directory.CreateDirectory(TestProject.Results);

// Tests and their nodes live for seconds: what the runtime spends on making code faster for later never pays.
Environment.SetEnvironmentVariable("DOTNET_TieredPGO", "0");
Environment.SetEnvironmentVariable("DOTNET_TC_CallCountThreshold", "0x1000");
Environment.SetEnvironmentVariable("DOTNET_ThreadPool_UnfairSemaphoreSpinLimit", "0");

var results = new List<Result>();
var projects = Directory.GetDirectories("tests", "*.Tests").Select(folder => new TestProject(Path.GetFileName(folder)))
    .Where(project => wanted.Length == 0 || wanted.Any(project.Name.Contains))
    // The largest takes longest. Much of its time it waits for nodes and browsers; the others have the processors meanwhile.
    .OrderByDescending(project => project.Size);
await Parallel.ForEachAsync(projects, new ParallelOptions { MaxDegreeOfParallelism = AtOnce }, async (project, _) => Tell(await project.RunAsync()));

foreach (var (name, seconds) in results.SelectMany(result => result.Slowest).OrderByDescending(test => test.Seconds).Take(10)) Console.WriteLine($"{seconds,6:0.0} s {name}");
if (withChaos) Tell(await Chaos.RunAsync());

// That nothing ran is a failure too.
var (passed, failed) = (results.Sum(result => result.Passed), results.Sum(result => result.Failed));
if (passed + failed == 0) failed = 1;
Console.WriteLine($"{passed} passed, {failed} failed");
return failed == 0 ? 0 : 1;

void Tell(Result result)
{
    lock (results)
    {
        results.Add(result);
        Console.WriteLine($"{result.Name}: {result.Passed} passed, {result.Failed} failed, {result.Took.TotalSeconds:0} s");
    }
}
