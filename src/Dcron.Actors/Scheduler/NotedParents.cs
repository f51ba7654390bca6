using System.Collections.Immutable;
using Dcron.Actors.Protocol;

namespace Dcron.Actors.Scheduler;

/// <summary>
/// Which jobs run after which, as the scheduler's own journal has it: all that do, and perhaps some that do no longer. It is noted there
/// before a partition saves it, so that the next scheduler knows all followers before each partition has recovered.
/// </summary>
internal sealed class NotedParents
{
    private const int SaveAfterNotes = 1000;

    private HashSet<(JobId Follower, JobId Parent)>? noted;
    private int notesSinceSave;

    /// <summary>False: the journal has never had all.</summary>
    public bool IsKnown => noted is not null;

    /// <summary>For the snapshot; null: not known.</summary>
    public ImmutableArray<ParentsNoted>? All =>
        noted is null ? null : [.. noted.GroupBy(n => n.Follower, n => n.Parent).Select(g => new ParentsNoted(g.Key, [.. g]))];

    /// <summary>There have been so many notes that a snapshot is worth its while.</summary>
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

    /// <summary>Before a snapshot: forgets what is no longer so. When it is so again, it is noted again.</summary>
    /// <param name="present">Of all jobs.</param>
    public void KeepOnly(IEnumerable<KeyValuePair<JobId, ImmutableArray<JobId>>> present)
    {
        var now = present.SelectMany(job => job.Value.Select(parent => (job.Key, parent))).ToHashSet();
        if (noted is null) noted = now;
        else noted.IntersectWith(now);
        notesSinceSave = 0;
    }
}
