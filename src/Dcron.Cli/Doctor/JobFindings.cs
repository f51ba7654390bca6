using System.Collections.Immutable;
using Dcron.Cli.Output;
using Dcron.Contracts.Client;
using Dcron.Contracts.Responses;
using Dcron.Core.Connectors;
using Dcron.Core.Nodes;
using Dcron.Core.Rules;

namespace Dcron.Cli.Doctor;

/// <summary>The checks of all jobs: no matching node, a missing upstream job, a warning about the schedule, or unreported crontab lines.</summary>
internal sealed class JobFindings(IEnumerable<NodeResponse> nodes)
{
    private readonly List<NodeView> nodes = [.. nodes.Select(NodeOf)];
    private readonly List<string> homeless = [];
    private readonly List<string> idle = [];
    private readonly List<string> withScheduleWarning = [];
    private readonly List<string> unreported = [];
    private readonly SortedSet<string> silentNodes = new(StringComparer.Ordinal);
    private readonly HashSet<JobId> names = [];
    private readonly List<(string Job, List<JobId> Parents)> followers = [];

    public void Add(JobOutline job, IReadOnlyList<string> warnings)
    {
        var name = job.Name;
        if (JobId.TryOf(name, out var id)) names.Add(id);
        if (job.Crontab is { } crontab) AddWatched(name, crontab, warnings);
        else AddTarget(name, job.TargetTags, job.WorkKind);
        if (warnings.Any(warning => warning.StartsWith("schedule:", StringComparison.Ordinal))) withScheduleWarning.Add(name);
        if (job.After is { } after) followers.Add((name, [.. after.Jobs.Select(parent => JobId.Of(parent))]));
    }

    public IEnumerable<Finding> All()
    {
        yield return Targets();
        yield return Parents();
        if (withScheduleWarning.Count > 0) yield return Schedules();
        if (unreported.Count > 0) yield return Reports();
    }

    private Finding Reports() => Finding.Doubtful(
        "reports", $"no reports from {NameList.Some([.. silentNodes])}, so these crontab lines may not be running: {NameList.Some(unreported)}",
        "Check that dcrond runs there and can reach the cluster, and read its log.");

    // Advice, because such a schedule may be intended, and must not keep 'dcron status' degraded.
    private Finding Schedules() => Finding.Doubtful(
        "schedules", $"these jobs may not run when intended: {NameList.Some(withScheduleWarning)}",
        "Run 'dcron job list' to see the warnings, and correct the schedules.") with { IsAdvice = true };

    private Finding Targets()
    {
        const string setTags = "If a node with these tags is down, start it. Otherwise correct target.tags of the jobs, or dcron.node.tags of a node.";
        if (homeless.Count > 0) return Finding.Doubtful("targets", $"no node has the tags required by {NameList.Some(homeless)}", setTags);
        return idle.Count > 0
            ? Finding.Doubtful("targets", NameList.Some(idle), "Undrain or restart these nodes, or start others with the same tags or crontab line.")
            : Finding.Fine("targets", "every job has a matching node");
    }

    private Finding Parents()
    {
        var lost = (
            from follower in followers
            let missing = LostParents.Of(follower.Parents, names.Contains)
            where !missing.IsEmpty
            select $"{follower.Job} (after {string.Join(", ", missing)})").ToList();
        if (lost.Count == 0) return Finding.Fine("parents", "all upstream jobs exist");
        const string remedy = "Create the missing jobs ('dcron job restore' restores a deleted one), or remove them from `after` in the dependent jobs.";
        return Finding.Doubtful("parents", $"these jobs depend on jobs that do not exist: {NameList.Some(lost)}", remedy);
    }

    // Only the server knows how far a node has reported.
    private void AddWatched(string job, JobCrontab crontab, IReadOnlyList<string> warnings)
    {
        foreach (var warning in warnings.Select(text => text.Split(": ", 2)))
        {
            if (warning is ["target", var why]) idle.Add($"{job}: {why}");
            if (warning is not ["crontab", _]) continue;
            unreported.Add(job);
            silentNodes.UnionWith(crontab.Nodes);
        }
    }

    private void AddTarget(string job, IReadOnlyDictionary<string, string> asked, string kind)
    {
        var target = Target.AnyOneNode with { Tags = Sorted(asked) };
        if (ConnectorKind.Find(kind) is not null) target = ConnectorTag.AddTo(target);
        if (JobWarnings.WhyNobody(target, nodes) is not { } why) return;
        if (nodes.Exists(node => node.Roles.Contains(NodeRoles.Executor) && Targeting.Matches(target, node.Name, node.Tags))) idle.Add($"{job}: {why}");
        else homeless.Add($"{job} ({(target.Tags.ContainsKey(ConnectorTag.Name) ? why : asked.Text())})");
    }

    private static NodeView NodeOf(NodeResponse node) =>
        new(node.Name, "", [.. node.Roles], Sorted(node.Tags), node.Status, null, null, null, null)
        {
            Drain = node.Drained is null ? null : new Drain(node.Name, "", "", default),
        };

    private static ImmutableSortedDictionary<string, string> Sorted(IReadOnlyDictionary<string, string> tags) =>
        tags.ToImmutableSortedDictionary(StringComparer.Ordinal);
}
