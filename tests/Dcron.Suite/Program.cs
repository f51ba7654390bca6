using Dcron.Suite;

// Builds and runs the tests for build.sh and build.ps1, from the repository root. The last line of output has the totals.
if (Directory.Exists(Step.Logs)) Directory.Delete(Step.Logs, recursive: true);
Directory.CreateDirectory(Step.Logs);
Console.WriteLine($"Logs and complete results: {Step.Logs}");

var report = new Report();
var tiers = new Tiers(report);
await (args switch
{
    [] => tiers.QuickAsync(),
    ["all"] => tiers.AllAsync(),
    ["release"] => tiers.ReleaseAsync(),
    ["explore"] => tiers.ExploreAsync("300"),
    ["explore", var seconds] => tiers.ExploreAsync(seconds),
    _ => tiers.NamedAsync(args),
});
return report.Finish();
