using Dcron.Suite;

// Builds and runs the tests for build.sh and build.ps1, from the repository root. The last line of output has the
// totals.
if (Directory.Exists(Step.Logs))
    Directory.Delete(Step.Logs, recursive: true);
Directory.CreateDirectory(Step.Logs);
Console.WriteLine($"Logs and complete results: {Step.Logs}");

var report = new Report();
var tiers = new Tiers(report);
await (
    args switch
    {
        [] => tiers.RunQuickAsync(),
        ["all"] => tiers.RunAllAsync(),
        ["release"] => tiers.RunReleaseAsync(),
        ["explore"] => tiers.RunExploreAsync("300"),
        ["explore", var seconds] => tiers.RunExploreAsync(seconds),
        _ => tiers.RunNamedAsync(args),
    }
);
return report.Finish();
