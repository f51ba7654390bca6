namespace Dcron.Core.Jobs;

/// <summary>A condition that keeps a job from running now.</summary>
/// <param name="Cause">A sentence without a final period. It never names a job that the reader may not be allowed to
/// see.</param>
public sealed record JobProblem(MissReason Reason, string Cause)
{
    /// <summary>When the condition began, or null if unknown.</summary>
    public DateTimeOffset? Since { get; init; }
}
