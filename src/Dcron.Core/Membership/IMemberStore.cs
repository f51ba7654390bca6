using System.Collections.Immutable;

namespace Dcron.Core.Membership;

/// <summary>
/// Where the scheduler nodes of a cluster keep their <see cref="MemberList"/>, beside the journal that they share. Every method throws when
/// the store does not answer; what was sent may have been done all the same.
/// </summary>
public interface IMemberStore : IAsyncDisposable
{
    /// <summary>The store in words, for messages.</summary>
    string Where { get; }

    /// <summary>Leaves a sign of life and reads list and signs of all, in one call.</summary>
    /// <param name="own">Null: only read.</param>
    Task<StoredMembers> LookAsync(ListBeat? own, CancellationToken cancel);

    /// <summary>Puts a list in the place of the one before it.</summary>
    /// <param name="forgotten">Names of nodes whose beats are of no use any more.</param>
    /// <returns>False: another list is there than that one; nothing was changed.</returns>
    Task<bool> TryReplaceAsync(MemberList next, ImmutableArray<string> forgotten, CancellationToken cancel);
}

/// <param name="IsNew">Nothing has ever been scheduled from this store. Only said where there is no list.</param>
/// <param name="OwnBeats">How many signs of life it has taken of the asking node's name, by its own count.</param>
public sealed record StoredMembers(MemberList? List, ImmutableArray<ListBeat> Beats, bool IsNew, long OwnBeats = 0);
