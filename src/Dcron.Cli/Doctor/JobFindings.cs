using System.Collections.Immutable;
using System.Text.Json;
using Dcron.Cli.Primitives;
using Dcron.Core.Connectors;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;
using Dcron.Core.Rules;

namespace Dcron.Cli.Doctor;

/// <summary>What one look at all jobs has found: those that no node can run, and those that run after others which do not exist.</summary>
internal sealed class JobFindings(IEnumerable<JsonElement> nodes)
{
    private readonly List<NodeView> nodes = [.. nodes.Select(NodeOf)];
    private readonly List<string> homeless = [];
    private readonly List<string> idle = [];
    private readonly HashSet<JobId> names = [];
    private readonly List<(string Job, List<JobId> Parents)> followers = [];

    public void Add(JsonElement job)
    {
        var name = job.Text("name");
        if (JobId.TryOf(name, out var id)) names.Add(id);
        AddTarget(name, job.Member("target") ?? default, job.Member("work")?.Text("kind") ?? "");
        if (job.Member("after") is { } after) followers.Add((name, [.. after.Items("jobs").Select(parent => JobId.Of(parent.ToString()))]));
    }

    public IEnumerable<Finding> All() => [Targets(), Parents()];

    private Finding Targets()
    {
        const string setTags = "Correct target.tags of the jobs, or start nodes with these tags (dcron.node.tags).";
        if (homeless.Count > 0) return Finding.Doubtful("targets", $"no node has the tags of {NameList.Some(homeless)}", setTags);
        return idle.Count > 0
            ? Finding.Doubtful("targets", NameList.Some(idle), "Let these nodes work again, or start others with their tags.")
            : Finding.Fine("targets", "every job has a node with its tags");
    }

    private Finding Parents()
    {
        var lost = (
            from follower in followers
            let missing = LostParents.Of(follower.Parents, names.Contains)
            where !missing.IsEmpty
            select $"{follower.Job} (after {string.Join(", ", missing)})").ToList();
        if (lost.Count == 0) return Finding.Fine("parents", "every job that runs after others has them all");
        const string remedy = "Create the missing jobs ('dcron job restore' brings back a deleted one), or take them out of the `after` of these.";
        return Finding.Doubtful("parents", $"these run after jobs that do not exist: {NameList.Some(lost)}", remedy);
    }

    private void AddTarget(string job, JsonElement asked, string kind)
    {
        var target = Target.AnyOneNode with { Tags = TagsOf(asked) };
        if (ConnectorKind.Find(kind) is not null) target = ConnectorTag.AddTo(target);
        if (JobWarnings.WhyNobody(target, nodes) is not { } why) return;
        if (nodes.Exists(node => node.Roles.Contains(NodeRoles.Executor) && Targeting.Matches(target, node.Tags))) idle.Add($"{job}: {why}");
        else homeless.Add($"{job} ({(target.Tags.ContainsKey(ConnectorTag.Name) ? why : asked.Pairs("tags"))})");
    }

    private static NodeView NodeOf(JsonElement node) =>
        new(node.Text("name"), "", [.. node.Items("roles").Select(role => role.ToString())], TagsOf(node), node.Text("status"), null, null, null, null)
        {
            Drain = node.Member("drained") is null ? null : new Drain(node.Text("name"), "", "", default),
        };

    private static ImmutableSortedDictionary<string, string> TagsOf(JsonElement thing) =>
        thing.Member("tags") is { ValueKind: JsonValueKind.Object } tags
            ? tags.EnumerateObject().ToImmutableSortedDictionary(tag => tag.Name, tag => tag.Value.ToString(), StringComparer.Ordinal)
            : ImmutableSortedDictionary<string, string>.Empty;
}
