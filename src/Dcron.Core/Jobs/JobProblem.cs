namespace Dcron.Core.Jobs;

/// <summary>A condition that keeps a job from running now.</summary>
/// <param name="Cause">A sentence without a full stop. It names no job that a reader of this one may not see.</param>
public sealed record JobProblem(MissReason Reason, string Cause)
{
    /// <summary>Null: not known.</summary>
    public DateTimeOffset? Since { get; init; }
}
