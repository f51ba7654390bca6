using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Jobs;

namespace Dcron.Actors.Projection;

/// <summary>Which jobs, and in which order. What is null does not matter.</summary>
/// <param name="Text">Words that must all occur in the name, the description, the labels or the command, whatever their case.</param>
/// <param name="State">One of <see cref="JobView.States"/>.</param>
/// <param name="Outcome">How the latest execution ended: the name of an <see cref="Dcron.Core.Primitives.Outcome"/>.</param>
/// <param name="Node">Something of the job is armed or runs there.</param>
public sealed record JobQuery(string? Text, JobLabel? Label, string? State, string? Outcome, string? Node, JobSort Sort, bool Descending)
{
    /// <summary>All jobs by name.</summary>
    public static readonly JobQuery All = new(null, null, null, null, null, JobSort.Name, Descending: false);

    /// <summary>A further condition, for what depends on the nodes or the time.</summary>
    public Func<JobView, bool>? Where { get; init; }

    /// <summary>Jobs that come before all others, whatever the order. Only for selections by offset.</summary>
    public IReadOnlySet<JobId>? First { get; init; }
}

/// <summary>Jobs that are equal in it come by name; those that have no such time come last in either direction.</summary>
public enum JobSort
{
    Name = 0,

    /// <summary>The next due time.</summary>
    Next = 1,

    /// <summary>When the latest execution ended.</summary>
    Last = 2,

    /// <summary>As <see cref="JobView.States"/> has them.</summary>
    State = 3,
}

/// <summary>A part of the jobs that a query finds.</summary>
/// <param name="Total">Of all that it finds.</param>
public sealed record JobSelection(IReadOnlyList<JobView> Items, int Total)
{
    /// <summary>Where the rest begins; null: there is no more.</summary>
    public JobPlace? Next { get; init; }
}

/// <summary>The place of a job in an order. It stays what it is when jobs come and go before it.</summary>
/// <param name="Key">What the order goes by; 0 where that is the name alone.</param>
public readonly record struct JobPlace(long Key, JobId Job);

/// <summary>A query made ready to look at many jobs.</summary>
internal sealed class JobFilter(JobQuery query)
{
    private readonly int state = query.State is null ? -1 : JobView.States.IndexOf(query.State);
    private readonly string[] words = query.Text?.ToLowerInvariant().Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries) ?? [];
    private readonly string label = query.Label is { } wanted ? JobRow.LineOf(wanted) : "";
    private readonly Outcome? outcome = Enum.TryParse<Outcome>(query.Outcome, ignoreCase: true, out var word) ? word : null;

    public bool Takes(JobRow row)
    {
        if (query.State is not null && row.State != state) return false;
        if (query.Outcome is not null && (outcome is null || row.Outcome != outcome)) return false;
        if (query.Node is { } node && !IsOn(row.Job, node)) return false;
        if (query.Where?.Invoke(row.Job) == false) return false;
        foreach (var word in words)
            if (!row.Text.Contains(word, StringComparison.Ordinal)) return false;
        // The text knows no capitals, but tells most of those apart that do not have the label.
        return query.Label is not { } exact || (row.Text.Contains(label, StringComparison.Ordinal) && exact.IsOn(row.Job.Definition));
    }

    private static bool IsOn(JobView job, string node)
    {
        foreach (var execution in job.Open)
            foreach (var attempt in execution.Attempts)
                if (attempt.State != AttemptState.Ended && attempt.Id.Node == node) return true;
        return false;
    }
}
