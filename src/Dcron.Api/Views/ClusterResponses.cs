using Dcron.Core.Health;
using Dcron.Core.Membership;

namespace Dcron.Api.Views;

internal static class ClusterResponses
{
    public static NodeResponse ToResponse(this NodeView node) =>
        new(
            node.Name,
            node.Address,
            node.Roles,
            node.Tags,
            node.Status.ToWireName(),
            node.Armed,
            node.Running,
            node.Queued,
            node.MaxRunning,
            node.ClockOffset?.FormatMilliseconds(),
            node.Version,
            node.Warning,
            node.Drain?.ToResponse()
        )
        {
            MaxRequests = node.MaxRequests > 0 ? node.MaxRequests : null,
            RunningRequests = node.MaxRequests > 0 ? node.RunningRequests : null,
            Linked = node.IsLinked,
            Since = node.Offline?.Since,
            Reason = node.Offline?.Reason,
            InheritsAllVariables = node.InheritsAllVariables,
            CouldAdopt = node.CouldAdopt,
            Problems = node.Problems.IsEmpty ? null : node.Problems,
        };

    /// <param name="attempts">The node's current attempts. Their counts replace the older ones in
    /// <paramref name="node"/>. Null if the node has no executor or does not respond.</param>
    public static NodeWithAttemptsResponse ToResponse(this NodeView node, NodeAttempts? attempts) =>
        attempts is null
            ? new(node.ToResponse(), attempts: null)
            : new(
                node.ToResponse() with
                {
                    Armed = attempts.Armed,
                    Running = attempts.Running,
                    Queued = attempts.Queued,
                },
                [.. attempts.Items.Select(ToResponse)]
            );

    public static DrainedResponse ToResponse(this Drain drain) => new(drain.At, drain.Reason, drain.By);

    public static NodeGroupResponse ToResponse(this NodeGroup group) =>
        new(
            group.TagValue,
            group.NodeCount,
            group.UpNodeCount,
            group.DrainedNodeCount,
            group.ArmedAttemptCount,
            group.RunningAttemptCount,
            group.QueuedAttemptCount
        );

    public static ClusterResponse ToResponse(
        this ClusterView cluster,
        IEnumerable<ObservedMemberStatuses> seen,
        IReadOnlyList<AwaitedNode> awaited
    )
    {
        var scheduler = new ClusterScheduler(
            cluster.SchedulerNode,
            cluster.SchedulerAddress,
            cluster.Term,
            cluster.Since
        );
        var members = cluster.Members.Select(node => node.ToResponse());
        var pauses = cluster.Pauses.Select(rule => rule.ToResponse());
        var stalls = cluster.Stalls?.Select(stall => new ClusterStall(
            stall.Node,
            stall.Cause,
            stall.Since,
            stall.Detail,
            stall.Jobs.ToNameArray(),
            stall.Remedy
        ));
        var terms = cluster.Terms.Select(term => new ClusterTerm(term.Term, term.Node, term.StartedAt));
        var journals = cluster.Journals.Select(journal => new ClusterJournal(
            journal.Id,
            journal.SequenceNr,
            journal.Snapshot,
            journal.LastWrite?.FormatMilliseconds()
        ));
        var observers = seen.Select(view => new ClusterObserver(view.ObserverNode, view.StatusByMemberName));
        var awaitedNodes = awaited.Select(node => new ClusterAwaitedNode(
            node.Name,
            node.AwaitedUntil,
            node.AttemptCount
        ));
        return new(
            scheduler,
            [.. members],
            cluster.Partitions,
            [.. pauses],
            stalls?.ToList(),
            [.. terms],
            [.. journals],
            [.. observers],
            cluster.List is { } list
                ? new(list.Number, [.. list.Members.Select(node => node.Name)], [.. list.Changes.Select(ToResponse)])
                : null
        )
        {
            Awaited = awaited.Count == 0 ? null : [.. awaitedNodes],
            Absent = cluster.GetAbsentNodes() is [_, ..] absent
                ? absent.ConvertAll(node => node.ToView().ToResponse())
                : null,
        };
    }

    private static ClusterMembershipChange ToResponse(ListChange change) =>
        new(
            change.Number,
            change.At,
            ListChange.FormatKind(change.Kind),
            [.. change.Nodes.Select(node => node.Name)],
            change.By,
            change.Why
        );

    private static NodeAttempt ToResponse(AttemptView attempt) =>
        new(
            attempt.Id.Execution.ToString(),
            attempt.Id.Execution.Job.Value,
            attempt.Id.Number,
            attempt.State.ToWireName(),
            attempt.PlannedStartAt,
            attempt.StartedAt
        );
}
