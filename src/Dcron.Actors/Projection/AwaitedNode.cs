namespace Dcron.Actors.Projection;

/// <summary>
/// A disconnected node whose commands may still be running. After its removal from the cluster, only its attempts refer
/// to it.
/// </summary>
/// <param name="AwaitedUntil">When the first of its attempts becomes lost.</param>
public sealed record AwaitedNode(string Name, DateTimeOffset AwaitedUntil, int AttemptCount)
{
    internal static IReadOnlyList<AwaitedNode> FromExecutions(IEnumerable<ExecutionView> open) =>
        [
            .. open.SelectMany(execution => execution.Attempts)
                .Where(attempt => attempt.NodeRestartDeadline is not null)
                .GroupBy(attempt => attempt.Id.Node)
                .Select(node => new AwaitedNode(
                    node.Key,
                    node.Min(attempt => attempt.NodeRestartDeadline!.Value),
                    node.Count()
                ))
                .OrderBy(node => node.Name, StringComparer.Ordinal),
        ];
}
