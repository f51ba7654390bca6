using System.Collections.Immutable;
using Dcron.Core.Executions;

namespace Dcron.Core.Jobs;

/// <summary>What a job that others follow still has to tell them.</summary>
/// <param name="Epoch">Tells this job's numbers from those of a deleted one of its name; 0: it has had no followers yet.</param>
/// <param name="Number">Of the latest end that followers are told of.</param>
/// <param name="Undelivered">Oldest first.</param>
public sealed record ParentOutbox(long Epoch, long Number, ImmutableArray<UndeliveredEnd> Undelivered)
{
    /// <summary>At most this many ends are kept for followers that cannot hear; the oldest gives way.</summary>
    public const int MaxUndelivered = 1000;

    public static readonly ParentOutbox None = new(0, 0, []);

    /// <summary>What so many further ends take the place of.</summary>
    public ImmutableArray<UndeliveredEnd> GivingWay(int ends) => Undelivered[..Math.Clamp(Undelivered.Length + ends - MaxUndelivered, 0, Undelivered.Length)];
}

/// <summary>An execution that has ended, or a due time that was skipped, and the followers that have not confirmed that they know.</summary>
public sealed record UndeliveredEnd(long Number, DateTimeOffset Due, string Suffix, Outcome Outcome, DateTimeOffset At, ImmutableArray<JobId> Followers)
{
    /// <summary>Why it was skipped; null: it was not, or the first release noted it.</summary>
    public Cause? Cause { get; init; }

    /// <summary>They have been told of this due time before: this takes the place of that.</summary>
    public bool Again { get; init; }

    /// <summary>The inputs that this run or an upstream run was given; null: none.</summary>
    public RunOverrides? Inputs { get; init; }
}
