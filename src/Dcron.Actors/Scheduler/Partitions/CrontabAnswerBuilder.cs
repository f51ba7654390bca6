namespace Dcron.Actors.Scheduler.Partitions;

/// <summary>Builds one partition's part of a node's <see cref="CrontabOrders"/>.</summary>
internal sealed class CrontabAnswerBuilder(Partition partition, WatchingNode node, DateTimeOffset now)
{
    private const int MaxProblems = 20;

    /// <param name="holders">The nodes that block the storage format upgrade.</param>
    public static CrontabsAnswered CreateRejection(CrontabReport report, IReadOnlyList<string>? holders = null)
    {
        var orders = CreateEmptyOrders(report) with { IsRejected = true, Problems = [] };
        if (holders is null or [])
            return new(orders);
        var problem =
            "Per-node lines run without history, and once lines do not run, "
            + $"because storage format 3 is held back by {NameList.Summarize(holders)}. "
            + "Upgrade all nodes and turn dcron.cluster.allow-rollback off";
        return new(orders with { Problems = [problem] });
    }

    public CrontabsAnswered Build(CrontabReport report, bool awaitsNodes)
    {
        var mirrors = partition
            .Crontabs.GetJobsOfNode(node.Node.Name)
            .Select(id => partition.Jobs.Find(id)!)
            .Where(job => job.Definition.IsLocal)
            .ToList();
        var taken = node
            .LinesInPartition.Values.Select(line => line.Job)
            .Where(line => partition.Jobs.Find(line.Name) is { Definition.Crontab: null })
            .ToList();
        var duplicates = partition.Crontabs.HasPossibleDuplicates(node) ? FindDuplicates().ToList() : [];
        var problems = taken
            .Select(line =>
                $"{FormatLocation(line)}: another job has this line's name. Delete the job {line.Name}, or rename the line"
            )
            .Concat(node.HeldBackLines.Select(line => DescribeHeldBackLine(line.Job)).OfType<string>())
            .Concat(duplicates.Select(DescribeDuplicate))
            .Concat(node.LinesInPartition.Values.Select(line => DescribeVersionConflict(line.Job)).OfType<string>());
        var executions = mirrors
            .SelectMany(job => job.Open)
            .Where(open => open.KillReason is not null || MirrorJobRules.ShouldSendManualRun(open, now));
        var deferring = duplicates.Where(one => one.DefersToOriginalJob);
        var orders = CreateEmptyOrders(report) with
        {
            Pauses = [.. mirrors.Select(GetEffectivePause).OfType<LinePause>(), .. GetOnceLinePauses()],
            Executions = [.. executions],
            Duplicates = [.. deferring.Select(one => new DuplicateLine(one.Line.Name, one.OriginalJob))],
            ResetsClock = node.MustResetClock,
            IsProvisional = awaitsNodes && deferring.Any(one => one.Kind == Duplication.UnknownMachine),
            Problems = [.. problems.Take(MaxProblems)],
        };
        if (report.Results.Records.IsEmpty)
            return new(orders);
        var recordedJobs = report.Results.Records.Select(record => record.Id.Execution.Job);
        return new CrontabsAnswered(orders)
        {
            RevisionsByJob = mirrors.ToImmutableDictionary(job => job.Name, job => job.Revision),
            NameClashingJobs = [.. recordedJobs.Where(id => partition.Jobs.Find(id) is { Definition.IsLocal: false })],
        };
    }

    private static CrontabOrders CreateEmptyOrders(CrontabReport report) =>
        new(report.Term, report.From, report.Number);

    private static string FormatLocation(JobDefinition line) => $"{line.Crontab!.File}:{line.Crontab.Line}";

    private static string? DescribeHeldBackLine(JobDefinition line) =>
        JobFormats.FindRequirement(line) is { } required
            ? $"{FormatLocation(line)}: the line {(line.IsLocal ? "runs without history" : "does not run")}, "
                + $"because it uses {required.Feature}, and storage format 5 is held back. "
                + $"Either {required.Alternative ?? "change the line"}, or finish the upgrade"
            : null;

