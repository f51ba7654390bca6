using Dcron.Actors.Client;
using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Jobs;
using Dcron.Core.Night;
using Dcron.Core.Rules;
using Dcron.Core.Schedules;

namespace Dcron.Application.Night;

/// <param name="Execution">Null: it was refused.</param>
public sealed record Rerun(ExecutionId DueTime, ExecutionId? Execution, string? Refusal);

/// <summary>
/// Runs due times again that failed or never ran; the scheduler then lets what was skipped after them go on. A report may be hours old, and two
/// people may have it open: so each due time is judged anew, and its run is named after the failure that it mends.
/// </summary>
public sealed class NightRepair(IDcronClient client, TimeProvider clock)
{
    public async Task<List<Rerun>> RunAsync(IEnumerable<ExecutionId> dueTimes, string by, CancellationToken cancel)
    {
        var done = new List<Rerun>();
        foreach (var some in dueTimes.DistinctBy(due => (due.Job, due.Due)).OrderBy(due => due.Due).GroupBy(due => due.Job).Chunk(NightCensus.AtOnce))
            done.AddRange((await Task.WhenAll(some.Select(job => RunJobAsync(job, by, cancel)))).SelectMany(reruns => reruns));
        return done;
    }

    private async Task<List<Rerun>> RunJobAsync(IGrouping<JobId, ExecutionId> asked, string by, CancellationToken cancel)
    {
        if (await client.FindJobAsync(asked.Key, cancel) is not { } job) return [.. asked.Select(due => new Rerun(due, null, "the job does not exist"))];
        var (done, wanted, now) = (new List<Rerun>(), new List<DueFate>(), clock.GetUtcNow());
        foreach (var id in asked)
        {
            var due = id.Due <= now && id.Due > DateTimeOffset.UnixEpoch ? await NightReader.FateAsync(client, job, id.Due, now, cancel) : null;
            if (WhyNot(job, due) is { } refusal) done.Add(new Rerun(id, null, refusal));
            else wanted.Add(due!);
        }

        var given = new List<RunOverrides>();
        foreach (var due in wanted) given.Add(await GivenAsync(job, due, cancel));

        // A backfill takes one due time after the other, but begins a chain of its own, in which other parents have no part. It carries no inputs.
        if (wanted.Count > 1 && job is { Followers.IsEmpty: true, Definition.Schedule: not AfterSchedule } && given.TrueForAll(one => one.IsEmpty))
        {
            var suffix = SuffixOf(job, wanted);
            var backfill = new JobCommand.Backfill(asked.Key, suffix, job.Revision, wanted[0].Due, wanted[^1].Due, [.. wanted.Select(due => due.Due)], 1);
            var reply = await client.SendAsync(backfill, cancel);
            return [.. done, .. wanted.Select(due => Told(due, suffix, reply))];
        }

        var wouldKill = job.Definition.Overlap == OverlapPolicy.Replace && job.Open.Any(open => open.Id.Due <= now);
        foreach (var (i, due) in wanted.Index())
        {
            done.Add((i > 0 || wouldKill) && job.Definition.Overlap is OverlapPolicy.Skip or OverlapPolicy.Replace
                ? new Rerun(due.Place, null, "the job's overlap policy allows only one run at a time; try again when the current run finishes")
                : await RunInPlaceAsync(job, due, given[i], by, cancel));
        }

        return done;
    }

    // An earlier try may have been given or have inherited inputs, without which this one would do something else.
    private async Task<RunOverrides> GivenAsync(JobView job, DueFate due, CancellationToken cancel) =>
        (due.IsRerun || !job.Definition.Inputs.IsEmpty) && due.Entry.Execution is { } id && await client.FindExecutionAsync(id, cancel) is { } earlier
            ? earlier.Request.Overrides
            : RunOverrides.None;

    private async Task<Rerun> RunInPlaceAsync(JobView job, DueFate due, RunOverrides given, string by, CancellationToken cancel)
    {
        if (given != given.OnlyInputs() || given.Environment.ContainsValue(SecretNames.Mask))
            return new Rerun(due.Place, null, "its last run used overrides; rerun it from that execution's page");
        var run = new JobCommand.Run(due.Job, SuffixOf(job, [due])) { InPlaceOf = due.Place, By = by, Overrides = given };
        return Told(due, run.Suffix, await client.SendAsync(run, cancel));
    }

    private static string? WhyNot(JobView job, DueFate? due) => due switch
    {
        null => "the job was not due at that time",
        { IsDownstream: true } => "it is waiting for an upstream job; rerun from that job",
        { Fate: Fate.Ran } => "it already succeeded",
        { IsLocal: true } => WatchedJobs.WhyNoRerun(job.Definition),
        { CanRunAgain: false } => $"it is {NightWords.State(due)}",
        _ when job.Pause is not null => "the job is paused; resume it first",
        _ => job.Backfill?.Left.Contains(due.Due) == true ? "it is already queued" : null,
    };

    // A run of that name which is over and has left the failure standing never started: it must not be taken for this one.
    private static string SuffixOf(JobView job, List<DueFate> mended)
    {
        var suffix = string.Join(' ', mended.Select(due => due.Entry.Execution ?? due.Place));
        do suffix = $"r{StableHash.Of(suffix):x16}";
        while (job.Last.Any(last => last.Execution.Suffix == suffix) || (job.Backfill is { EndedAt: not null } over && over.Id == suffix));
        return suffix;
    }

    private static Rerun Told(DueFate due, string suffix, JobReply reply) => reply is JobReply.RunAccepted or JobReply.Accepted
        ? new Rerun(due.Place, due.Place with { Suffix = suffix }, null)
        : new Rerun(due.Place, null, (reply as JobReply.Refused)?.Reason ?? "the job does not exist");
}
