namespace Dcron.Actors.Scheduler.Partitions;

/// <summary>Keeps the job of each <c>once</c> line in step with the nodes that have the line. An election reads all of
/// those nodes and journals their names, so a large group's changes share one. Not durable: after a failover, all nodes
/// declare their lines again.</summary>
internal sealed class OnceLineElections(Partition partition, CrontabTable table, CrontabReconciler reconciler)
{
    private readonly Dictionary<JobId, Election> lastElections = [];
    private readonly HashSet<JobId> outdatedLines = [];

    /// <summary>Call it when a node's declaration is added or removed, and when its availability changes.</summary>
    public void RecordNodeChange(WatchingNode node, DateTimeOffset now)
    {
        var name = node.Node.Name;
        foreach (var id in table.GetJobsOfNode(name).Union(node.LinesInPartition.Keys))
        {
            if (!lastElections.TryGetValue(id, out var last))
                continue;
            outdatedLines.Add(id);
            last.RepeatAt ??= now + OnceLines.MaxElectionDelay;
            last.ChangedNodes.Add(name);

            var digest = node.LinesInPartition.GetValueOrDefault(id)?.Job.Crontab!.Digest;
            var isListed = table.GetJobsOfNode(name).Contains(id);
            if (isListed && digest != last.Digest && !node.InactiveLineReasons.ContainsKey(id))
                last.FormerHolders.Add(name);
            else
                last.FormerHolders.Remove(name);
        }
    }

    public void ElectAllDue(PartitionRound round)
    {
        if (outdatedLines.Count > 0)
            foreach (var id in outdatedLines.ToList())
                ElectIfDue(round, id);
    }

    public void ElectIfDue(PartitionRound round, JobId id)
    {
        var job = partition.Jobs.Find(id);
        if (lastElections.TryGetValue(id, out var last) && !IsDue(last, job, round.Now))
            return;
        lastElections.Remove(id);
        outdatedLines.Remove(id);
        if (job is { Definition.Crontab: null })
            return;

        var current = job is { Deleted: false } ? job.Definition : null;
        var working = table.GetInactiveReason(current) is null
            ? Elect(round, id, current, last?.FormerHolders ?? [])
            : 0;
        if (partition.Jobs.Find(id) is not { Deleted: false, Definition.Crontab: { } source } saved)
            return;
        var election = lastElections[id] = new Election(JobVersion.FromState(saved), source.Digest, working);

        // Nodes that have not declared their lines lose their votes at the deadline.
        if (reconciler.IsAwaitingDeclarations(round.Now))
        {
            election.RepeatAt = reconciler.DeclarationDeadline;
            outdatedLines.Add(id);
        }
    }

    private bool IsDue(Election last, JobState? job, DateTimeOffset now)
    {
        if (job is null || JobVersion.FromState(job) != last.Version)
            return true;
        if (last.RepeatAt is not { } at)
            return false;
        return now.HasReachedDeadline(at, OnceLines.MaxElectionDelay)
            || OnceLines.NeedsElection(last.ChangedNodes.Count, last.WorkingNodeCount)
            || job.Open.Any(open => open.Attempts.Any(attempt => WouldDecline(attempt.Id.Node)));

        bool WouldDecline(string node) =>
            last.FormerHolders.Contains(node)
            || (
                last.ChangedNodes.Contains(node)
                && table.FindNode(node)?.InactiveLineReasons.ContainsKey(job.Name) == true
            );
    }

    /// <returns>The number of working nodes that have the elected variant.</returns>
    private int Elect(PartitionRound round, JobId id, JobDefinition? current, HashSet<string> formerHolders)
    {
        bool HasDeclared(string node) => table.HasDeclaredLines(node) || formerHolders.Contains(node);
        bool IsUp(string node) => Targeting.FindNode(round.Context.Nodes, node) is not null;

        var holders = table.GetVariantsByNode(id);
        var isAwaiting = reconciler.IsAwaitingDeclarations(round.Now);
        var elected = OnceLines.ChooseDefinitionByMajority(current, holders, HasDeclared, IsUp, isAwaiting);
        if (elected is null)
        {
            round.DeleteJob(id);
            return 0;
        }

        if (current is null)
            CreateOnceJob(round, elected);
        else
            round.SaveCrontabLineJob(elected, round.Now);

        // Each node must report whether its variant is the active one.
        var digest = elected.Crontab!.Digest;
        if (current is not null && current.Crontab!.Digest != digest)
            foreach (var node in holders.Keys)
                reconciler.RequestCrontabSync(table.FindNode(node));
        return holders.Count(holder => holder.Value.Crontab!.Digest == digest && IsUp(holder.Key));
    }

    // Starts the job's schedule at the latest start time that its nodes report. A node whose clock is slightly ahead
    // may already have run the next due time under the line's earlier name.
    private void CreateOnceJob(PartitionRound round, JobDefinition onceLine)
    {
        var declared = table
            .GetNodesWithLine(onceLine.Name)
            .Select(node => (Node: node, Line: node.LinesInPartition[onceLine.Name]))
            .ToList();
        var followsSwap = declared.TrueForAll(one => one.Line.IsSinceCronStopped && one.Line.Since <= round.Now);
        // Another node may have run the line until its job was deleted.
        var deletedAt = partition.DeletedJobs.FindDeletionTime(onceLine.Name);
        var since = declared
            .Select(one => one.Line.Since)
            .Where(at => at < round.Now + MisfirePolicy.MisfireThreshold)
            .Append(followsSwap ? Instants.Earlier(deletedAt ?? DateTimeOffset.MinValue, round.Now) : round.Now)
            .Max();
        var pauses = declared.Select(one => reconciler.GetOwnPause(round, one.Node, one.Line));
        round.SaveCrontabLineJob(onceLine, since, pauses.FirstOrDefault(pause => pause is not null));
        if (followsSwap)
            round.ApplyRuleToJob(onceLine.Name, decision =>
            {
                CronSwaps.CatchUp(decision, since);
                LocalJobs.SkipOverdueDueTimes(decision, Planning.SchedulerUnavailableCause);
            });
    }

    /// <summary>The result of an election, and the changes since.</summary>
    private sealed record Election(JobVersion Version, string Digest, int WorkingNodeCount)
    {
        public HashSet<string> ChangedNodes { get; } = [];

        /// <summary>Nodes that the job still lists, although they have removed or changed the line.</summary>
        public HashSet<string> FormerHolders { get; } = [];

        /// <summary>Null while another election would have the same result.</summary>
        public DateTimeOffset? RepeatAt { get; set; }
    }
}
