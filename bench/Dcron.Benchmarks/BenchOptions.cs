namespace Dcron.Benchmarks;

/// <summary>The parsed command line.</summary>
/// <param name="NodeSettings">Node settings in the format of dcrond's <c>--set</c>.</param>
/// <param name="ExitCode">The exit code if parsing printed help or an error. Null if the scenarios should run.</param>
internal sealed record BenchOptions(
    IReadOnlyList<Scenario> Scenarios,
    IReadOnlyList<string> NodeSettings,
    int RepeatCount,
    int? ExitCode,
    DcronBuild? Baseline = null
)
{
    public const int UsageExitCode = 64;

    private static string HelpText =>
        $"""
            usage: ./build.sh bench [NAME...] [OPTION...]

            Measures real nodes on loopback. The CPU and memory of a node include its shims. Without a name: spread, burst and shell.
            The name all stands for these:

            {FormatScenarioList(onlyByName: false)}

            Only by name, since they take long or need PostgreSQL, Node.js, Chromium or etcd (./build.sh deps)

            {FormatScenarioList(onlyByName: true)}

              --short         small numbers, to see that the program works; the figures mean nothing
              --runs N        run everything N times on new nodes, and report the medians
              --baseline DIR  alternate with the build in DIR/dcrond, and report the ratio of each figure
              --jobs N,...    this many jobs, one number after the other
              --nodes N,...   this many executors, one number after the other
              --store S,...   sqlite (the default), postgresql, etcd; the server is started for the run
              --seconds S     measure for this long
              --settle S      wait for this long before; below the 15 s that are armed ahead a rate flatters
              --events N      this many events
              --set P=V       a setting of the node, as dcrond takes it: to see what it changes. For example dcron.executor.orphans=adopt

            Exit code: 0 all was measured, whatever the figures; 1 something could not be measured; 64 a wrong call.
            """;

    public static BenchOptions Parse(string[] args)
    {
        if (args.Any(word => word is "--help" or "-h"))
        {
            Console.WriteLine(HelpText);
            return new BenchOptions([], [], 0, 0);
        }

        try
        {
            return ParseArguments(new Queue<string>(args));
        }
        catch (BenchException error)
        {
            Console.Error.WriteLine($"bench: {error.Message}. Try ./build.sh bench --help.");
            return new BenchOptions([], [], 0, UsageExitCode);
        }
    }

    private static BenchOptions ParseArguments(Queue<string> words)
    {
        var named = new List<Catalogue.Entry>();
        var settings = new List<string>();
        var sizes = new List<string>();
        var size = new ScaleOptions();
        var runs = 1;
        DcronBuild? baseline = null;
        while (words.TryDequeue(out var word))
        {
            switch (word)
            {
                case "--short":
                    size = size with { IsShortRun = true };
                    break;
                case "all":
                    named.AddRange(Catalogue.All.Where(e => !e.IsExcludedFromAll));
                    break;
                case "--runs":
                    runs = ParseNumber(word, NextValue(), 1, 99);
                    break;
                case "--baseline":
                    baseline = new DcronBuild(NextValue());
                    if (!File.Exists(baseline.FindProgram("dcrond.dll")))
                        throw new BenchException("--baseline needs a directory that contains dcrond/dcrond.dll");
                    break;
                case "--set":
                    settings.Add(NextValue());
                    if (settings[^1].IndexOf('=') < 1)
                        throw new BenchException("--set needs a setting such as dcron.scheduler.arm-ahead=20s");
                    break;
                case ['-', ..]:
                    size = ApplySizeOption(size, word, NextValue());
                    sizes.Add(word);
                    break;
                default:
                    named.Add(
                        Catalogue.All.FirstOrDefault(e => e.Name == word)
                            ?? throw new BenchException(
                                $"'{word}' is not one of {string.Join(", ", Catalogue.All.Select(e => e.Name))}"
                            )
                    );
                    break;
            }
        }

        // A short run shares the machine with the tests, so a node may get no CPU for seconds. Make the failure
        // detector tolerate such pauses.
        if (size.IsShortRun)
            settings.Insert(0, "akka.cluster.failure-detector.acceptable-heartbeat-pause=20s");
        if (named.Count == 0)
            named.AddRange(Catalogue.DefaultScenarios);
        foreach (var entry in named)
            if (sizes.Except(entry.SupportedOptions.Split(' ')).FirstOrDefault() is { } unsupported)
                throw new BenchException($"{entry.Name} takes no {unsupported}");
        return new BenchOptions(
            [.. named.Distinct().SelectMany(entry => entry.CreateScenarios(size))],
            settings,
            runs,
            null,
            baseline
        );

        string NextValue() => words.TryDequeue(out var value) ? value : "";
    }

    private static ScaleOptions ApplySizeOption(ScaleOptions size, string option, string value) =>
        option switch
        {
            "--jobs" => size with
            {
                JobCounts =
                [
                    .. value.Split(',').Select(one => ParseNumber(option, one, 1, 1_000_000)).Distinct().Order(),
                ],
            },
            "--nodes" => size with
            {
                NodeCounts =
                [
                    .. value.Split(',').Select(one => ParseNumber(option, one, 1, 20_000)).Distinct().Order(),
                ],
            },
            "--store" => size with { Stores = [.. value.Split(',').Select(ParseStore)] },
            "--seconds" => size with { MeasurementSeconds = ParseNumber(option, value, 1, 1_000_000) },
            "--settle" => size with { WarmUpSeconds = ParseNumber(option, value, 0, 1_000_000) },
            "--events" => size with { EventCount = ParseNumber(option, value, 1000, 1_000_000_000) },
            _ => throw new BenchException($"there is no option {option}"),
        };

    private static Store ParseStore(string name) =>
        name.All(char.IsLetter) && Enum.TryParse<Store>(name, ignoreCase: true, out var store)
            ? store
            : throw new BenchException("--store needs sqlite, postgresql or etcd");

    private static int ParseNumber(string option, string text, int min, int max) =>
        int.TryParse(text, out var number) && number >= min && number <= max
            ? number
            : throw new BenchException($"{option} needs a whole number from {min} to {max}");

    private static string FormatScenarioList(bool onlyByName) =>
        string.Join(
            '\n',
            Catalogue.All.Where(e => e.IsExcludedFromAll == onlyByName).Select(e => $"  {e.Name, -14}{e.Description}")
        );
}
