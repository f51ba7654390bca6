using System.Collections.Immutable;
using Dcron.Chaos.Operation;
using Dcron.Chaos.Workload;

namespace Dcron.Chaos.Checker;

/// <summary>A period in which a job's state is known for certain: from one response until the next request.</summary>
/// <param name="Definition">Null if the job was deleted.</param>
/// <param name="IsPausedIndividually">Whether the job is paused individually.</param>
/// <param name="GroupPauses">The group pauses that apply: team names, or an empty string for a pause of all
/// jobs.</param>
/// <param name="Generation">Incremented each time the job is deleted.</param>
/// <param name="Unreached">Nodes that any response so far listed as unreached. They may still start armed
/// attempts.</param>
internal sealed record JobStateSpan(
    DateTimeOffset From,
    DateTimeOffset To,
    ChaosJob? Definition,
    bool IsPausedIndividually,
    ImmutableHashSet<string> GroupPauses,
    int Generation,
    ImmutableHashSet<string> Unreached
)
{
    public bool Paused => IsPausedIndividually || !GroupPauses.IsEmpty;

    public bool Contains(DateTimeOffset at) => From <= at && at <= To;
}

/// <summary>Reconstructs a job's state over time from the responses that the client received.</summary>
internal static class Timeline
{
    /// <param name="calls">The calls that affect the job.</param>
    public static IReadOnlyList<JobStateSpan> Build(IEnumerable<ClientCall> calls, DateTimeOffset end)
    {
        var spans = new List<JobStateSpan>();
        var known = new JobStateSpan(
            DateTimeOffset.MinValue,
            end,
            Definition: null,
            IsPausedIndividually: false,
            [],
            Generation: 0,
            []
        );
        // State that an unacknowledged request has left unknown: the definition, the job's pause or a group pause.
        var uncertain = new HashSet<string>();
        foreach (var call in calls.Where(c => c.ChangesJobState).OrderBy(c => c.Sent))
        {
            if (call.Sent >= end)
                break;
            if (IsCertain() && known.From < call.Sent)
                spans.Add(known with { To = call.Sent });
            known = ApplyCall(known, call);
            if (call.Acknowledged)
                uncertain.ExceptWith(GetAffectedState(call));
            else
                uncertain.UnionWith(GetAffectedState(call));
        }

        if (IsCertain() && known.From < end)
            spans.Add(known with { To = end });
        return spans;

        bool IsCertain() => known.From > DateTimeOffset.MinValue && uncertain.Count == 0;
    }

    private static IEnumerable<string> GetAffectedState(ClientCall call) =>
        call.Kind switch
        {
            CallKind.Put => ["definition"],
            CallKind.Delete => ["definition", "pause"],
            CallKind.Pause or CallKind.Resume => ["pause"],
            _ => [$"pause of {call.Team}"],
        };

    private static JobStateSpan ApplyCall(JobStateSpan known, ClientCall call)
    {
        var next = known with
        {
            From = call.Done > known.From ? call.Done : known.From,
            Unreached = known.Unreached.Union(call.Unreached),
        };
        return call.Kind switch
        {
            CallKind.Put when known.Definition is null => next with
            {
                Definition = call.Definition,
                IsPausedIndividually = false,
            },
            CallKind.Put => next with { Definition = call.Definition },
            CallKind.Pause => next with { IsPausedIndividually = true },
            CallKind.Resume => next with { IsPausedIndividually = false },
            CallKind.PauseMany => next with { GroupPauses = next.GroupPauses.Add(call.Team ?? "") },
            CallKind.ResumeMany => next with { GroupPauses = next.GroupPauses.Remove(call.Team ?? "") },
            CallKind.Delete => next with
            {
                Definition = null,
                IsPausedIndividually = false,
                Generation = known.Generation + 1,
            },
            _ => throw new InvalidOperationException($"What a {call.Kind} changes is not known."),
        };
    }
}
