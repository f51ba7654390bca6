using Dcron.Actors.Protocol;

namespace Dcron.Actors.Scheduler.Partitions;

/// <summary>Synchronizes the jobs of watched crontab lines with their nodes' reports.</summary>
internal sealed class CrontabReconciler(Partition partition, CrontabTable table)
{
    private static readonly TimeSpan DeclarationTimeout = TimeSpan.FromSeconds(10);

    private readonly HashSet<Incarnation> nodesAskedToSync = [];
    private ImmutableDictionary<string, NodeRecord>? nodeRecords;

    /// <summary>Until then, a node that has not declared its lines in this term probably still has them.</summary>
    public DateTimeOffset DeclarationDeadline => partition.ActiveSince + DeclarationTimeout;

    private OnceLineElections Elections => field ??= new(partition, table, this);

    public void BeginRound() => nodesAskedToSync.Clear();

    public void HandleReport(PartitionRound round, CrontabsReported reported)
    {
        var answer = ProcessReport(round, reported);
        round.QueueReply(self => reported.ReplyTo.Tell(answer, self));
    }

    private CrontabsAnswered ProcessReport(PartitionRound round, CrontabsReported reported)
    {
        var node = reported.Node;
        var report = reported.Report;
        if (!partition.Nodes.ContainsProcess(node.Incarnation) || partition.Nodes.HasSuccessor(node.Incarnation))
            return CrontabAnswerBuilder.CreateRejection(report);
        if (report.Declaration is { } declaration)
        {
            // An older release would treat a per-node line's job as ordinary, and run it on any node.
            var hasLines = !declaration.Lines.IsEmpty;
            if (hasLines && partition.Options.FormatGate is { } gate && !gate.TryEnable(StoreFormat.V3))
                return CrontabAnswerBuilder.CreateRejection(report, gate.GetBlockingNodes(StoreFormat.V3));
            bool IsInPartition(JobId job) => job.GetPartition(reported.PartitionCount) == partition.Index;
            var heldBack = declaration.Lines.RemoveAll(line => !IsInPartition(line.Job.Name) || CanStore(line.Job));
            var storable = declaration with { Lines = declaration.Lines.RemoveRange(heldBack) };
            if (!heldBack.IsEmpty && partition.Options.FormatGate!.AllMembersAccept(StoreFormat.V5))
                return CrontabAnswerBuilder.CreateRejection(report); // Until the store's upgrade has finished.
            RegisterDeclaredLines(round, new WatchingNode(node, storable, IsInPartition) { HeldBackLines = heldBack });
        }

        if (table.FindNode(node.Name) is not { } watching || watching.Node.Incarnation != node.Incarnation)
            return CrontabAnswerBuilder.CreateRejection(report);
        if (watching.HeldBackLines.Any(line => CanStore(line.Job)))
            return CrontabAnswerBuilder.CreateRejection(report); // The node then declares its lines again.
        watching.SuspendedUntil = report.IsClockSetBack ? report.Clock : null;
        watching.MustResetClock &= report.IsClockSetBack;
        Reconcile(round, watching, report);
        var builder = new CrontabAnswerBuilder(partition, watching, round.Now);
        var answer = builder.Build(report, IsAwaitingDeclarations(round.Now));
        watching.PausedJobs = [.. answer.Orders.Pauses.Select(pause => pause.Job).Intersect(report.Paused)];
        return answer;
    }

    // A stored line needs no newer format, even if an OS upgrade has removed its zone.
    private bool CanStore(JobDefinition line) =>
        partition.Options.FormatGate is not { } gate
        || JobFormats.FindRequirement(line) is not { Format: StoreFormat.V5 } required
        || (partition.Jobs.Find(line.Name) is { } stored && JobFormats.FindRequirement(stored.Definition) == required)
        || gate.TryEnable(StoreFormat.V5);

