using Dcron.Core.Definitions;
using Dcron.Core.Work;

namespace Dcron.Core.Crontabs;

/// <summary>Detects lines whose job name changed because the file was renamed, or because the <c>name</c> or
/// <c>once</c> directive changed.</summary>
public static class RenamedLines
{
    public static (string? User, string? Command) GetUserAndCommand(JobDefinition line) =>
        (((ShellWork)line.Work).User, ((ShellWork)line.Work).Command);

    /// <summary>Maps each renamed line to its previous job. Unchanged lines are paired first, in file order.</summary>
    public static Dictionary<JobId, JobId> MapToPreviousJobs(
        IEnumerable<JobDefinition> removed,
        IEnumerable<JobDefinition> added
    )
    {
        var earlier = new Dictionary<JobId, JobId>();
        var before = removed.OrderBy(line => line.Crontab!.Line).ToList();
        var after = added.ToList();
        PairBy(line => line.Crontab!.Digest);
        PairBy(GetUserAndCommand);
        return earlier;

        void PairBy<TKey>(Func<JobDefinition, TKey> by)
        {
            var free = before.ExceptBy(earlier.Values, line => line.Name).ToLookup(by);
            foreach (var equal in after.Where(line => !earlier.ContainsKey(line.Name)).ToLookup(by))
            foreach (var (line, old) in equal.Zip(free[equal.Key]))
                earlier[line.Name] = old.Name;
        }
    }
}
