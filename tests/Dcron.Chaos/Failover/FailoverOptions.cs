namespace Dcron.Chaos.Failover;

internal sealed record FailoverOptions
{
    public const string Usage = """
        usage: ./build.sh takeover [options]

          --rounds N       how often each fault strikes (3)
          --fault A,B      only these: kill, kill-other, kill-two, kill-all, term, cut, stop (for 1, 5 and 25 s)
          --store STORE    etcd (three members) or postgresql (etcd)
          --apart N        three nodes schedule and N others execute (without: three nodes of all roles)
          --jobs N         how many jobs are due each second (20); some with longer periods are beside them
          --loopback       plain processes on 127.0.0.0/8, without cuts
          --orphans MODE   adopt, or kill for a dcrond that cannot adopt commands (adopt)
          --dcrond PATH    the program under test (artifacts/dcrond/dcrond)

        Exit codes: 0 measured, 1 a due time was lost or ran twice, 2 it could not run, 64 wrong arguments.
        What was measured is never a reason for 1. Logs and the rounds are in artifacts/takeover.
        """;

    public int Rounds { get; init; } = 3;

    public IReadOnlyList<FailoverFault> SelectedFaults { get; init; } = FailoverFault.All;

    public string Store { get; init; } = "etcd";

    /// <summary>The number of executor-only nodes. If 0, the three scheduler nodes also execute.</summary>
    public int DedicatedExecutors { get; init; }

    public int Jobs { get; init; } = 20;

    public bool Loopback { get; init; }

    /// <summary>The value of dcron.executor.orphans on all nodes.</summary>
    public string Orphans { get; init; } = "adopt";

    public string Dcrond { get; init; } = "artifacts/dcrond/dcrond";

    /// <exception cref="FormatException">An option is unknown or has an invalid value. The message names the
    /// option.</exception>
    public static FailoverOptions Parse(IReadOnlyList<string> arguments)
    {
        var options = new FailoverOptions();
        for (var i = 0; i < arguments.Count; i++)
        {
            var name = arguments[i];
            options = name switch
            {
                "--loopback" => options with { Loopback = true },
                "--rounds" => options with { Rounds = (int)Options.ParseNumber(name, Value(), 1, 1000) },
                "--apart" => options with { DedicatedExecutors = (int)Options.ParseNumber(name, Value(), 1, 20) },
                "--jobs" => options with { Jobs = (int)Options.ParseNumber(name, Value(), 1, 1000) },
                "--store" => options with { Store = Options.ParseChoice(name, Value(), ["etcd", "postgresql"]) },
                "--fault" => options with { SelectedFaults = ParseFaults(name, Value().Split(',')) },
                "--orphans" => options with { Orphans = Options.ParseChoice(name, Value(), ["adopt", "kill"]) },
                "--dcrond" => options with { Dcrond = Value() },
                _ => throw new FormatException($"{name} is no option of takeover."),
            };

            string Value() =>
                ++i < arguments.Count ? arguments[i] : throw new FormatException($"{name} needs a value.");
        }

        return options;
    }

    private static IReadOnlyList<FailoverFault> ParseFaults(string option, IEnumerable<string> words)
    {
        var wanted = words.Select(w => Options.ParseChoice(option, w, FailoverFault.OptionValues)).ToHashSet();
        return [.. FailoverFault.All.Where(s => wanted.Contains(s.OptionValue))];
    }
}
