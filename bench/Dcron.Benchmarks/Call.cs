namespace Dcron.Benchmarks;

/// <summary>The parsed command line.</summary>
/// <param name="NodeSettings">Node settings in the format of dcrond's <c>--set</c>.</param>
/// <param name="Ended">The exit code if parsing printed help or an error. Null if the scenarios should run.</param>
internal sealed record Call(IReadOnlyList<Scenario> Scenarios, IReadOnlyList<string> NodeSettings, int Runs, int? Ended)
{
    public const int Usage = 64;

    private static string Help => $"""
        usage: ./build.sh bench [NAME...] [OPTION...]

        Measures real nodes on loopback. The CPU and memory of a node include its shims. Without a name: spread, burst and shell.
        The name all stands for these:

        {Listed(onlyByName: false)}

        Only by name, since they take long or need PostgreSQL, Node.js, Chromium or etcd (./build.sh deps)

        {Listed(onlyByName: true)}

          --short         small numbers, to see that the program works; the figures mean nothing
          --runs N        everything N times, each on new nodes; the medians are told
          --jobs N,...    this many jobs, one number after the other
          --nodes N,...   this many executors, one number after the other
          --store S,...   sqlite (the default), postgresql, etcd; the server is started for the run
          --seconds S     measure for this long
          --settle S      wait for this long before; below the 15 s that are armed ahead a rate flatters
          --events N      this many events
          --set P=V       a setting of the node, as dcrond takes it: to see what it changes. For example dcron.executor.orphans=adopt

        Exit code: 0 all was measured, whatever the figures; 1 something could not be measured; 64 a wrong call.
        """;

    public static Call Parse(string[] args)
    {
        if (args.Any(word => word is "--help" or "-h"))
        {
            Console.WriteLine(Help);
            return new Call([], [], 0, 0);
        }

        try
        {
            return Read(new Queue<string>(args));
        }
        catch (BenchException wrong)
        {
            Console.Error.WriteLine($"bench: {wrong.Message}. Try ./build.sh bench --help.");
            return new Call([], [], 0, Usage);
        }
    }

    private static Call Read(Queue<string> words)
    {
        var (named, settings, sizes) = (new List<Catalogue.Entry>(), new List<string>(), new List<string>());
        var (size, runs) = (new Size(), 1);
        while (words.TryDequeue(out var word))
        {
            switch (word)
            {
                case "--short":
                    size = size with { Short = true };
                    break;
                case "all":
                    named.AddRange(Catalogue.All.Where(e => !e.OnlyByName));
                    break;
                case "--runs":
                    runs = Number(word, Value(), 1, 99);
                    break;
                case "--set":
                    settings.Add(Value());
                    if (settings[^1].IndexOf('=') < 1) throw new BenchException("--set needs a setting such as dcron.scheduler.arm-ahead=20s");
                    break;
                case ['-', ..]:
                    size = With(size, word, Value());
                    sizes.Add(word);
                    break;
                default:
                    named.Add(Catalogue.All.FirstOrDefault(e => e.Name == word)
                        ?? throw new BenchException($"'{word}' is not one of {string.Join(", ", Catalogue.All.Select(e => e.Name))}"));
                    break;
            }
        }

        // A short run shares the machine with the tests, so a node may get no CPU for seconds.
        if (size.Short) settings.Insert(0, "akka.cluster.failure-detector.acceptable-heartbeat-pause=20s");
        if (named.Count == 0) named.AddRange(Catalogue.Default);
        foreach (var entry in named)
            if (sizes.Except(entry.Options.Split(' ')).FirstOrDefault() is { } unheeded) throw new BenchException($"{entry.Name} takes no {unheeded}");
        return new Call([.. named.Distinct().SelectMany(entry => entry.Make(size))], settings, runs, null);

        string Value() => words.TryDequeue(out var value) ? value : "";
    }

    private static Size With(Size size, string option, string value) => option switch
    {
        "--jobs" => size with { JobCounts = [.. value.Split(',').Select(one => Number(option, one, 1, 1_000_000)).Distinct().Order()] },
        "--nodes" => size with { NodeCounts = [.. value.Split(',').Select(one => Number(option, one, 1, 20_000)).Distinct().Order()] },
        "--store" => size with { Stores = [.. value.Split(',').Select(StoreNamed)] },
        "--seconds" => size with { Seconds = Number(option, value, 1, 1_000_000) },
        "--settle" => size with { Settle = Number(option, value, 0, 1_000_000) },
        "--events" => size with { Events = Number(option, value, 1000, 1_000_000_000) },
        _ => throw new BenchException($"there is no option {option}"),
    };

    private static Store StoreNamed(string name) => name.All(char.IsLetter) && Enum.TryParse<Store>(name, ignoreCase: true, out var store)
        ? store
        : throw new BenchException("--store needs sqlite, postgresql or etcd");

    private static int Number(string option, string text, int least, int most) => int.TryParse(text, out var number) && number >= least && number <= most
        ? number
        : throw new BenchException($"{option} needs a whole number from {least} to {most}");

    private static string Listed(bool onlyByName) =>
        string.Join('\n', Catalogue.All.Where(e => e.OnlyByName == onlyByName).Select(e => $"  {e.Name,-14}{e.What}"));
}
