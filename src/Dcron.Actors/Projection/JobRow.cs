using Dcron.Core.Connectors;

namespace Dcron.Actors.Projection;

/// <summary>A job with the values that lists filter and sort by, computed once per change.</summary>
/// <remarks>A class, because on a busy node each version of the read model copies every block of rows.</remarks>
/// <param name="StateIndex">Index in <see cref="JobView.StateNames"/>.</param>
/// <param name="NextDueTicks">0 if the job has no next due time.</param>
/// <param name="LastEndTicks">0 if no execution has ended.</param>
internal sealed record JobRow(
    JobId Id,
    JobView Job,
    long NextDueTicks,
    long LastEndTicks,
    Outcome? LastOutcome,
    byte StateIndex,
    bool IsRunning
)
{
    private string? searchText;

    /// <summary>Lower case, one field per line. It is built on first use, to save memory.</summary>
    public string SearchText
    {
        get => searchText ??= BuildSearchText(Job.Definition);
        init => searchText = value;
    }

    /// <param name="before">The job's previous row, whose text is reused if the version is unchanged.</param>
    public static JobRow Create(JobView job, JobRow? before = null)
    {
        var keepsText = before?.searchText is not null && JobVersion.FromView(before.Job) == JobVersion.FromView(job);
        var nextTicks = job.NextDueTimes.IsEmpty ? 0 : job.NextDueTimes[0].UtcTicks;
        var last = job.LastOutcomes.LatestEnd;
        var stateIndex = (byte)JobView.StateNames.IndexOf(job.State);
        return new(
            job.Definition.Name,
            job,
            nextTicks,
            last?.At.UtcTicks ?? 0,
            last?.Outcome,
            stateIndex,
            job.IsRunning
        )
        {
            searchText = keepsText ? before!.searchText : null,
        };
    }

    /// <summary>Smaller keys sort first.</summary>
    public long GetSortKey(JobSort sort, bool descending) =>
        sort switch
        {
            JobSort.Name => 0,
            JobSort.Next => GetTimeSortKey(NextDueTicks, descending),
            JobSort.Last => GetTimeSortKey(LastEndTicks, descending),
            JobSort.State => descending ? -StateIndex : StateIndex,
            _ => throw new ArgumentOutOfRangeException(nameof(sort), sort, "Jobs cannot be sorted by this."),
        };

    /// <summary>The line that represents a label in <see cref="SearchText"/>.</summary>
    public static string FormatLabelSearchText(JobLabel label) => $"\n{label}\n".ToLowerInvariant();

    private static string BuildSearchText(JobDefinition job)
    {
        var labels = job.Labels.Select(l => $"{l.Key}={l.Value}");
        string?[] crontab = job.Crontab is { } source ? [source.File, .. source.Nodes] : [];
        string?[] lines =
        [
            job.Name.Value,
            job.Description,
            .. labels,
            .. GetCommandSearchTerms(job.Work),
            .. crontab,
            "",
        ];
        return string.Join('\n', lines).ToLowerInvariant();
    }

    private static IEnumerable<string> GetCommandSearchTerms(WorkSpec work) =>
        work switch
        {
            ShellWork { Command: { } command } => [command],
            ShellWork shell => shell.Arguments,
            HttpWork http => [http.Url],
            ConnectorWork connector => [connector.Kind, connector.Text("url") ?? ""],
            ForeignWork foreign => [foreign.Executor],
            _ => [],
        };

    private static long GetTimeSortKey(long ticks, bool descending)
    {
        if (ticks == 0)
            return long.MaxValue;
        return descending ? -ticks : ticks;
    }
}
