using LineKey = (string Schedule, string Command);

namespace Dcron.Actors.Scheduler.Partitions;

/// <summary>
/// The crontab lines that connected nodes have declared to a partition, with indexes of the affected jobs. Not durable,
/// because the jobs are, and nodes declare their lines again in each session.
/// </summary>
internal sealed class CrontabTable(JobTable jobs)
{
    private readonly Dictionary<string, WatchingNode> nodes = [];
    private readonly MultiMap<JobId, WatchingNode> holders = new();
    private readonly MultiMap<LineKey, WatchingNode> nodesByLine = new();
    private readonly MultiMap<string, JobId> jobsByNode = new();

    // Built on demand, because most clusters watch no crontabs.
    private MultiMap<LineKey, JobId>? ordinaryJobs;

    public IEnumerable<JobId> AllJobs => jobsByNode.Values.Distinct();

    public WatchingNode? Find(string node) => nodes.GetValueOrDefault(node);

    public WatchingNode? Find(Incarnation on) => nodes.Values.FirstOrDefault(known => known.Node.Incarnation == on);

    public bool HasDeclared(string node) => nodes.ContainsKey(node);

    public IReadOnlyCollection<JobId> JobsOf(string node) => jobsByNode[node];

    public IReadOnlyCollection<WatchingNode> NodesWith(LineKey line) => nodesByLine[line];

    public Dictionary<string, JobDefinition> GetVariantsByNode(JobId job) =>
        holders[job].ToDictionary(holder => holder.Node.Name, holder => holder.Own[job].Job);

    public IReadOnlyCollection<WatchingNode> NodesWith(JobId onceLine) => holders[onceLine];

    public IReadOnlyCollection<JobId> OrdinaryJobsLike(LineKey line)
    {
        if (ordinaryJobs is not null)
            return ordinaryJobs[line];
        ordinaryJobs = new();
        foreach (var job in jobs.All)
            Index(job.Definition, isPresent: true);
        return ordinaryJobs[line];
    }

    public void Declare(WatchingNode node)
    {
        if (Find(node.Node.Name) is { } earlier)
            Forget(earlier);
        nodes[node.Node.Name] = node;
        Index(node, isPresent: true);
    }

    public void Forget(WatchingNode node)
    {
        nodes.Remove(node.Node.Name);
        Index(node, isPresent: false);
    }

    public void UpdateIndexes(JobDefinition? before, JobDefinition? after)
    {
        if (ReferenceEquals(before, after))
            return;
        if (before is not null)
            Index(before, isPresent: false);
        if (after is not null)
            Index(after, isPresent: true);
    }

    /// <summary>Why none of the job's nodes can read its line. Null if one can, or if none reports a cause.</summary>
    public string? WhyInactive(JobDefinition? job)
    {
        if (job?.Crontab is not { } source || holders[job.Name].Count > 0)
            return null;
        foreach (var node in source.Nodes)
            if (Find(node)?.Inactive.GetValueOrDefault(job.Name) is { } cause)
                return StoredReason.Inactive(node, cause);
        return null;
    }

    /// <summary>The node that may still start a paused per-node line, if any.</summary>
    public string? UnconfirmedPause(JobState? job) =>
        job is { Pause: not null, Definition.Crontab: { IsLocal: true, Nodes: [var node] } }
        && Find(node)?.Paused.Contains(job.Name) != true
            ? node
            : null;

    private void Index(JobDefinition job, bool isPresent)
    {
        foreach (var node in job.Crontab?.Nodes ?? [])
            jobsByNode.Set(node, job.Name, isPresent);
        if (ordinaryJobs is not null && job.Crontab is null && ImportedLines.KeyOf(job) is { } key)
            ordinaryJobs.Set(key, job.Name, isPresent);
    }

    private void Index(WatchingNode node, bool isPresent)
    {
        foreach (var line in node.Own.Values.Where(line => !line.Job.IsLocal))
            holders.Set(line.Job.Name, node, isPresent);
        foreach (var line in node.Declaration.Lines)
            if (ImportedLines.KeyOf(line.Job) is { } key)
                nodesByLine.Set(key, node, isPresent);
    }

    private sealed class MultiMap<TKey, TValue>
        where TKey : notnull
    {
        private readonly Dictionary<TKey, HashSet<TValue>> sets = [];

        public IEnumerable<TValue> Values => sets.Values.SelectMany(set => set);

        public IReadOnlyCollection<TValue> this[TKey key] =>
            sets.TryGetValue(key, out var set) ? set : Array.Empty<TValue>();

        public void Set(TKey key, TValue value, bool isPresent)
        {
            if (!sets.TryGetValue(key, out var set))
                sets[key] = set = [];
            if (isPresent)
                set.Add(value);
            else
                set.Remove(value);
            if (set.Count == 0)
                sets.Remove(key);
        }
    }
}

/// <summary>A connected node and its watched crontab lines.</summary>
internal sealed class WatchingNode(NodeInfo node, CrontabDeclaration declaration, Func<JobId, bool> isOwn)
{
    public NodeInfo Node => node;

    public CrontabDeclaration Declaration { get; } = declaration;

    public Dictionary<JobId, DeclaredLine> Own { get; } =
        declaration.Lines.Where(line => isOwn(line.Job.Name)).ToDictionary(line => line.Job.Name);

    public Dictionary<JobId, string> Inactive { get; } =
        declaration.Inactive.Where(line => isOwn(line.Job)).ToDictionary(line => line.Job, line => line.Cause);

    /// <summary>As in <see cref="IOutcomeContext.SuspendedUntil"/>.</summary>
    public DateTimeOffset? SuspendedUntil { get; set; }

    public bool MustResetClock { get; set; }

    /// <summary>Jobs that are paused on the node and have no pending resume.</summary>
    public ImmutableHashSet<JobId> Paused { get; set; } = [];
}