    private static string DescribeDuplicate(Duplicate duplicate)
    {
        var effect = duplicate switch
        {
            { DefersToOriginalJob: true } => "which runs instead of this line",
            { Kind: Duplication.UnknownAccount } =>
                "and both run, because several users have this line and the job names none",
            { Kind: Duplication.DifferentRebootTrigger } => "and both run when the whole cluster starts",
            { Kind: Duplication.DifferentTimeZone } => "and both run, because their time zones differ",
            _ => "and both run, because several machines have this line",
        };
        return $"{FormatLocation(duplicate.Line)}: duplicate of the job {duplicate.OriginalJob}, {effect}. Delete that job, or remove the line";
    }

    // A drain does not pause @reboot lines, which a machine under maintenance still needs.
    private LinePause? GetEffectivePause(JobState job)
    {
        if (job.Pause is { } pause)
            return new(job.Name, pause);
        var isPausedByDrain =
            partition.Nodes.IsDrained(node.Node.Incarnation) && job.Definition.Schedule is not ClusterStartSchedule;
        return isPausedByDrain ? new(job.Name, new(now, Drain.LinePauseReason)) : null;
    }

    // Only the node can carry a pause over to a renamed line, because the old and the new job may be in different
    // partitions.
    private IEnumerable<LinePause> GetOnceLinePauses() =>
        from id in partition.Crontabs.GetJobsOfNode(node.Node.Name).Union(node.LinesInPartition.Keys)
        let job = partition.Jobs.Find(id)
        where job is { Definition.Crontab.IsLocal: false, Pause.Rule: null }
        select new LinePause(id, job.Pause!);

    private string? DescribeVersionConflict(JobDefinition line)
    {
        if (line.IsLocal || partition.Jobs.Find(line.Name)?.Definition is not { Crontab: { } source } active)
            return null;
        if (source.Digest == line.Crontab!.Digest)
            return null;
        var cause =
            active.Schedule.TimeZone == line.Schedule.TimeZone
                ? $"another version is active on {NameList.Summarize(source.Nodes)}. Deploy the same line to all nodes"
                : $"other nodes have it in the time zone {active.Schedule.TimeZone ?? "UTC"}. Set CRON_TZ in the file";
        return $"{FormatLocation(line)}: this node does not run the once line, because {cause}";
    }

    private IEnumerable<Duplicate> FindDuplicates()
    {
        var isOnlyNode =
            node.Node.Name == partition.Settings.NodeName
            && partition.Nodes.EligibleNodes.All(other => other.Name == node.Node.Name);
        var lines = node.Declaration.Lines.Select(declared => declared.Job);
        foreach (var equal in lines.GroupBy(ImportedLines.GetMatchKey))
        {
            if (equal.Key is not { } key)
                continue;
            if (partition.Crontabs.FindNonCrontabJobsMatching(key) is not { Count: > 0 } imports)
                continue;
            var hasSeveralUsers = equal.DistinctBy(line => ((ShellWork)line.Work).User).Count() > 1;
            var site = new CrontabLineHost(node.Node, node.Declaration.Host, isOnlyNode, hasSeveralUsers);
            // One imported job must not stop a line such as log rotation on every machine.
            var isOnOneMachine = partition.Crontabs.GetNodesWithLine(key).Count == 1;
            foreach (var line in equal)
            {
                var found =
                    from id in imports
                    let kind = ImportedLines.DetectDuplication(line, partition.Jobs.Find(id)!, site, now)
                    where kind != Duplication.None
                    let defers = kind == Duplication.Certain || (kind == Duplication.UnknownMachine && isOnOneMachine)
                    select new Duplicate(line, id, kind, defers);
                if (found.MaxBy(duplicate => duplicate.DefersToOriginalJob) is { } best)
                    yield return best;
            }
        }
    }

    private sealed record Duplicate(JobDefinition Line, JobId OriginalJob, Duplication Kind, bool DefersToOriginalJob);
}
