using Dcron.Core.Definitions;

namespace Dcron.Core.Executions;

/// <summary>Limits the read of an execution to its summary and one node's attempts and output, so that its cost does
/// not depend on the other nodes.</summary>
public sealed record OutputScope(string Node)
{
    /// <summary>Selects <see cref="ExecutionSummary.PrimaryNode"/>.</summary>
    public static readonly OutputScope PrimaryNode = new("");

    /// <summary>Null for a job on one node, which is cheaper to read whole.</summary>
    public static OutputScope? ForJob(JobDefinition job) => job.Target.Nodes == 1 ? null : PrimaryNode;
}
