namespace Dcron.Ui.Parts;

/// <summary>The labels that jobs have, and how many jobs have each.</summary>
internal sealed class LabelCounts
{
    private readonly List<(string Text, JobLabel Label, int Count)> counts;

    private LabelCounts(IEnumerable<KeyValuePair<JobLabel, int>> counts) =>
        this.counts = [.. counts.Select(c => (c.Key.ToString(), c.Key, c.Value))];

    public static readonly LabelCounts Empty = new([]);

    public int DistinctLabelCount => counts.Count;

    public static LabelCounts FromJobs(IEnumerable<JobView> jobs) =>
        new(jobs.SelectMany(j => j.Definition.Labels).CountBy(l => new JobLabel(l.Key, l.Value)));

    /// <summary>Labels that contain the text, sorted by name. If there are too many, the most used ones are
    /// kept.</summary>
    public IReadOnlyList<(JobLabel Label, int Count)> Find(string text, int most) =>
        [
            .. counts
                .Where(c => c.Text.Contains(text.Trim(), StringComparison.OrdinalIgnoreCase))
                .OrderByDescending(c => c.Count)
                .ThenBy(c => c.Text, StringComparer.Ordinal)
                .Take(most)
                .OrderBy(c => c.Text, StringComparer.Ordinal)
                .Select(c => (c.Label, c.Count)),
        ];
}