    private void RegisterDeclaredLines(PartitionRound round, WatchingNode node)
    {
        // If exactly one node had this line so far, it may be leaving the line to an imported duplicate job. Make that
        // node synchronize, because the line is no longer on only one machine.
        foreach (var line in node.Declaration.Lines)
        {
            if (ImportedLines.GetMatchKey(line.Job) is not { } key || table.FindNonCrontabJobsMatching(key).Count == 0)
                continue;
            if (table.GetNodesWithLine(key) is { Count: 1 } alone)
                RequestCrontabSync(alone.First());
        }

        table.AddOrReplaceNode(node);
        Elections.RecordNodeChange(node, round.Now);
    }

    private void Reconcile(PartitionRound round, WatchingNode node, CrontabReport report)
    {
        var name = node.Node.Name;
        var latest = Instants.Later(round.Now, report.Clock);
        var linesWithoutJob = node.LinesInPartition.Values.Where(line =>
            line.Job.IsLocal && partition.Jobs.Find(line.Job.Name) is null or { Deleted: true }
        );
        foreach (var line in linesWithoutJob)
            round.SaveCrontabLineJob(line.Job, Instants.Earlier(line.Since, round.Now), GetOwnPause(round, node, line));
        // Rewind the jobs whose cursor is ahead of the node. This happens if the node's clock was reset or its state
        // was lost.
        var ownJobs = table.GetJobsOfNode(name).Where(id => IsPerNodeJobOf(name, id));
        foreach (
            var id in ownJobs.Where(id => ClockResets.IsTooFarAhead(partition.Jobs.Find(id)!.Cursor, latest)).ToList()
        )
            round.ApplyRuleToJob(id, decision => ClockResets.RewindTimestamps(decision, report.Clock));
        var reportedSkips = report.Results.Skips.Where(skip => IsPerNodeJobOf(name, skip.Job));
        foreach (var skip in reportedSkips.Concat(FindUnreportedDueTimes(node, report)).OrderBy(skip => skip.Through))
            round.ApplyRuleToJob(skip.Job, decision => MirrorJobRules.RecordNodeReport(decision, skip));
        foreach (var run in report.Results.Runs.Where(run => IsPerNodeJobOf(name, run.Job)))
            RecordLocalRun(round, run, report.Clock);

        var known = report.Results.Runs.Select(run => run.Execution.Id).ToHashSet();
        var paused = report.Paused.ToHashSet();
        foreach (var id in table.GetJobsOfNode(name).Union(node.LinesInPartition.Keys).ToList())
        {
            var line = node.LinesInPartition.GetValueOrDefault(id)?.Job;
            if ((line ?? partition.Jobs.Find(id)?.Definition) is { IsLocal: false })
                Elections.ElectIfDue(round, id);
            // An edit moves the job's cursor, so apply it only after all earlier results have arrived.
            if (!report.IsComplete || !IsPerNodeJobOf(name, id))
                continue;
            bool IsUnknown(OpenExecution open) =>
                !known.Contains(open.Id) && (line is null || !MirrorJobRules.ShouldSendManualRun(open, round.Now));
            round.ApplyRuleToJob(id, decision =>
                MirrorJobRules.EndExecutionsUnknownToNode(decision, IsUnknown, report.Clock)
            );
            if (line is null && node.MayBeReplaced)
                round.ApplyRuleToJob(id, DeleteWithoutOutcomes);
            else if (line is null)
                round.DeleteJob(id);
            else
                round.SaveCrontabLineJob(line, round.Now);
            round.ApplyRuleToJob(id, decision =>
                MirrorJobRules.SkipUnreportedDueTimes(decision, report.Clock, paused.Contains(id))
            );
        }
    }

    private static void DeleteWithoutOutcomes(Decision decision)
    {
        if (decision.State is { Deleted: false })
            JobDecisions.DeleteAndRevokeAttempts(decision, discardsOutcomes: true);
    }

    // Returns the line's pause only if it was set on the job itself. The node reports drains and pause rules as pauses
    // too, but those are not copied: they apply to a new job anyway, and must end when the drain or rule ends.
    public Pause? GetOwnPause(PartitionRound round, WatchingNode node, DeclaredLine line) =>
        line.Pause switch
        {
            { Reason: Drain.LinePauseReason } when partition.Nodes.IsDrained(node.Node.Incarnation) => null,
            { } pause
                when round.Context.PauseRules.FindFor(line.Job) is { } rule
                    && (rule.Reason, rule.By, rule.Until) == (pause.Reason, pause.By, pause.Until) => null,
            var own => own,
        };

