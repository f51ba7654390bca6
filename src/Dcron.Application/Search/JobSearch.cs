using Dcron.Actors.Projection;

namespace Dcron.Application.Search;

/// <summary>Searches jobs. Matches in the name rank above matches in the description, labels and command.</summary>
public static class JobSearch
{
    public static JobSelection Find(JobReadModel readModel, string text, int limit)
    {
        var words = text.ToLowerInvariant().Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries);
        if (words.Length == 0)
            return new JobSelection([], 0);
        var anywhere = readModel.Select(JobQuery.All with { Text = text }, 0, limit);
        var named = readModel
            .Jobs.Where(job => Array.TrueForAll(words, word => Name(job).Contains(word, StringComparison.Ordinal)))
            .OrderBy(job => (!Name(job).StartsWith(words[0], StringComparison.Ordinal), Name(job).Length))
            .Take(limit);
        return new JobSelection([.. named.Concat(anywhere.Items).DistinctBy(Name).Take(limit)], anywhere.Total);
    }

    private static string Name(JobView job) => job.Definition.Name.Value;
}
