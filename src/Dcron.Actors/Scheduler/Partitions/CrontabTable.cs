using LineKey = (string Schedule, string Command);

namespace Dcron.Actors.Scheduler.Partitions;

/// <summary>The crontab lines that connected nodes have declared to a partition, with indexes of the affected jobs. Not
/// durable, because the jobs are, and nodes declare their lines again in each session.</summary>
internal sealed class CrontabTable(JobTable jobs)
{
    private readonly Dictionary<string, WatchingNode> nodes = [];
    private readonly Dictionary<Incarnation, WatchingNode> nodesByProcess = [];
    private readonly MultiMap<JobId, WatchingNode> nodesByOnceJob = new();
    private readonly MultiMap<LineKey, WatchingNode> nodesByLine = new();
    private readonly MultiMap<string, JobId> jobsByNode = new();

    // Built on demand, because most clusters watch no crontabs.
    private MultiMap<LineKey, JobId>? nonCrontabJobsByLine;
    private long lineIndexVersion;

    /// <summary>The nodes of the jobs that were loaded or saved since this set was cleared.</summary>
    public HashSet<string> NewlyListedNodes { get; } = [];

    /// <summary>Whether an ordinary job has the schedule and command of one of the node's lines.</summary>
    public bool HasPossibleDuplicates(WatchingNode node)
    {
        if (node.DuplicateFreeAtVersion == lineIndexVersion)
            return false;
        if (
            node.Declaration.Lines.Any(line =>
                ImportedLines.GetMatchKey(line.Job) is { } key && FindNonCrontabJobsMatching(key).Count > 0
            )
        )
            return true;
        node.DuplicateFreeAtVersion = lineIndexVersion;
        return false;
    }

    public WatchingNode? FindNode(string node) => nodes.GetValueOrDefault(node);

    public WatchingNode? FindNode(Incarnation on) => nodesByProcess.GetValueOrDefault(on);

    public bool HasDeclaredLines(string node) => nodes.ContainsKey(node);

    public IReadOnlyCollection<JobId> GetJobsOfNode(string node) => jobsByNode[node];

    public IReadOnlyCollection<WatchingNode> GetNodesWithLine(LineKey line) => nodesByLine[line];

    public Dictionary<string, JobDefinition> GetVariantsByNode(JobId job) =>
        nodesByOnceJob[job].ToDictionary(holder => holder.Node.Name, holder => holder.LinesInPartition[job].Job);

    public IReadOnlyCollection<WatchingNode> GetNodesWithLine(JobId onceLine) => nodesByOnceJob[onceLine];

    public IReadOnlyCollection<JobId> FindNonCrontabJobsMatching(LineKey line)
    {
        if (nonCrontabJobsByLine is not null)
            return nonCrontabJobsByLine[line];
        nonCrontabJobsByLine = new();
        foreach (var job in jobs.AllJobs)
            UpdateIndexEntries(job.Definition, isPresent: true);
        return nonCrontabJobsByLine[line];
    }

    public void AddOrReplaceNode(WatchingNode node)
    {
        if (FindNode(node.Node.Name) is { } earlier)
            RemoveNode(earlier);
        nodes[node.Node.Name] = node;
        nodesByProcess[node.Node.Incarnation] = node;
        UpdateIndexEntries(node, isPresent: true);
    }

    public void RemoveNode(WatchingNode node)
    {
        nodes.Remove(node.Node.Name);
        nodesByProcess.Remove(node.Node.Incarnation);
        UpdateIndexEntries(node, isPresent: false);
    }

    public void UpdateIndexes(JobDefinition? before, JobDefinition? after)
    {
        if (ReferenceEquals(before, after))
            return;
        if (before is not null)
            UpdateIndexEntries(before, isPresent: false);
        if (after is not null)
            UpdateIndexEntries(after, isPresent: true);
        if (after?.Crontab is { } source)
            NewlyListedNodes.UnionWith(source.Nodes);
    }

