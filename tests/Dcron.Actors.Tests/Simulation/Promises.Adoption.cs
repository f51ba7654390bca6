using Dcron.Core.Executions;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;

namespace Dcron.Actors.Tests.Simulation;

// A command under a shim ends with its true outcome if its node returns in time, and overlaps nothing even after it was recorded as lost.
internal sealed partial class Promises
{
    private readonly Dictionary<AttemptId, Outcome?> keepsOutcome = [];
    private readonly HashSet<AttemptId> fenced = [];
    private readonly HashSet<AttemptId> adopted = [];

    public AdoptionCoverage Coverage { get; } = new();

    public void Supervised(ArmedAttempt attempt)
    {
        keepsOutcome[attempt.Id] = null;
        if (attempt.Exclusive) fenced.Add(attempt.Id);
    }

    public void Adopted(AttemptId id) => adopted.Add(id);

    public void Ended(AttemptId id, Outcome outcome)
    {
        if (keepsOutcome.ContainsKey(id)) keepsOutcome[id] = outcome;
    }

    /// <summary>Its node was late, lost its machine, or returned without adopt.</summary>
    public void MayBeLost(AttemptId id) => keepsOutcome.Remove(id);

    /// <summary>One of the documented exceptions: its node was removed alive, downed by an operator, or returned without its start ledger.</summary>
    public void MayOverlap(AttemptId id)
    {
        MayBeLost(id);
        fenced.Remove(id);
    }

    private void CheckAdoption()
    {
        var ends = Events().OfType<JobEvent.AttemptFinished>().ToList();
        foreach (var (index, e) in ends.Index())
        {
            if (!keepsOutcome.TryGetValue(e.Attempt, out var outcome)) continue;
            // A withdrawn execution is planned again with the same IDs, also that of an attempt that was skipped before its due time.
            if (e.Result is { Outcome: Outcome.Skipped, StartedAt: null } && ends.Skip(index + 1).Any(later => later.Attempt == e.Attempt)) continue;
            Require(e.Result.Outcome == outcome, $"{e.Attempt} ended as {outcome} and its node returned in time, yet:\n{Story(e.Attempt.Execution)}");
            if (adopted.Contains(e.Attempt)) Coverage.Survived++;
        }
    }
}

/// <summary>How often a scenario reached the cases that the promises are about.</summary>
internal sealed class AdoptionCoverage
{
    public int Survived { get; set; }

    public int Fenced { get; set; }

    public int CutOff { get; set; }
}
