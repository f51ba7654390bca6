using static Dcron.Core.Crontabs.WatchedEntry;

namespace Dcron.Core.Crontabs;

/// <summary>Assigns a stable job identity to each line of a watched crontab, regardless of line numbers.</summary>
internal static class WatchedIdentity
{
    /// <summary>Joins the <c>once</c> lines that differ only in their schedule.</summary>
    public static List<WatchedEntry> MergeOnceLines(List<WatchedEntry> entries)
    {
        var groups = entries.GroupBy(entry =>
            entry.Directives.RunsOncePerCluster
                ? (0, entry.ExplicitName, entry.OptionsHash, entry.Work)
                : (entry.LineNumber, null, "", entry.Work)
        );
        return [.. groups.Select(Merge)];

        static WatchedEntry Merge(IEnumerable<WatchedEntry> equal) =>
            equal.First() with
            {
                SourceEntries = [.. equal.SelectMany(entry => entry.SourceEntries)],
            };
    }

    /// <summary>One identity for each entry, with distinct keys within an account.</summary>
    public static KnownLine[] AssignIdentities(
        List<WatchedEntry> entries,
        WatchedFile file,
        IReadOnlyList<KnownLine> before
    )
    {
        var lines = entries.Select(ToKnownLine).ToArray();
        var free = before.Where(line => line.Command.Length > 0).ToList();
        ReuseMatchingKeys(lines, free, line => line.Schedule + line.Command, mustBeUnique: false);
        ReuseMatchingKeys(lines, free, line => line.Command, mustBeUnique: false);
        ReuseMatchingKeys(lines, free, line => line.Schedule + line.Program, mustBeUnique: true);

        var taken = lines.Select(line => (line.Account, line.Key)).ToHashSet();
        var counters = new Dictionary<(string, string), int>();
        for (var i = 0; i < lines.Length; i++)
        {
            if (lines[i].Key.Length > 0)
                continue;
            var account = entries[i].RunAsUser;
            var basis = ComputeBaseKeyHash(entries[i], file);
            var counter = counters.GetValueOrDefault((account, basis));
            while (!taken.Add((account, ComputeHash(basis, $"{counter}"))))
                counter++;
            counters[(account, basis)] = counter;
            lines[i] = lines[i] with { Key = ComputeHash(basis, $"{counter}") };
        }

        return lines;
    }

    // The key says whether root owns the file. Otherwise a "once" line in alice's own crontab could become the same job
    // as one that root wrote for her in /etc/cron.d/alice.
    private static string ComputeBaseKeyHash(WatchedEntry entry, WatchedFile file)
    {
        var owner = file.IsOwnedByRoot ? "root" : "user";
        var scope = entry.Directives.RunsOncePerCluster ? $"once {owner} {file.OnceGroupName}" : "plain";
        var identity = entry.ExplicitName is { } name ? $"name {name}" : $"command {entry.Command}";
        return ComputeHash(scope, identity);
    }

    private static KnownLine ToKnownLine(WatchedEntry entry)
    {
        var slug = entry.ExplicitName is { } name
            ? WatchedSlugs.FromName(name)
            : WatchedSlugs.FromCommand(entry.Command);
        var isOnce = entry.Directives.RunsOncePerCluster;
        var line = new KnownLine(entry.RunAsUser, "", slug, isOnce, "", "", "", IsBroken: false);
        if (line.IsOnce || entry.ExplicitName is not null)
            return line;
        return line with
        {
            Schedule = ComputeHash(entry.Schedule),
            Command = ComputeHash(entry.Command),
            Program = ComputeHash(slug),
        };
    }

    // Gives each line that has no key yet the key of a matching line from the previous read. If several lines match,
    // they are paired in file order.
    private static void ReuseMatchingKeys(
        KnownLine[] lines,
        List<KnownLine> free,
        Func<KnownLine, string> by,
        bool mustBeUnique
    )
    {
        var candidates = free.ToLookup(line => (line.Account, by(line)));
        var open = Enumerable
            .Range(0, lines.Length)
            .Where(i => lines[i] is { Key: "", Command: not "" })
            .ToLookup(i => (lines[i].Account, by(lines[i])));
        var used = new HashSet<KnownLine>();
        foreach (var equal in open)
        {
            if (mustBeUnique && (equal.Skip(1).Any() || candidates[equal.Key].Skip(1).Any()))
                continue;
            foreach (var (i, old) in equal.Zip(candidates[equal.Key]))
            {
                lines[i] = lines[i] with { Key = old.Key, Slug = old.Slug };
                used.Add(old);
            }
        }

        free.RemoveAll(used.Contains);
    }
}
