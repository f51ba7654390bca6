using System.Collections;
using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using Dcron.Core.Nodes;

namespace Dcron.Core.Jobs;

/// <summary>The attempts of an execution, in the order of their creation. A long list has an
/// <see cref="AttemptIndex"/>, so that one node's result does not scan or copy the attempts of thousands.</summary>
[CollectionBuilder(typeof(AttemptList), nameof(Create))]
public readonly struct AttemptList : IEnumerable<OpenAttempt>
{
    private const int MaxUnindexedLength = 8;

    // An array or an AttemptIndex, in one field because every armed due time has a list.
    private readonly object? items;

    private AttemptList(AttemptIndex index) => items = index;

    /// <param name="attempts">Must not be changed afterwards.</param>
    internal AttemptList(OpenAttempt[] attempts) =>
        items = attempts.Length > MaxUnindexedLength ? AttemptIndex.Create(attempts) : attempts;

    public static AttemptList Create(ReadOnlySpan<OpenAttempt> attempts) => new(attempts.ToArray());

    public int Length => Indexed?.Attempts.Count ?? Few.Length;

    public bool IsEmpty => Length == 0;

    public OpenAttempt this[int position] => Indexed?.Attempts[position] ?? Few[position];

    /// <summary>The number of attempts that executors hold.</summary>
    public int PlacedCount => CountInPhase(AttemptPhase.Armed) + CountInPhase(AttemptPhase.Revoking);

    public bool AreAllFinished => PlacedCount + CountInPhase(AttemptPhase.Unplaced) == 0;

    /// <summary>Whether any attempt is with its executor, or has ended other than by a skip.</summary>
    public bool HasBegun => Indexed is { } index ? index.BegunCount > 0 : Array.Exists(Few, a => a.HasBegun);

    /// <summary>The unplaced attempts by start time.</summary>
    public IEnumerable<OpenAttempt> Unplaced =>
        Indexed?.Unplaced
        ?? (
            Few is [{ Phase: AttemptPhase.Unplaced }]
                ? Few
                : Few.Where(a => a.Phase == AttemptPhase.Unplaced).OrderBy(a => a.StartAt)
        );

    private AttemptIndex? Indexed => items as AttemptIndex;

    private OpenAttempt[] Few => items as OpenAttempt[] ?? [];

    public int CountInPhase(AttemptPhase phase)
    {
        if (Indexed is { } index)
            return index.CountInPhase(phase);
        var count = 0;
        foreach (var attempt in Few)
            if (attempt.Phase == phase)
                count++;
        return count;
    }

    public OpenAttempt? Find(AttemptId id) => PositionOf(id) is >= 0 and var position ? this[position] : null;

    public IEnumerable<OpenAttempt> OnNode(string node) => Indexed?.OnNode(node) ?? Few.Where(a => a.Id.Node == node);

    public IEnumerable<OpenAttempt> OnProcess(Incarnation on) =>
        (Indexed?.OnNodeOfProcess(on) ?? Few).Where(a => a.On == on);

    public ImmutableArray<T> ConvertAll<TState, T>(Func<OpenAttempt, TState, T> convert, TState state)
    {
        var converted = ImmutableArray.CreateBuilder<T>(Length);
        foreach (var attempt in this)
            converted.Add(convert(attempt, state));
        return converted.MoveToImmutable();
    }

    /// <summary>Replaces the attempt with this ID, or appends if there is none.</summary>
    internal AttemptList Set(AttemptId id, OpenAttempt attempt)
    {
        var position = PositionOf(id);
        if (Indexed is { } index)
            return new(position < 0 ? index.Add(attempt) : index.Replace(position, attempt));
        OpenAttempt[] copy = position < 0 ? [.. Few, attempt] : [.. Few];
        if (position >= 0)
            copy[position] = attempt;
        return new(copy);
    }

    public Enumerator GetEnumerator() => new(this);

    IEnumerator<OpenAttempt> IEnumerable<OpenAttempt>.GetEnumerator() =>
        (Indexed?.Attempts ?? Few.AsEnumerable()).GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => this.AsEnumerable().GetEnumerator();

    private int PositionOf(AttemptId id)
    {
        if (Indexed is { } index)
            return index.PositionOf(id);
        var few = Few;
        for (var i = 0; i < few.Length; i++)
            if (few[i].Id == id)
                return i;
        return -1;
    }

    public struct Enumerator(AttemptList list)
    {
        private int position = -1;

        public readonly OpenAttempt Current => list[position];

        public bool MoveNext() => ++position < list.Length;
    }
}
