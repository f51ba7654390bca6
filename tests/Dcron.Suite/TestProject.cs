using System.Globalization;
using System.Xml.Linq;

namespace Dcron.Suite;

internal sealed record TestProject(string Name)
{
    public static TestProject System { get; } = new("Dcron.System.Tests");

    /// <summary>All test projects, largest first, so that two workers that run them in parallel finish at about the
    /// same time.</summary>
    public static IReadOnlyList<TestProject> All { get; } =
    [
        .. from folder in new DirectoryInfo("tests").GetDirectories("*.Tests")
        where File.Exists(Path.Combine(folder.FullName, folder.Name + ".csproj"))
        orderby folder.GetFiles("*Spec.cs", SearchOption.AllDirectories).Sum(file => file.Length) descending
        select new TestProject(folder.Name),
    ];

    /// <summary>The name used for the project's result and log files.</summary>
    public string Title { get; init; } = Name;

    /// <summary>If false, the run fails when the filter matches no test.</summary>
    public bool MayBeEmpty { get; init; }

    public string ProjectFile => $"tests/{Name}/{Name}.csproj";

    public string Folder => Step.GetOutputDirectory($"tests/{Name}");

    public bool HasOnlySystemTests =>
        XDocument
            .Load(ProjectFile)
            .Descendants("AssemblyAttribute")
            .Any(attribute => (string?)attribute.Attribute("Include") == "Dcron.Testing.SystemTestAttribute");

    /// <param name="filter">Filter options for the xunit runner.</param>
    public async Task<Result> RunAsync(string[] filter)
    {
        var trx = Path.Combine(Step.Logs, Title + ".trx");
        File.Delete(trx);
        var run = await Step.ForProject(
                Title,
                $"tests/{Name}",
                ["-noLogo", "-noColor", "-reporter", "quiet", "-trx", trx, .. filter]
            )
            .RunAsync();

        var parts = (File.Exists(trx) ? XDocument.Load(trx).Descendants() : []).ToLookup(element =>
            element.Name.LocalName
        );
        var tests = parts["UnitTestResult"];
        var passed = WithOutcome("Passed").Count();
        var failed = WithOutcome("Failed").Count();
        // A crash or an empty run is a failure that the test counts do not show.
        if (failed == 0 && (run.Failed > 0 || (passed == 0 && !MayBeEmpty)))
            failed = 1;
        var unexplained = run.Failures is [var crash] ? crash : $"{Title} has no test";
        return new Result(Title, passed, failed, run.Duration)
        {
            Failures = failed == 0 ? [] : [.. WithOutcome("Failed").Select(FormatFailure).DefaultIfEmpty(unexplained)],
            Skips = [.. WithOutcome("NotExecuted").Concat(WithOutcome("NotRunnable")).Select(GetSkipReason)],
            Specs = [.. tests.GroupBy(GetSpecName).Select(spec => (spec.Key, spec.Sum(GetDurationSeconds)))],
        };

        IEnumerable<XElement> WithOutcome(string outcome) =>
            tests.Where(test => (string?)test.Attribute("outcome") == outcome);
    }

    public override string ToString() => Name;

    private static string GetSpecName(XElement test) =>
        Path.GetFileNameWithoutExtension(test.Attribute("testName")!.Value.Split('(')[0]);

    // xunit gives no skip reason for a test that is marked Explicit.
    private static string GetSkipReason(XElement test) =>
        test.Descendants().FirstOrDefault(part => part.Name.LocalName is "Message" or "StdOut")?.Value.Trim()
            is { Length: > 0 } reason
            ? $"{GetSpecName(test).Split('.')[^1]}: {reason}"
            : "runs only on request (explore, measurements, freezing stored data)";

    private static string FormatFailure(XElement test)
    {
        var places = Lines("StackTrace")
            .Where(line => line.Contains(":line ", StringComparison.Ordinal))
            .Take(3)
            .Select(Path.GetFileName);
        return string.Join(
            '\n',
            [
                test.Attribute("testName")!.Value,
                string.Join(" < ", places),
                .. Lines("Message").Take(Result.MaxFailureLines - 2),
            ]
        );

        IEnumerable<string> Lines(string of) =>
            test.Descendants().Where(part => part.Name.LocalName == of).SelectMany(part => part.Value.Split('\n'));
    }

    private static double GetDurationSeconds(XElement test) =>
        TimeSpan.Parse(test.Attribute("duration")!.Value, CultureInfo.InvariantCulture).TotalSeconds;
}
