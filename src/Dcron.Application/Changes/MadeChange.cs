using System.Security.Cryptography;
using Dcron.Core.Changes;
using Dcron.Core.Identity;

namespace Dcron.Application.Changes;

/// <summary>A change that was confirmed, and its way back.</summary>
/// <param name="By">Empty: not said.</param>
public sealed record MadeChange(Proposal Proposal, Caller Caller, string By, DateTimeOffset At, ChangeRun Doing)
{
    private readonly Lock gate = new();

    public string Id { get; } = RandomNumberGenerator.GetHexString(10, lowercase: true);

    /// <summary>The latest try; null: there has been none.</summary>
    public ChangeRun? Undoing { get; private set; }

    public ChangeRun Latest => Undoing ?? Doing;

    public bool CanUndo => Latest.Ended.IsCompleted && Back.Any();

    /// <summary>What an undo would do: after one that has left something, just that.</summary>
    public Proposal Reverse => new($"Undo: {Proposal.Title}", [.. Back]) { IsUndo = true };

    /// <summary>In a word, as the API tells it.</summary>
    public string State => (Undoing is null, Latest.Ended.IsCompleted, Latest.Done == Latest.Count) switch
    {
        (true, false, _) => "doing",
        (true, true, true) => "done",
        (true, true, false) => Doing.Done == 0 ? "not done" : "partly done",
        (false, false, _) => "undoing",
        (false, true, true) => "undone",
        (false, true, false) => Latest.Count - Latest.Done == Doing.Taken.Count() ? "not undone" : "partly undone",
    };

    private IEnumerable<ChangeStep> Back => Undoing?.NotDone ?? Doing.Taken.Select(step => step.Reversed());

    /// <summary>Stops the change where it is still being made. Two who ask at once get the same undo.</summary>
    internal async Task<ChangeRun> UndoAsync(Func<Proposal, ChangeRun> begin)
    {
        Doing.Stop();
        await Doing.Ended.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        lock (gate) return Undoing is null || CanUndo ? Undoing = begin(Reverse) : Undoing;
    }
}