    // Finds due times for which the node reported neither a run nor a skip. This requires a complete report, which
    // includes unfinished runs. It also requires an unchanged line, so that the runs match the job's schedule.
    private List<SkipRecord> FindUnreportedDueTimes(WatchingNode node, CrontabReport report)
    {
        if (!report.IsComplete)
            return [];
        var skips = report.Results.Skips.ToLookup(skip => skip.Job);
        var gaps =
            from runs in report.Results.Runs.GroupBy(run => run.Job)
            where IsPerNodeJobOf(node.Node.Name, runs.Key)
            let job = partition.Jobs.Find(runs.Key)!
            where job.Definition.Equals(node.LinesInPartition.GetValueOrDefault(runs.Key)?.Job)
            from gap in MirrorJobRules.CreateSkipsForReportGaps(job, skips[runs.Key], runs)
            select gap;
        return [.. gaps];
    }

    /// <summary>Asks the node to reset the clock of all its per-node lines. Their jobs are updated by its next report.
    /// Null unless the command resets a job of a suspended node.</summary>
    public JobReply.Accepted? TryRequestClockReset(JobCommand command)
    {
        if (command is not JobCommand.ResetClock)
            return null;
        if (partition.Jobs.Find(command.Job) is not { Definition.IsLocal: true } job)
            return null;
        if (table.FindNode(job.Definition.Crontab!.Nodes[0]) is not { SuspendedUntil: not null } node)
            return null;
        node.MustResetClock = true;
        RequestCrontabSync(node);
        return new JobReply.Accepted(JobChange.Updated, job.Revision, []);
    }

    private void RecordLocalRun(PartitionRound round, LocalRun run, DateTimeOffset nodeClock)
    {
        round.ApplyRuleToJob(run.Job, decision => MirrorJobRules.RecordNodeReport(decision, run, nodeClock));
        if (run.Execution.Attempts is [.., var last] && (run.StartedAt ?? last.Result?.StartedAt) is { } start)
            partition.WorkSampler.RecordReport(Incarnation.LocalPlanner, new Report.Started(last.Id, start), round.Now);
        if (run.StartedAt is not { } at)
            return;
        if (
            partition.Jobs.Find(run.Job)?.FindOpenExecution(run.Execution.Id)?.Attempts
            is not [.., { IsFinished: false } attempt]
        )
            return;
        if (!partition.IsAttemptStarted(attempt.Id))
            partition.AttemptReports.HandleStarted(round, Incarnation.LocalPlanner, new Report.Started(attempt.Id, at));
    }

    // The node no longer watches crontabs, for example because cron was reinstalled, so remove its lines.
    public void DeleteCrontabJobsOfNode(PartitionRound round, NodeInfo node, bool mayBeReplaced = false)
    {
        if (table.GetJobsOfNode(node.Name).Count == 0 || partition.Nodes.HasSuccessor(node.Incarnation))
            return;
        var empty = new WatchingNode(node, new CrontabDeclaration("", []), _ => true) { MayBeReplaced = mayBeReplaced };
        RegisterDeclaredLines(round, empty);
        var report = new CrontabReport(0, node.Incarnation, 0, 0, round.Now, LocalResults.None) { IsComplete = true };
        Reconcile(round, empty, report);
        table.RemoveNode(empty);
    }

    /// <summary>Removes the lines of nodes that are retired, or have returned without the executor role.</summary>
    public void HandleNodeRecords(PartitionRound round, NodeRecordsChanged news)
    {
        nodeRecords = news.All;
        foreach (var node in news.Changed.Where(HasNoLines))
        {
            // A new process may have declared its lines before its record was written.
            if (table.FindNode(node.Name) is not { } watching || watching.Node.Incarnation == node.Process)
                DeleteCrontabJobsOfNode(
                    round,
                    new NodeInfo(node.Name, default, node.Tags),
                    NodeRecordRules.ReleasesKey(node)
                );
        }

        static bool HasNoLines(NodeRecord node) =>
            node.State == NodeState.Retired || (!node.IsOffline && !node.Roles.Contains(NodeRoles.Executor));
    }

