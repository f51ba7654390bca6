using System.Globalization;
using System.Xml.Linq;

namespace Dcron.Suite;

/// <summary>One test project that has been built.</summary>
/// <param name="WithSystemTests">False leaves out the tests marked <c>[SystemTest]</c>.</param>
internal sealed record TestProject(string Name, bool WithSystemTests)
{
    public const string Results = "artifacts/test-results";

    private string Program => Dotnet.ProgramOf(Name);

    public string Folder => Path.GetDirectoryName(Program)!;

    public Stage Stage => Name switch
    {
        "Dcron.Actors.Tests" or "Dcron.Chaos.Tests" or "Dcron.Core.Tests" or "Dcron.Runners.Tests" => Stage.BesideChaos,
        "Dcron.Node.Tests" => Stage.Alone,
        "Dcron.Packages.Tests" => Stage.Packages,
        _ => Stage.BesidePackages,
    };

    public async Task<Result> RunAsync()
    {
        var trx = Path.Combine(Results, Name + ".trx");
        var since = TimeProvider.System.GetTimestamp();
        string[] filter = WithSystemTests ? [] : ["-trait-", "tier=system"];
        var ending = await Dotnet.RunAsync(Name, [Program, "-noLogo", "-noColor", "-reporter", "quiet", "-longRunning", "300", "-trx", trx, .. filter]);

        var tests = File.Exists(trx) ? XDocument.Load(trx).Descendants().ToLookup(element => element.Name.LocalName) : null;
        var (passed, failed) = (Count("passed"), Count("failed"));
        // A run that crashed, or that found no test, is a failure that no counter shows. Some projects have only system tests.
        if (failed == 0 && (ending is not null || (passed == 0 && WithSystemTests))) failed = 1;
        var failures = WithOutcome("Failed").Select(FailureOf);
        return new Result(Name, passed, failed, TimeProvider.System.GetElapsedTime(since))
        {
            Failures = failed == 0 ? [] : [.. failures.DefaultIfEmpty(ending ?? $"{Name} has no test")],
            Skips = [.. WithOutcome("NotExecuted").Concat(WithOutcome("NotRunnable")).Select(SkipReasonOf)],
            Slowest = [.. (tests?["UnitTestResult"] ?? []).Select(test => (test.Attribute("testName")!.Value, Seconds(test))).OrderByDescending(test => test.Item2).Take(10)],
        };

        int Count(string counter) => (int?)tests?["Counters"].First().Attribute(counter) ?? 0;

        IEnumerable<XElement> WithOutcome(string outcome) => (tests?["UnitTestResult"] ?? []).Where(test => (string?)test.Attribute("outcome") == outcome);
    }

    // xunit gives no reason for an explicit test.
    private static string SkipReasonOf(XElement test) =>
        test.Descendants().FirstOrDefault(part => part.Name.LocalName is "Message" or "StdOut")?.Value.Trim() is { Length: > 0 } reason
            ? reason
            : "runs only on request (explore, measurements, freezing stored data)";

    private static string FailureOf(XElement test)
    {
        var places = Lines("StackTrace").Where(line => line.Contains(":line ", StringComparison.Ordinal)).Take(3).Select(Path.GetFileName);
        return string.Join('\n', [test.Attribute("testName")!.Value, string.Join(" < ", places), .. Lines("Message").Take(Result.LinesOfAFailure - 2)]);

        IEnumerable<string> Lines(string of) => test.Descendants().Where(part => part.Name.LocalName == of).SelectMany(part => part.Value.Split('\n'));
    }

    private static double Seconds(XElement test) => TimeSpan.Parse(test.Attribute("duration")!.Value, CultureInfo.InvariantCulture).TotalSeconds;
}
