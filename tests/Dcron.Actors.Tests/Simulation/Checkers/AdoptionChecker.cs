using Dcron.Core.Executions;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;
using static Dcron.Actors.Tests.Simulation.Guarantee;

namespace Dcron.Actors.Tests.Simulation.Checkers;

/// <summary>Guarantee: a command under a shim keeps its real outcome if its node returns in time, and overlaps no other
/// run even after it is recorded as lost.</summary>
internal sealed class AdoptionChecker(JournalReader journal)
{
    private readonly Dictionary<AttemptId, Outcome?> expectedOutcomes = [];
    private readonly HashSet<AttemptId> fencedAttempts = [];
    private readonly HashSet<AttemptId> adoptedAttempts = [];

    public AdoptionCoverage Coverage { get; } = new();

    public bool IsFenced(AttemptId id) => fencedAttempts.Contains(id);

    public void RecordSupervised(ArmedAttempt attempt)
    {
        expectedOutcomes[attempt.Id] = null;
        if (attempt.Exclusive)
            fencedAttempts.Add(attempt.Id);
    }

    public void RecordAdopted(AttemptId id) => adoptedAttempts.Add(id);

    public void RecordOutcome(AttemptId id, Outcome outcome)
    {
        if (expectedOutcomes.ContainsKey(id))
            expectedOutcomes[id] = outcome;
    }

    /// <summary>Allows the attempt to be lost, because its node returned late, lost its machine, or returned without
    /// adoption.</summary>
    public void AllowLoss(AttemptId id) => expectedOutcomes.Remove(id);

    /// <summary>Allows the attempt to overlap, as documented: its node was removed while alive, downed by an operator,
    /// or returned without its start ledger.</summary>
    public void AllowOverlap(AttemptId id)
    {
        AllowLoss(id);
        fencedAttempts.Remove(id);
    }

    public void CheckOutcomes()
    {
        var ends = journal.Events.OfType<JobEvent.AttemptFinished>().ToList();
        foreach (var (index, e) in ends.Index())
        {
            if (!expectedOutcomes.TryGetValue(e.Attempt, out var outcome))
                continue;
            // Ignore a skip if the same attempt ID ends again later. A withdrawn execution is planned again with the
            // same IDs, including the ID of an attempt that was skipped before its due time.
            if (
                e.Result is { Outcome: Outcome.Skipped, StartedAt: null }
                && ends.Skip(index + 1).Any(later => later.Attempt == e.Attempt)
            )
                continue;
            Require(
                e.Result.Outcome == outcome,
                $"{e.Attempt} ended as {outcome} and its node returned in time, yet:\n{journal.DescribeEvents(e.Attempt.Execution)}"
            );
            if (adoptedAttempts.Contains(e.Attempt))
                Coverage.Survived++;
        }
    }
}

/// <summary>Counts how often a scenario reached each case of the adoption guarantees.</summary>
internal sealed class AdoptionCoverage
{
    public int Survived { get; set; }

    public int Fenced { get; set; }

    public int CutOff { get; set; }
}