    public void RemoveDeclarationOfProcess(PartitionRound round, Incarnation gone)
    {
        if (table.FindNode(gone) is not { } node)
            return;
        table.RemoveNode(node);
        Elections.RecordNodeChange(node, round.Now);

        // The view of a once line lists all of its nodes, and stays the same while one of them remains.
        foreach (var job in table.GetJobsOfNode(node.Node.Name).Where(id => table.GetNodesWithLine(id).Count == 0))
            partition.JobFeed.MarkChanged(job);
    }

    public void HandleAvailabilityChanged(PartitionRound round, Incarnation process)
    {
        if (table.FindNode(process) is { } node)
            Elections.RecordNodeChange(node, round.Now);
    }

    private bool IsPerNodeJobOf(string node, JobId id) =>
        partition.Jobs.Find(id)?.Definition.Crontab is { IsLocal: true } source && source.Nodes[0] == node;

    /// <summary>Re-elects the active variant of changed <c>once</c> lines, and requests records for the nodes of
    /// abandoned jobs. It runs after the <see cref="PartitionRound"/> has handled its messages.</summary>
    public void ReviewConflictsAndAbandonedJobs(PartitionRound round)
    {
        Elections.ElectAllDue(round);
        if (nodeRecords is not null && table.NewlyListedNodes.Count > 0)
            RequestMissingRecords(round, nodeRecords);
    }

    // Only a retirement removes an absent node's lines, and that takes a record. A once line may still list nodes that
    // went long ago, which matter only if it has no others.
    private void RequestMissingRecords(PartitionRound round, ImmutableDictionary<string, NodeRecord> records)
    {
        bool IsKnown(string node) => table.HasDeclaredLines(node) || records.ContainsKey(node);
        ImmutableArray<(string, DateTimeOffset)> unknown =
        [
            .. table
                .NewlyListedNodes.Where(node => !IsKnown(node))
                .SelectMany(table.GetJobsOfNode)
                .Distinct()
                .Select(id => partition.Jobs.Find(id)!.Definition.Crontab!.Nodes)
                .Where(nodes => !nodes.Any(IsKnown))
                .SelectMany(nodes => nodes)
                .Distinct()
                .Select(node => (node, round.Now)),
        ];
        table.NewlyListedNodes.Clear();
        if (!unknown.IsEmpty)
            round.SendToScheduler(new ImportNodes(unknown, "it has crontab lines, but has not connected"));
    }

    public void RequestSyncFromAffectedNodes(JobState? job, JobEvent e)
    {
        if (job?.Definition.Crontab is { IsLocal: true } source)
        {
            var isManualRun = e is JobEvent.ExecutionPlanned { Trigger: Trigger.Manual };
            if (isManualRun || e is JobEvent.Paused or JobEvent.Resumed or JobEvent.ExecutionKilled)
                RequestCrontabSync(table.FindNode(source.Nodes[0]));
        }
        else if (job?.Definition.Crontab is not null && e is JobEvent.Paused or JobEvent.Resumed)
        {
            foreach (var node in table.GetNodesWithLine(e.Job))
                RequestCrontabSync(node);
        }
        else if (e is JobEvent.Put or JobEvent.Deleted or JobEvent.Paused or JobEvent.Resumed)
        {
            RequestSyncFromNodesWithDuplicate(job?.Definition);
            RequestSyncFromNodesWithDuplicate((e as JobEvent.Put)?.Definition);
        }
    }

    private void RequestSyncFromNodesWithDuplicate(JobDefinition? job)
    {
        if (job is not { Crontab: null } || ImportedLines.GetMatchKey(job) is not { } key)
            return;
        foreach (var node in table.GetNodesWithLine(key))
            RequestCrontabSync(node);
    }

    public void RequestCrontabSync(WatchingNode? node)
    {
        if (node is not null && nodesAskedToSync.Add(node.Node.Incarnation))
            partition.Nodes.QueueOrder(node.Node.Incarnation, new Order.SyncCrontabs());
    }

    public bool IsAwaitingDeclarations(DateTimeOffset now) =>
        !now.HasReachedDeadline(DeclarationDeadline, DeclarationTimeout);
}