    /// <summary>Why none of the job's nodes can read its line. Null if one can, or if none reports a cause.</summary>
    public string? GetInactiveReason(JobDefinition? job)
    {
        if (job?.Crontab is not { } source || nodesByOnceJob[job.Name].Count > 0)
            return null;
        foreach (var node in source.Nodes)
            if (FindNode(node)?.InactiveLineReasons.GetValueOrDefault(job.Name) is { } cause)
                return StoredReason.FormatInactiveLine(node, cause);
        return null;
    }

    /// <summary>The node that may still start a paused per-node line, if any.</summary>
    public string? FindNodeWithUnconfirmedPause(JobState? job) =>
        job is { Pause: not null, Definition.Crontab: { IsLocal: true, Nodes: [var node] } }
        && FindNode(node)?.PausedJobs.Contains(job.Name) != true
            ? node
            : null;

    private void UpdateIndexEntries(JobDefinition job, bool isPresent)
    {
        foreach (var node in job.Crontab?.Nodes ?? [])
            jobsByNode.AddOrRemove(node, job.Name, isPresent);
        if (nonCrontabJobsByLine is not null && job.Crontab is null && ImportedLines.GetMatchKey(job) is { } key)
        {
            nonCrontabJobsByLine.AddOrRemove(key, job.Name, isPresent);
            lineIndexVersion++;
        }
    }

    private void UpdateIndexEntries(WatchingNode node, bool isPresent)
    {
        foreach (var line in node.LinesInPartition.Values.Where(line => !line.Job.IsLocal))
            nodesByOnceJob.AddOrRemove(line.Job.Name, node, isPresent);
        foreach (var line in node.Declaration.Lines)
            if (ImportedLines.GetMatchKey(line.Job) is { } key)
                nodesByLine.AddOrRemove(key, node, isPresent);
    }

    private sealed class MultiMap<TKey, TValue>
        where TKey : notnull
    {
        private readonly Dictionary<TKey, HashSet<TValue>> sets = [];

        public IReadOnlyCollection<TValue> this[TKey key] =>
            sets.TryGetValue(key, out var set) ? set : Array.Empty<TValue>();

        public void AddOrRemove(TKey key, TValue value, bool isPresent)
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
internal sealed class WatchingNode(NodeInfo node, CrontabDeclaration declaration, Func<JobId, bool> isJobInPartition)
{
    public NodeInfo Node => node;

    public CrontabDeclaration Declaration { get; } = declaration;

    public Dictionary<JobId, DeclaredLine> LinesInPartition { get; } =
        declaration.Lines.Where(line => isJobInPartition(line.Job.Name)).ToDictionary(line => line.Job.Name);

    public Dictionary<JobId, string> InactiveLineReasons { get; } =
        declaration
            .Inactive.Where(line => isJobInPartition(line.Job))
            .ToDictionary(line => line.Job, line => line.Cause);

    /// <summary>If the node's clock was set back, the time until which it runs no per-node lines. Otherwise null. See
    /// <see cref="IOutcomeContext.GetClockSuspensionEnd"/>.</summary>
    public DateTimeOffset? SuspendedUntil { get; set; }

    /// <summary>Set while a retired node's lines are removed, if another machine may take its name.</summary>
    public bool MayBeReplaced { get; init; }

    /// <summary>Spares each report a lookup of every line, until an ordinary job changes.</summary>
    public long? DuplicateFreeAtVersion { get; set; }

    public bool MustResetClock { get; set; }

    /// <summary>Lines that are left out of the declaration, because they need a storage format that is held back.</summary>
    public ImmutableArray<DeclaredLine> HeldBackLines { get; init; } = [];

    /// <summary>Jobs that are paused on the node and have no pending resume.</summary>
    public ImmutableHashSet<JobId> PausedJobs { get; set; } = [];
}
