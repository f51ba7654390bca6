namespace Dcron.Benchmarks;

/// <summary>Compares other .NET schedulers with Dcron in turn, with the same jobs, the same timing and a new database
/// each.</summary>
internal sealed class Peers(int[] dcronJobCountSteps, Timing timing, bool isShort) : Scenario
{
    // The steps are dense around the rates that the peers sustain on two cores, and continue for larger machines.
    private static readonly int[] QuartzJobCountSteps =
    [
        500,
        750,
        1000,
        1250,
        1500,
        2000,
        2500,
        3000,
        4000,
        6000,
        10_000,
    ];
    private static readonly int[] HangfireJobCountSteps = [10, 25, 50, 100, 150, 200, 300, 400, 600, 1000, 2000];

    public override string Title =>
        $"peers: Quartz.NET, Hangfire and Dcron, {timing.MeasurementSeconds} s at each step";

    protected override async Task RunAsync(NodeUnderTest node, Report report)
    {
        await using var onSqlite = node.CreateSibling();
        var inMemory = await MeasureCpuCostAsync(
            new PeerContender("Quartz in memory", "quartz", usesPostgres: false),
            report
        );
        var durable = await MeasureCpuCostAsync(new DcronContender(onSqlite, Store.SQLite), report);
        var quartz = await MeasureHighestRateAsync(
            new PeerContender("Quartz on PostgreSQL", "quartz", usesPostgres: true),
            QuartzJobCountSteps,
            report
        );
        var hangfire = await MeasureHighestRateAsync(
            new PeerContender("Hangfire on PostgreSQL", "hangfire", usesPostgres: true),
            HangfireJobCountSteps,
            report
        );
        var dcron = await MeasureHighestRateAsync(
            new DcronContender(node, Store.PostgreSQL),
            dcronJobCountSteps,
            report
        );

        report.AddFigure("CPU a fire, Dcron on SQLite to Quartz in memory", durable / inMemory, "x", below: 1);
        AddRatio("Quartz", quartz, target: 50);
        AddRatio("Hangfire", hangfire, target: null);

        void AddRatio(string peer, double rate, double? target) =>
            report.AddFigure(
                $"highest rate on PostgreSQL, Dcron to {peer}",
                rate > 0 ? dcron / rate : double.NaN,
                "x",
                atLeast: target
            );
    }

    private async Task<double> MeasureCpuCostAsync(IContender contender, Report report)
    {
        await using var owned = contender;
        await contender.StartAsync();
        return (
            await HighestRate.MeasureStepAsync(
                contender,
                isShort ? dcronJobCountSteps[0] : Fires.ReferenceFiresPerSecond,
                timing,
                report
            )
        ).CpuSecondsPerThousandFires;
    }

    private async Task<int> MeasureHighestRateAsync(IContender contender, int[] steps, Report report)
    {
        await using var owned = contender;
        return await HighestRate.FindHighestRateAsync(contender, isShort ? dcronJobCountSteps : steps, timing, report);
    }
}
