namespace Dcron.Chaos.Rollback;

internal sealed record RollbackOptions
{
    public const string Usage = """
        usage: ./build.sh chaos rollback [options]

          --failovers N    the number of store failovers, divided among the stores (50)
          --store STORE    only postgresql or only etcd
          --seed S         repeats the amounts of loss of that run; without it a new one is drawn
          --dcrond PATH    the program under test (artifacts/dcrond/dcrond)

        Exit codes: 0 no violation, 1 violations, 2 it could not run, 64 wrong arguments. Logs are in artifacts/chaos/rollback-SEED.
        """;

    public int Failovers { get; init; } = 50;

    public IReadOnlyList<string> Stores { get; init; } = ["postgresql", "etcd"];

    public int Seed { get; init; } = Random.Shared.Next(1, 1_000_000);

    public string Dcrond { get; init; } = "artifacts/dcrond/dcrond";

    public string OutputDirectory => Path.GetFullPath(Path.Combine("artifacts", "chaos", $"rollback-{Seed}"));

    /// <exception cref="FormatException">An option is unknown or has an invalid value.</exception>
    public static RollbackOptions Parse(IReadOnlyList<string> arguments)
    {
        var options = new RollbackOptions();
        for (var i = 0; i < arguments.Count; i++)
        {
            var name = arguments[i];
            options = name switch
            {
                "--failovers" => options with { Failovers = (int)Options.ParseNumber(name, Value(), 1, 1000) },
                "--store" => options with { Stores = [Options.ParseChoice(name, Value(), ["etcd", "postgresql"])] },
                "--seed" => options with { Seed = (int)Options.ParseNumber(name, Value(), 0, int.MaxValue) },
                "--dcrond" => options with { Dcrond = Value() },
                _ => throw new FormatException($"Unknown option '{name}'."),
            };

            string Value() =>
                ++i < arguments.Count ? arguments[i] : throw new FormatException($"{name} needs a value.");
        }

        return options;
    }
}
