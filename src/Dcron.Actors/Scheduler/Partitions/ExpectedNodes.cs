using Dcron.Actors.Protocol;

namespace Dcron.Actors.Scheduler.Partitions;

/// <summary>A partition's index of <see cref="PlanningContext.ExpectedNodes"/>.</summary>
internal sealed class ExpectedNodes
{
    private readonly Dictionary<string, NodeInfo> expected = [];
    private ImmutableDictionary<string, NodeRecord>? records;
    private HashSet<string> drained = [];

    public bool AreKnown => records is not null;

    /// <summary>A live view.</summary>
    public IReadOnlyCollection<NodeInfo> All => expected.Values;

    public bool WasRetiredByOperator(NodeInfo node) =>
        records?.GetValueOrDefault(node.Name) is { } record
        && record.Process == node.Incarnation
        && NodeRecordRules.WasRetiredByOperator(record);

    /// <summary>The names whose machine was retired or replaced. Call it before applying the news.</summary>
    public List<string> FindFormerMachines(NodeRecordsChanged news) =>
        [
            .. (AreKnown ? news.Changed : news.All.Values)
                .Where(node =>
                    node.State == NodeState.Retired
                    || (
                        node.Key.Length > 0
                        && records?.GetValueOrDefault(node.Name)?.Key is [_, ..] key
                        && key != node.Key
                    )
                )
                .Select(node => node.Name),
        ];

    public void Apply(NodeRecordsChanged news)
    {
        var changed = AreKnown ? news.Changed : news.All.Values;
        records = news.All;
        foreach (var node in changed)
            Refresh(node.Name);
    }

    public void Apply(Drains drains)
    {
        var changed = drained;
        drained = [.. drains.Nodes.Select(drain => drain.Node)];
        changed.SymmetricExceptWith(drained);
        foreach (var name in changed)
            Refresh(name);
    }

    /// <summary>Also true once the record of a retired node has been dropped.</summary>
    public bool IsRetired(string node) =>
        AreKnown && records!.GetValueOrDefault(node) is null or { State: NodeState.Retired };

    public bool HasRetiredRecord(string node) => records?.GetValueOrDefault(node) is { State: NodeState.Retired };

    public bool HasLeftTarget(JobState job, string node) =>
        IsRetired(node)
        || (
            records?[node] is { State: NodeState.Connected } known
            && !Targeting.Matches(job.Definition.Target, known.Tags)
        );

    private void Refresh(string name)
    {
        if (
            records?.GetValueOrDefault(name) is ({ State: NodeState.Connected } or { IsMissing: true }) and var node
            && node.Roles.Contains(NodeRoles.Executor)
            && !drained.Contains(name)
        )
            expected[name] = new(name, node.Process, node.Tags);
        else
            expected.Remove(name);
    }
}
