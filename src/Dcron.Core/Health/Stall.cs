namespace Dcron.Core.Health;

/// <summary>
/// Due work does not start on a node, or its results do not arrive. A node has at most one stall, with its most
/// fundamental cause.
/// </summary>
/// <param name="Cause">One of <see cref="StallCauses"/>. It is text, so that a node can pass on a cause that a later
/// release added.</param>
/// <param name="Since">When the symptom was first observed.</param>
/// <param name="Detail">A description without job names, because callers who are restricted to labels also read
/// it.</param>
/// <param name="Jobs">The jobs responsible, or else the jobs affected; those with the most attempts first.</param>
public sealed record Stall(string Node, string Cause, DateTimeOffset Since, string Detail, ImmutableArray<JobId> Jobs)
{
    public const int MaxListedJobs = 10;

    public string Remedy => StallCauses.GetRemedy(Cause);

    /// <summary>The same sentence for the log, alerts, the web UI and the command line.</summary>
    public string Summary =>
        $"Node {Node} is stalled ({Cause}): {Detail}" + (Jobs.IsEmpty ? "" : $". Jobs: {string.Join(", ", Jobs)}");
}

/// <summary>The stalls of the whole cluster at one moment.</summary>
/// <param name="IsDetectorWarmedUp">False shortly after a failover, when a stall that continues may not have been detected again
/// yet.</param>
public sealed record StallReport(ImmutableArray<Stall> Stalls, bool IsDetectorWarmedUp);
