using Dcron.Core.Calendars;
using Dcron.Core.Jobs;

namespace Dcron.Application.Jobs;

/// <summary>What became of one document of a request, or of one job that was deleted because it was not among them.</summary>
/// <param name="Item">Its place in the request, from 1; null: it was not in it.</param>
/// <param name="Result">One of <see cref="Words"/>.</param>
/// <param name="Problems">Why it was refused; empty: it was not.</param>
public sealed record AppliedJob(int? Item, string Job, string Result, IReadOnlyList<Problem> Problems, IReadOnlyList<string> Unreached)
{
    /// <summary>What keeps the job, or those that run after it, from doing as they say.</summary>
    public IReadOnlyList<string> Warnings { get; init; } = [];

    /// <summary>The calendar that the document is; null: it is a job.</summary>
    public string? Calendar { get; init; }

    public static readonly string[] Words = ["created", "changed", "unchanged", "deleted", "refused"];

    public static AppliedJob Taken(int? item, JobId job, JobChange change, IReadOnlyList<string>? unreached = null) => new(item, job.Value, Word(change), [], unreached ?? []);

    public static AppliedJob Taken(int item, CalendarId calendar, JobChange change, IReadOnlyList<string> unreached) => new(item, "", Word(change), [], unreached) { Calendar = calendar.Value };

    public static AppliedJob Refused(int? item, string job, params IReadOnlyList<Problem> problems) => new(item, job, "refused", problems, []);

    private static string Word(JobChange change) => change switch
    {
        JobChange.Created => "created",
        JobChange.Updated => "changed",
        JobChange.None => "unchanged",
        JobChange.Deleted => "deleted",
        _ => throw new ArgumentOutOfRangeException(nameof(change), change, "Unknown change type."),
    };
}
