namespace Dcron.Application.Access;

/// <summary>Assembles a label-restricted caller's run chart job by job, because the history has no labels.</summary>
internal sealed class ScopedChartReader(
    IDcronClient unguardedClient,
    CallerContext access,
    DateTimeOffset from,
    DateTimeOffset to,
    TimeSpan step
)
{
    private const int MaxJobsCharted = 200;
    private const int MaxParallelCharts = 4;
    private const int MaxRunsBeforeCreation = 500;

    public async Task<HistoryChart> ReadCombinedChartAsync(IJobProjection visibleJobs, CancellationToken cancel)
    {
        var sum = new ChartBuilder(from, to, step).Build();
        var jobs = (await visibleJobs.GetWithLocalChangesAsync(cancel)).Jobs;
        if (jobs.Count > MaxJobsCharted)
            throw access.RecordDenial(
                new Change("request", "chart"),
                $"With label-restricted access, a chart can cover at most {MaxJobsCharted} jobs. Specify a job."
            );
        foreach (var batch in jobs.Chunk(MaxParallelCharts))
        foreach (var chart in await Task.WhenAll(batch.Select(job => ReadJobChartAsync(job, cancel))))
            sum = sum with { Steps = [.. sum.Steps.Zip(chart.Steps, AddOutcomes)] };
        return sum;
    }

    // Runs that were due no later than the job's creation are either its own backfills or belong to an earlier job with
    // the same name. Each must be checked individually.
    public async Task<HistoryChart> ReadJobChartAsync(JobView job, CancellationToken cancel)
    {
        var name = job.Definition.Name;
        var created = DateTimeOffset.FromUnixTimeSeconds(job.CreatedAt.ToUnixTimeSeconds());
        var chart = await unguardedClient.GetHistoryChartAsync(from, to, step, name, cancel);
        if (!chart.Steps.Any(one => one.From <= created && one.TotalCount > 0))
            return chart;

        var last = chart.Steps.Count(one => one.From <= created) - 1;
        var end = chart.Steps[last].From + step;
        var split = created < end ? created.AddSeconds(1) : end;
        var query = new ExecutionQuery
        {
            Job = name,
            From = from,
            To = split.AddSeconds(-1),
        };
        var early = await unguardedClient.SearchExecutionsAsync(query, cursor: null, MaxRunsBeforeCreation, cancel);
        var own = early
            .Items.Where(run => access.RequirePermission(Right.See).FilterVisible(run, job) is not null)
            .ToList();
        if (early.Next is null && own.Count == early.Items.Length)
            return chart;

        var recount = new ChartBuilder(from, end, step);
        foreach (var run in own)
            if (run.Outcome is { } outcome)
                recount.Add((int)((run.Id.Due - from).Ticks / step.Ticks), outcome, lateness: null, count: 1);
        var steps = recount.Build().Steps;
        if (split < end)
        {
            var rest = (await unguardedClient.GetHistoryChartAsync(split, end, end - split, name, cancel)).Steps[0];
            steps = steps.SetItem(last, AddOutcomes(rest with { From = steps[last].From }, steps[last]));
        }

        return chart with
        {
            Steps = [.. steps, .. chart.Steps.Skip(last + 1)],
        };
    }

    // Medians cannot be summed, so lateness is not added up.
    private static ChartStep AddOutcomes(ChartStep sum, ChartStep more) =>
        sum with
        {
            Outcomes = sum.Outcomes.SetItems(
                more.Outcomes.Select(one =>
                    KeyValuePair.Create(one.Key, one.Value + sum.Outcomes.GetValueOrDefault(one.Key))
                )
            ),
        };
}
