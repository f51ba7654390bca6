using System.Collections.Immutable;
using Dcron.Actors.Protocol;

namespace Dcron.Actors.Scheduler;

/// <summary>The job dependencies in the scheduler's own journal, possibly including obsolete ones. Each is recorded before a partition saves it, so that the next scheduler knows all dependent jobs before the partitions have recovered.</summary>
internal sealed class NotedParents
{
    private const int SaveAfterNotes = 1000;

    private HashSet<(JobId Follower, JobId Parent)>? noted;
    private int notesSinceSave;

    /// <summary>False if the journal has never held the complete set.</summary>
    public bool IsKnown => noted is not null;

    /// <summary>All dependencies, for the snapshot. Null if unknown.</summary>
    public ImmutableArray<ParentsNoted>? All =>
        noted is null ? null : [.. noted.GroupBy(n => n.Follower, n => n.Parent).Select(g => new ParentsNoted(g.Key, [.. g]))];

    /// <summary>Whether enough entries have accumulated to justify a snapshot.</summary>
    public bool IsSaveDue => noted is not null && notesSinceSave >= Math.Max(SaveAfterNotes, noted.Count / 10);

    public bool Has(JobId job, ImmutableArray<JobId> parents) => noted is not null && parents.All(parent => noted.Contains((job, parent)));

    public void Recover(ImmutableArray<ParentsNoted>? saved)
    {
        noted = saved is null ? null : [];
        foreach (var job in saved ?? []) Note(job);
        notesSinceSave = 0;
    }

    public void Note(ParentsNoted job)
    {
        noted?.UnionWith(job.Parents.Select(parent => (job.Job, parent)));
        notesSinceSave++;
    }

    /// <summary>Drops obsolete dependencies before a snapshot. One that returns is recorded again.</summary>
    /// <param name="present">The current parents of all jobs.</param>
    public void KeepOnly(IEnumerable<KeyValuePair<JobId, ImmutableArray<JobId>>> present)
    {
        var now = present.SelectMany(job => job.Value.Select(parent => (job.Key, parent))).ToHashSet();
        if (noted is null) noted = now;
        else noted.IntersectWith(now);
        notesSinceSave = 0;
    }
}
