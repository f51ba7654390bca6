using System.Collections;
using System.Runtime.CompilerServices;

namespace Dcron.Core.Jobs;

public sealed record LastOutcome(ExecutionId Execution, Outcome Outcome, string Reason, DateTimeOffset At)
{
    /// <summary>The <see cref="OpenExecution.ReadyAt"/> of a manual or dependent run whose job limits the start delay,
    /// or else null. The history has only the end of a wait.</summary>
    public DateTimeOffset? ReadyAt { get; init; }
}

/// <summary>A job's latest outcomes, newest first. Every job keeps such a list until its next run, so the success of a
/// scheduled run is stored as two numbers instead of an object.</summary>
[CollectionBuilder(typeof(LastOutcomeList), nameof(Create))]
public readonly struct LastOutcomeList : IReadOnlyList<LastOutcome>
{
    private readonly JobId job;
    private readonly Entry[]? entries;

    private LastOutcomeList(JobId job, Entry[] entries)
    {
        this.job = job;
        this.entries = entries;
    }

    public int Count => entries?.Length ?? 0;

    public bool IsEmpty => Count == 0;

    public LastOutcome this[int index] => entries.AsSpan()[index].ToOutcome(job);

    /// <summary>The latest entry's outcome and end, without creating its object. Null if the list is empty.</summary>
    public (Outcome Outcome, DateTimeOffset At)? LatestEnd =>
        entries switch
        {
            [{ Unpacked: { } last }, ..] => (last.Outcome, last.At),
            [var success, ..] => (Outcome.Succeeded, new(success.EndTicks, TimeSpan.Zero)),
            _ => null,
        };

    public static LastOutcomeList Create(ReadOnlySpan<LastOutcome> outcomes)
    {
        if (outcomes.IsEmpty)
            return default;
        var job = outcomes[0].Execution.Job;
        var entries = new Entry[outcomes.Length];
        for (var i = 0; i < entries.Length; i++)
            entries[i] = Entry.From(outcomes[i], job);
        return new(job, entries);
    }

    /// <summary>Keeps at most <see cref="JobState.MaxLastOutcomes"/> outcomes.</summary>
    public LastOutcomeList WithLatest(LastOutcome latest)
    {
        if (IsEmpty)
            return [latest];
        var kept = entries.AsSpan(0, Math.Min(Count, JobState.MaxLastOutcomes - 1));
        return new(job, [Entry.From(latest, job), .. kept]);
    }

    public IEnumerator<LastOutcome> GetEnumerator()
    {
        for (var i = 0; i < Count; i++)
            yield return this[i];
    }

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    /// <param name="Unpacked">Null for the success of a scheduled run.</param>
    private readonly record struct Entry(long DueTicks, long EndTicks, LastOutcome? Unpacked)
    {
        public static Entry From(LastOutcome last, JobId job) =>
            last is { Outcome: Outcome.Succeeded, Reason: "", Execution.Suffix: "", ReadyAt: null }
            && last.Execution.Job == job
                ? new(last.Execution.Due.UtcTicks, last.At.UtcTicks, null)
                : new(0, 0, last);

        public LastOutcome ToOutcome(JobId job) =>
            Unpacked
            ?? new(
                ExecutionId.Scheduled(job, new(DueTicks, TimeSpan.Zero)),
                Outcome.Succeeded,
                "",
                new(EndTicks, TimeSpan.Zero)
            );
    }
}
