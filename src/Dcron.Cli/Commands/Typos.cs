namespace Dcron.Cli.Commands;

/// <summary>Chooses the word for a "Did you mean" hint.</summary>
internal static class Typos
{
    private const int MinPrefixLength = 3;

    /// <returns>Null if no candidate is similar.</returns>
    public static string? FindClosestMatch(string typed, IReadOnlyList<string> candidates)
    {
        // Swapped letters count as two edits, which NearestWord does not allow in a short word.
        for (var i = 1; i < typed.Length; i++)
        {
            var swapped = $"{typed[..(i - 1)]}{typed[i]}{typed[i - 1]}{typed[(i + 1)..]}";
            if (candidates.Contains(swapped))
                return swapped;
        }

        if (typed.EndsWith('y') && typed[..^1] + "ies" is var plural && candidates.Contains(plural))
            return plural;
        if (NearestWord.Find(typed, candidates) is { } nearest)
            return nearest;
        var completions = candidates.Where(word => word.StartsWith(typed, StringComparison.Ordinal));
        return typed.Length >= MinPrefixLength && completions.ToList() is [var only] ? only : null;
    }
}
