using System.Collections;
using System.Numerics;

namespace Dcron.Core.Jobs;

/// <summary>A job's latest outcomes, newest first, packed in a number because there may be 100,000 jobs.</summary>
/// <param name="Packed">Three bits per outcome, with the newest in the lowest bits. This layout is persisted.</param>
public readonly record struct RecentOutcomes(long Packed) : IReadOnlyList<Outcome>
{
    public const int Capacity = 20;

    private const int BitsPerOutcome = 3;
    private const long OutcomeMask = (1L << BitsPerOutcome) - 1;
    private const long PackedMask = (1L << (BitsPerOutcome * Capacity)) - 1;

    public static readonly RecentOutcomes None = new(0);

    public int Count => (64 - BitOperations.LeadingZeroCount((ulong)Packed) + BitsPerOutcome - 1) / BitsPerOutcome;

    public Outcome this[int index]
    {
        get
        {
            ArgumentOutOfRangeException.ThrowIfNegative(index);
            ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual(index, Count);
            return (Outcome)((Packed >> (index * BitsPerOutcome)) & OutcomeMask);
        }
    }

    /// <param name="outcomes">Newest first.</param>
    public static RecentOutcomes FromOutcomes(IEnumerable<Outcome> outcomes) =>
        outcomes.Take(Capacity).Reverse().Aggregate(None, (recent, outcome) => recent.Prepend(outcome));

    public RecentOutcomes Prepend(Outcome latest) => new(((Packed << BitsPerOutcome) | (long)latest) & PackedMask);

    public int CountFailures() => this.Count(IsFailure);

    /// <summary>Whether the job recovered from a failure three times or more. Skipped and cancelled runs do not
    /// count.</summary>
    public bool IsFlapping()
    {
        var recoveries = 0;
        var hasFailed = false;
        for (var i = Count - 1; i >= 0; i--)
        {
            if (hasFailed && this[i] == Outcome.Succeeded)
                recoveries++;
            hasFailed = IsFailure(this[i]) || (hasFailed && this[i] != Outcome.Succeeded);
        }

        return recoveries >= 3;
    }

    private static bool IsFailure(Outcome outcome) => outcome is Outcome.Failed or Outcome.TimedOut or Outcome.Lost;

    public IEnumerator<Outcome> GetEnumerator()
    {
        for (var i = 0; i < Count; i++)
            yield return this[i];
    }

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
}
