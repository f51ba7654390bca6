using System.Collections.Immutable;
using Dcron.Actors.Client;
using Dcron.Application.Access;
using Dcron.Core.Jobs;

namespace Dcron.Api.Native.Bulk;

/// <summary>
/// Makes an export. A plain one is read by every release, and by programs that expect nothing but job documents: so it says what it leaves out. A full one
/// has the calendars in front, and says of each job whether it is paused.
/// </summary>
internal static class JobsExport
{
    public static async Task<ExportedJobs> MakeAsync(IReadOnlyCollection<JobView> jobs, bool full, IDcronClient client, CancellationToken cancel)
    {
        var drained = (await client.ListNodesAsync(cancel)).Where(n => n.Drain is not null).Select(n => n.Name).ToList();
        var notes = Notes(jobs, full, drained).ToList();
        return new ExportedJobs(jobs, full ? (await client.ReadCalendarsAsync(cancel)).All.Values.ToImmutableArray() : null, notes);
    }

    private static IEnumerable<string> Notes(IReadOnlyCollection<JobView> jobs, bool full, List<string> drained)
    {
        var paused = jobs.Count(j => j.Pause is not null);
        var calendars = jobs.SelectMany(j => j.Definition.Calendars).Distinct().Count();
        const string fuller = "A full export (--full, full=true) carries";
        if (!full && paused > 0)
            yield return $"{Count(paused, "job is", "jobs are")} paused, which this export does not say: where it is applied {(paused == 1 ? "it runs" : "they run")}. {fuller} pauses along.";
        if (!full && calendars > 0)
            yield return $"Jobs name {Count(calendars, "calendar", "calendars")}, not in this export. {fuller} calendars along.";
        if (full && jobs.Any(j => j.Pause is { Rule: not null }))
            yield return "Pauses of a label's jobs and of all are not in this export; each job that they hold is in it as paused.";
        if (drained.Count > 0) yield return $"Taken out of work, which is not in this export: {string.Join(", ", drained)}.";
    }

    private static string Count(int count, string one, string many) => $"{count} {(count == 1 ? one : many)}";
}
