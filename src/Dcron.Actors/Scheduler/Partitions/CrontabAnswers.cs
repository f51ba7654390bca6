using System.Collections.Immutable;
using Dcron.Core.Definitions;
using Dcron.Core.Executor;
using Dcron.Core.Jobs;
using Dcron.Core.Rules;
using Dcron.Core.Schedules;

namespace Dcron.Actors.Scheduler.Partitions;

/// <summary>Builds one partition's part of a node's <see cref="CrontabOrders"/>.</summary>
internal sealed class CrontabAnswers(Partition partition, WatchingNode node, DateTimeOffset now)
{
    private const int MaxProblems = 20;

    /// <param name="holders">The nodes that hold back the storage format.</param>
    public static CrontabsAnswered Rejection(CrontabReport report, IReadOnlyList<string>? holders = null) => new(Empty(report) with
    {
        IsRejected = true,
        Problems = holders is null or [] ? [] :
        [
            $"Plain lines run without history, and once lines do not run, because storage format 3 is held back by {NameList.Some(holders)}. "
                + "Upgrade all nodes and turn dcron.cluster.keep-way-back off",
        ],
    });

    public CrontabsAnswered To(CrontabReport report, bool awaitsNodes)
    {
        var mirrors = partition.Crontabs.JobsOf(node.Node.Name).Select(id => partition.Jobs.Find(id)!).Where(job => job.Definition.IsLocal).ToList();
        var taken = node.Own.Values.Select(line => line.Job).Where(line => partition.Jobs.Find(line.Name) is { Definition.Crontab: null }).ToList();
        var duplicates = Duplicates().ToList();
        var problems = taken.Select(line => $"{PlaceOf(line)}: another job has this line's name. Delete the job {line.Name}, or rename the line")
            .Concat(duplicates.Select(Describe))
            .Concat(node.Own.Values.Select(line => ZoneProblem(line.Job)).OfType<string>());
        var orders = Empty(report) with
        {
            Pauses = [.. mirrors.Select(PauseOf).OfType<LinePause>()],
            Executions = [.. mirrors.SelectMany(job => job.Open).Where(open => open.KillReason is not null || Mirrors.IsRequested(open, now))],
            Duplicates = [.. duplicates.Where(one => one.Yields).Select(one => new DuplicateLine(one.Line.Name, one.Of))],
            IsProvisional = awaitsNodes && duplicates.Exists(one => one is { Yields: true, Kind: Duplication.UnknownMachine }),
            Problems = [.. problems.Take(MaxProblems)],
        };
        return new CrontabsAnswered(orders)
        {
            Revisions = mirrors.ToImmutableDictionary(job => job.Name, job => job.Revision),
            Foreign =
                [.. report.Results.Records.Select(record => record.Id.Execution.Job).Where(id => partition.Jobs.Find(id) is { Definition.IsLocal: false })],
        };
    }

    private static CrontabOrders Empty(CrontabReport report) => new(report.Term, report.From, report.Number);

    private static string PlaceOf(JobDefinition line) => $"{line.Crontab!.File}:{line.Crontab.Line}";

    private static string Describe(Duplicate duplicate) => $"{PlaceOf(duplicate.Line)}: duplicate of the job {duplicate.Of}, "
        + (duplicate.Yields ? "which runs instead of this line" : "and both run, because several machines have this line")
        + ". Delete that job, or remove the line";

    // A machine under maintenance still needs what it starts at boot.
    private LinePause? PauseOf(JobState job) => job.Pause is { } pause ? new(job.Name, pause)
        : partition.Nodes.IsDrained(node.Node.Incarnation) && job.Definition.Schedule is not ClusterStartSchedule
            ? new(job.Name, new(now, "its node is drained"))
        : null;

    private string? ZoneProblem(JobDefinition line) =>
        partition.Crontabs.Contested.Contains(line.Name) && partition.Jobs.Find(line.Name)?.Definition.Schedule is { } active
        && active.TimeZone != line.Schedule.TimeZone
            ? $"{PlaceOf(line)}: this node does not run the once line, because other nodes have it in the time zone {active.TimeZone ?? "UTC"}. "
                + "Set CRON_TZ in the file"
            : null;

    private IEnumerable<Duplicate> Duplicates()
    {
        foreach (var line in node.Declaration.Lines.Select(declared => declared.Job))
        {
            if (ImportedLines.KeyOf(line) is not { } key) continue;
            foreach (var id in partition.Crontabs.OrdinaryJobsLike(key))
            {
                var kind = ImportedLines.Compare(line, partition.Jobs.Find(id)!, node.Node, node.Declaration.Host);
                if (kind == Duplication.None) continue;
                // One imported job must not stop a line such as log rotation on every machine.
                yield return new Duplicate(line, id, kind, Yields: kind == Duplication.Certain || partition.Crontabs.NodesWith(key).Count == 1);
                break;
            }
        }
    }

    private sealed record Duplicate(JobDefinition Line, JobId Of, Duplication Kind, bool Yields);
}
