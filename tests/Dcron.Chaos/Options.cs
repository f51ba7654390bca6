namespace Dcron.Chaos;

/// <summary>Command-line options of a chaos run.</summary>
internal sealed record Options
{
    public const string Usage = """
        usage: ./build.sh chaos [options]
               ./build.sh chaos rollback [options]     store failovers that lose data; has its own --help

          --minutes N      how long faults go on (2); fractions are allowed
          --seed S         repeats the jobs, the faults and the edits of that run; without it a new one is drawn
          --store STORE    etcd (three members) or postgresql (etcd)
          --jobs N         how many jobs (300)
          --only A,B       only these faults; --only none for none
          --together       the three nodes that schedule execute as well
          --storm          five nodes of which three schedule; what ends is started again after a second, and the next fault strikes after 4 to
                           10 s whether the last is over or not, at times two at once. Without --only: kill crash stop cut
          --loopback       plain processes on 127.0.0.0/8, without faults of the network
          --no-crontabs    no executor watches a crontab, as a dcrond before 0.3.0 needs
          --open           nodes without certificates and authentication; by default dcrond init and dcrond join set them up
          --keep           keep the logs of a run without violations too
          --orphans MODE   adopt, or kill for a dcrond that cannot adopt commands (adopt)
          --dcrond PATH    the program under test (artifacts/dcrond/dcrond)

        Exit codes: 0 no violation, 1 violations (logs are in artifacts/chaos/SEED), 2 it could not run, 64 wrong arguments.
        """;

    public double Minutes { get; init; } = 2;

    public int Seed { get; init; } = Random.Shared.Next(1, 1_000_000);

    public string Store { get; init; } = "etcd";

    public int Jobs { get; init; } = 300;

    /// <summary>The faults to inject, or null for every fault that this machine supports.</summary>
    public IReadOnlyList<string>? Only { get; init; }

    public bool SchedulersExecute { get; init; }

    /// <summary>Faults overlap, and ended processes restart immediately.</summary>
    public bool Storm { get; init; }

    public bool Loopback { get; init; }

    public bool WithoutTls { get; init; }

    public bool Crontabs { get; init; } = true;

    public bool KeepLogs { get; init; }

    /// <summary>The value of dcron.executor.orphans on all nodes.</summary>
    public string Orphans { get; init; } = "adopt";

    public string Dcrond { get; init; } = "artifacts/dcrond/dcrond";

    public string ReproductionCommand =>
        $"./build.sh chaos --minutes {Minutes} --seed {Seed} --store {Store} --jobs {Jobs} --orphans {Orphans}"
        + (Only is null ? "" : $" --only {string.Join(',', Only.DefaultIfEmpty("none"))}")
        + $"{(SchedulersExecute ? " --together" : "")}{(Storm ? " --storm" : "")}{(Loopback ? " --loopback" : "")}{(WithoutTls ? " --open" : "")}"
        + (Crontabs ? "" : " --no-crontabs");

    /// <exception cref="FormatException">An option is unknown or has an invalid value. The message names the
    /// option.</exception>
    public static Options Parse(IReadOnlyList<string> arguments, IReadOnlyList<string> faults)
    {
        var options = new Options();
        for (var i = 0; i < arguments.Count; i++)
        {
            var name = arguments[i];
            options = name switch
            {
                "--together" => options with { SchedulersExecute = true },
                "--storm" => options with { Storm = true, Only = options.Only ?? ["kill", "crash", "stop", "cut"] },
                "--loopback" => options with { Loopback = true },
                "--no-crontabs" => options with { Crontabs = false },
                "--open" => options with { WithoutTls = true },
                "--keep" => options with { KeepLogs = true },
                "--minutes" => options with { Minutes = ParseNumber(name, Value(), 0.1, 24 * 60) },
                "--seed" => options with { Seed = (int)ParseNumber(name, Value(), 0, int.MaxValue) },
                "--jobs" => options with { Jobs = (int)ParseNumber(name, Value(), 1, 5000) },
                "--store" => options with { Store = ParseChoice(name, Value(), ["etcd", "postgresql"]) },
                "--only" => options with
                {
                    Only = [.. Value().Split(',').Where(f => f != "none").Select(f => ParseChoice(name, f, faults))],
                },
                "--orphans" => options with { Orphans = ParseChoice(name, Value(), ["adopt", "kill"]) },
                "--dcrond" => options with { Dcrond = Value() },
                _ => throw new FormatException($"{name} is no option of chaos."),
            };

            string Value() =>
                ++i < arguments.Count ? arguments[i] : throw new FormatException($"{name} needs a value.");
        }

        return options;
    }

    internal static double ParseNumber(string name, string text, double least, double most) =>
        double.TryParse(text, out var number) && number >= least && number <= most
            ? number
            : throw new FormatException($"{name} {text}: expected a number from {least} to {most}.");

    internal static string ParseChoice(string name, string text, IReadOnlyList<string> allowed) =>
        allowed.Contains(text)
            ? text
            : throw new FormatException($"{name} {text}: expected one of {string.Join(", ", allowed)}.");
}
