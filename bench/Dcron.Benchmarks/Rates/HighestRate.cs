namespace Dcron.Benchmarks;

/// <summary>Adds jobs that are due every second, in steps, until the node cannot keep up.</summary>
internal sealed class HighestRate(Store store, int[] jobCountSteps, Timing timing) : Scenario
{
    public static readonly int[] DefaultJobCountSteps = [10_000, 20_000, 30_000, 40_000, 50_000, 75_000, 100_000];

    public override string Title => $"rate: the highest on {store}, {timing.MeasurementSeconds} s at each step";

    /// <summary>Returns the highest step that the scheduler sustained, or 0 if it failed the first.</summary>
    public static async Task<int> FindHighestRateAsync(
        IContender contender,
        int[] steps,
        Timing timing,
        Report report,
        double? target = null
    )
    {
        await contender.StartAsync();
        var highest = 0;
        foreach (var jobs in steps)
        {
            try
            {
                if (!(await MeasureStepAsync(contender, jobs, timing, report)).SustainedLoad)
                    break;
                highest = jobs;
            }
            catch (HttpRequestException busy) when (highest > 0 && busy.StatusCode is { } status)
            {
                report.AddFigure($"{contender.Name} at {jobs:#,0}/s: too busy to answer, with status", (int)status);
                break;
            }
        }

        report.AddFigure($"{contender.Name}: highest step that was kept", highest, "/s", atLeast: target);
        return highest;
    }

    public static async Task<LoadResult> MeasureStepAsync(IContender contender, int jobs, Timing timing, Report report)
    {
        var load = await LoadResult.MeasureAsync(contender, jobs, timing);
        var at = $"{contender.Name} at {jobs:#,0}/s";
        report.AddFigure($"{at}: due times missing", load.DueCount - load.Runs.SucceededCount);
        report.AddFigure($"{at}: lateness p99", load.Runs.LatenessP99Millis, "ms");
        report.AddFigure($"{at}: CPU per thousand due, store included", load.CpuSecondsPerThousandFires, "s");
        report.AddFigure($"{at}: RSS", load.Usage.ResidentMiB, "MiB");
        return load;
    }

    protected override async Task RunAsync(NodeUnderTest node, Report report)
    {
        await using var dcron = new DcronContender(node, store);
        await FindHighestRateAsync(dcron, jobCountSteps, timing, report, target: 50_000);
    }
}
