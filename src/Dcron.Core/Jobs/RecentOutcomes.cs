using System.Collections;
using System.Numerics;

namespace Dcron.Core.Jobs;

/// <summary>A job's latest outcomes, newest first. They are packed into one number, because a cluster may have 100,000 jobs.</summary>
/// <param name="Packed">Three bits per outcome, with the newest in the lowest bits. This layout is persisted.</param>
public readonly record struct RecentOutcomes(long Packed) : IReadOnlyList<Outcome>
{
    public const int Kept = 20;

    private const int Bits = 3;
    private const long One = (1L << Bits) - 1;
    private const long All = (1L << (Bits * Kept)) - 1;

    public static readonly RecentOutcomes None = new(0);

    public int Count => (64 - BitOperations.LeadingZeroCount((ulong)Packed) + Bits - 1) / Bits;

    public Outcome this[int index]
    {
        get
        {
            ArgumentOutOfRangeException.ThrowIfNegative(index);
            ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual(index, Count);
            return (Outcome)((Packed >> (index * Bits)) & One);
        }
    }

    /// <param name="outcomes">Newest first.</param>
    public static RecentOutcomes Of(IEnumerable<Outcome> outcomes) => outcomes.Take(Kept).Reverse().Aggregate(None, (recent, outcome) => recent.With(outcome));

    public RecentOutcomes With(Outcome latest) => new(((Packed << Bits) | (long)latest) & All);

    public int Failures() => this.Count(IsFailure);

    /// <summary>Whether the job recovered from a failure three times or more. Skipped and cancelled runs do not count.</summary>
    public bool IsFlapping()
    {
        var (recoveries, hasFailed) = (0, false);
        for (var i = Count - 1; i >= 0; i--)
        {
            if (hasFailed && this[i] == Outcome.Succeeded) recoveries++;
            hasFailed = IsFailure(this[i]) || (hasFailed && this[i] != Outcome.Succeeded);
        }

        return recoveries >= 3;
    }

    private static bool IsFailure(Outcome outcome) => outcome is Outcome.Failed or Outcome.TimedOut or Outcome.Lost;

    public IEnumerator<Outcome> GetEnumerator()
    {
        for (var i = 0; i < Count; i++) yield return this[i];
    }

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
}
