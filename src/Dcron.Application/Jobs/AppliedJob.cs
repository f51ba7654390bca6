namespace Dcron.Application.Jobs;

/// <summary>The result for one document of a bulk apply, or for one job that was pruned.</summary>
/// <param name="ItemNumber">The 1-based position in the request, or null for a pruned job.</param>
/// <param name="Result">One of <see cref="ResultNames"/>.</param>
/// <param name="Problems">Why the document was rejected. Empty if it was applied.</param>
public sealed record AppliedJob(
    int? ItemNumber,
    string JobName,
    string Result,
    IReadOnlyList<Problem> Problems,
    IReadOnlyList<string> UnconfirmedNodes
)
{
    /// <summary>Problems that may keep the job or its dependent jobs from running as defined.</summary>
    public IReadOnlyList<string> Warnings { get; init; } = [];

    /// <summary>The calendar's name, or null if the document is a job.</summary>
    public string? CalendarName { get; init; }

    public static readonly string[] ResultNames = ["created", "changed", "unchanged", "deleted", "refused"];

    public static AppliedJob CreateApplied(
        int? item,
        JobId job,
        JobChange change,
        IReadOnlyList<string>? unreached = null
    ) => new(item, job.Value, ToResultName(change), [], unreached ?? []);

    public static AppliedJob CreateApplied(
        int item,
        CalendarId calendar,
        JobChange change,
        IReadOnlyList<string> unreached
    ) => new(item, "", ToResultName(change), [], unreached) { CalendarName = calendar.Value };

    public static AppliedJob CreateRejected(int? item, string job, params IReadOnlyList<Problem> problems) =>
        new(item, job, "refused", problems, []);

    private static string ToResultName(JobChange change) =>
        change switch
        {
            JobChange.Created => "created",
            JobChange.Updated => "changed",
            JobChange.None => "unchanged",
            JobChange.Deleted => "deleted",
            _ => throw new ArgumentOutOfRangeException(nameof(change), change, "Unknown change type."),
        };
}
