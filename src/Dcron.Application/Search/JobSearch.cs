namespace Dcron.Application.Search;

/// <summary>Searches jobs. Matches in the name rank above matches in the description, labels and command.</summary>
public static class JobSearch
{
    public static JobSelection Find(JobReadModel readModel, string text, int limit)
    {
        var words = text.ToLowerInvariant().Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries);
        if (words.Length == 0)
            return new JobSelection([], 0);
        var anywhere = readModel.SelectPage(JobQuery.All with { SearchText = text }, 0, limit);
        var named = readModel
            .Jobs.Where(job =>
                Array.TrueForAll(words, word => GetJobName(job).Contains(word, StringComparison.Ordinal))
            )
            .OrderBy(job => (!GetJobName(job).StartsWith(words[0], StringComparison.Ordinal), GetJobName(job).Length))
            .Take(limit);
        return new JobSelection([.. named.Concat(anywhere.Items).DistinctBy(GetJobName).Take(limit)], anywhere.Total);
    }

    private static string GetJobName(JobView job) => job.Definition.Name.Value;
}
