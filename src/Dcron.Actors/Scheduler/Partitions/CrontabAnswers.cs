namespace Dcron.Actors.Scheduler.Partitions;

/// <summary>Builds one partition's part of a node's <see cref="CrontabOrders"/>.</summary>
internal sealed class CrontabAnswers(Partition partition, WatchingNode node, DateTimeOffset now)
{
    public const string DrainReason = "its node is drained";

    private const int MaxProblems = 20;

    /// <param name="holders">The nodes that block the storage format upgrade.</param>
    public static CrontabsAnswered Rejection(CrontabReport report, IReadOnlyList<string>? holders = null) =>
        new(
            Empty(report) with
            {
                IsRejected = true,
                Problems = holders is null or []
                    ? []
                    :
                    [
                        $"Plain lines run without history, and once lines do not run, because storage format 3 is held back by {NameList.Summarize(holders)}. "
                            + "Upgrade all nodes and turn dcron.cluster.keep-way-back off",
                    ],
            }
        );

    public CrontabsAnswered Build(CrontabReport report, bool awaitsNodes)
    {
        var mirrors = partition
            .Crontabs.JobsOf(node.Node.Name)
            .Select(id => partition.Jobs.Find(id)!)
            .Where(job => job.Definition.IsLocal)
            .ToList();
        var taken = node
            .Own.Values.Select(line => line.Job)
            .Where(line => partition.Jobs.Find(line.Name) is { Definition.Crontab: null })
            .ToList();
        var duplicates = FindDuplicates().ToList();
        var problems = taken
            .Select(line =>
                $"{FormatLocation(line)}: another job has this line's name. Delete the job {line.Name}, or rename the line"
            )
            .Concat(duplicates.Select(Describe))
            .Concat(node.Own.Values.Select(line => DescribeVersionConflict(line.Job)).OfType<string>());
        var orders = Empty(report) with
        {
            Pauses = [.. mirrors.Select(PauseOf).OfType<LinePause>(), .. PausesOfOnceLines()],
            Executions =
            [
                .. mirrors
                    .SelectMany(job => job.Open)
                    .Where(open => open.KillReason is not null || Mirrors.IsRequested(open, now)),
            ],
            Duplicates =
            [
                .. duplicates.Where(one => one.Yields).Select(one => new DuplicateLine(one.Line.Name, one.OriginalJob)),
            ],
            ResetsClock = node.MustResetClock,
            IsProvisional =
                awaitsNodes && duplicates.Exists(one => one is { Yields: true, Kind: Duplication.UnknownMachine }),
            Problems = [.. problems.Take(MaxProblems)],
        };
        return new CrontabsAnswered(orders)
        {
            Revisions = mirrors.ToImmutableDictionary(job => job.Name, job => job.Revision),
            Foreign =
            [
                .. report
                    .Results.Records.Select(record => record.Id.Execution.Job)
                    .Where(id => partition.Jobs.Find(id) is { Definition.IsLocal: false }),
            ],
        };
    }

    private static CrontabOrders Empty(CrontabReport report) => new(report.Term, report.From, report.Number);

    private static string FormatLocation(JobDefinition line) => $"{line.Crontab!.File}:{line.Crontab.Line}";

    private static string Describe(Duplicate duplicate)
    {
        var effect = duplicate switch
        {
            { Yields: true } => "which runs instead of this line",
            { Kind: Duplication.UnknownAccount } =>
                "and both run, because several users have this line and the job names none",
            { Kind: Duplication.OtherBoot } => "and both run when the whole cluster starts",
            _ => "and both run, because several machines have this line",
        };
        return $"{FormatLocation(duplicate.Line)}: duplicate of the job {duplicate.OriginalJob}, {effect}. Delete that job, or remove the line";
    }

    // A drain does not pause @reboot lines, which a machine under maintenance still needs.
    private LinePause? PauseOf(JobState job)
    {
        if (job.Pause is { } pause)
            return new(job.Name, pause);
        var isPausedByDrain =
            partition.Nodes.IsDrained(node.Node.Incarnation) && job.Definition.Schedule is not ClusterStartSchedule;
        return isPausedByDrain ? new(job.Name, new(now, DrainReason)) : null;
    }

    // Only the node can carry a pause over to a renamed line, because the old and the new job may be in different
    // partitions.
    private IEnumerable<LinePause> PausesOfOnceLines() =>
        from id in partition.Crontabs.JobsOf(node.Node.Name).Union(node.Own.Keys)
        let job = partition.Jobs.Find(id)
        where job is { Definition.Crontab.IsLocal: false, Pause.Rule: null }
        select new LinePause(id, job.Pause!);

    private string? DescribeVersionConflict(JobDefinition line)
    {
        if (
            line.IsLocal
            || partition.Jobs.Find(line.Name)?.Definition is not { Crontab: { } source } active
            || source.Digest == line.Crontab!.Digest
        )
            return null;
        return $"{FormatLocation(line)}: this node does not run the once line, because "
            + (
                active.Schedule.TimeZone == line.Schedule.TimeZone
                    ? $"another version is active on {NameList.Summarize(source.Nodes)}. Deploy the same line to all nodes"
                    : $"other nodes have it in the time zone {active.Schedule.TimeZone ?? "UTC"}. Set CRON_TZ in the file"
            );
    }

    private IEnumerable<Duplicate> FindDuplicates()
    {
        var isOnlyNode =
            node.Node.Name == partition.Settings.NodeName
            && partition.Nodes.Eligible.All(other => other.Name == node.Node.Name);
        foreach (var equal in node.Declaration.Lines.Select(declared => declared.Job).GroupBy(ImportedLines.KeyOf))
        {
            if (equal.Key is not { } key || partition.Crontabs.OrdinaryJobsLike(key) is not { Count: > 0 } imports)
                continue;
            var site = new LineSite(
                node.Node,
                node.Declaration.Host,
                isOnlyNode,
                equal.DistinctBy(line => ((ShellWork)line.Work).User).Count() > 1
            );
            // One imported job must not stop a line such as log rotation on every machine.
            var isOnOneMachine = partition.Crontabs.NodesWith(key).Count == 1;
            foreach (var line in equal)
            {
                var found =
                    from id in imports
                    let kind = ImportedLines.Compare(line, partition.Jobs.Find(id)!, site, now)
                    where kind != Duplication.None
                    select new Duplicate(
                        line,
                        id,
                        kind,
                        Yields: kind == Duplication.Certain || (kind == Duplication.UnknownMachine && isOnOneMachine)
                    );
                if (found.MaxBy(duplicate => duplicate.Yields) is { } best)
                    yield return best;
            }
        }
    }

    private sealed record Duplicate(JobDefinition Line, JobId OriginalJob, Duplication Kind, bool Yields);
}
