namespace Dcron.Api.Dkron;

/// <summary>Filters, sorts and pages a job list according to the query string.</summary>
internal static class DkronListQuery
{
    private static readonly Dictionary<string, Comparison<DkronJob>> ComparisonsBySortKey = new()
    {
        ["id"] = CompareByName,
        ["name"] = CompareByName,
        ["displayname"] = (a, b) => string.CompareOrdinal(a.DisplayName, b.DisplayName),
        ["schedule"] = (a, b) => string.CompareOrdinal(a.Schedule, b.Schedule),
        ["timezone"] = (a, b) => string.CompareOrdinal(a.TimeZone, b.TimeZone),
        ["owner"] = (a, b) => string.CompareOrdinal(a.Owner, b.Owner),
        ["executor"] = (a, b) => string.CompareOrdinal(a.Executor, b.Executor),
        ["status"] = (a, b) => string.CompareOrdinal(a.Status, b.Status),
        ["success_count"] = (a, b) => a.SuccessCount.CompareTo(b.SuccessCount),
        ["error_count"] = (a, b) => a.ErrorCount.CompareTo(b.ErrorCount),
        ["retries"] = (a, b) => a.Retries.CompareTo(b.Retries),
        ["disabled"] = (a, b) => a.Disabled.CompareTo(b.Disabled),
        ["last_success"] = (a, b) => Nullable.Compare(a.LastSuccessAt, b.LastSuccessAt),
        ["last_error"] = (a, b) => Nullable.Compare(a.LastErrorAt, b.LastErrorAt),
        ["next"] = (a, b) => Nullable.Compare(a.NextRunAt, b.NextRunAt),
    };

    /// <summary>Returns the requested page and the total number of matching jobs.</summary>
    /// <exception cref="DkronRefusal">The sort key is unknown.</exception>
    public static (List<DkronJob> Page, int Total) Apply(IEnumerable<DkronJob> jobs, IQueryCollection query)
    {
        var matching = jobs.Where(job => Matches(job, query)).ToList();
        Sort(matching, query);
        return (GetPage(matching, query), matching.Count);
    }

    /// <summary>Whether the query asks for all jobs in ascending name order. If so, the caller only needs to convert
    /// the jobs on the requested page.</summary>
    public static bool IsUnfilteredInNameOrder(IQueryCollection query) =>
        GetText(query, "_sort") is "" or "id" or "name"
        && GetText(query, "_order") != "DESC"
        && !query.Keys.Any(key => key is "q" or "status" or "disabled" || ParseMetadataFilterName(key) is not null);

    public static List<T> GetPage<T>(IReadOnlyList<T> jobs, IQueryCollection query)
    {
        var end = query.ContainsKey("_end") ? Math.Clamp(GetInt(query, "_end"), 0, jobs.Count) : jobs.Count;
        var start = Math.Clamp(GetInt(query, "_start"), 0, end);
        var slice = new List<T>(end - start);
        for (var i = start; i < end; i++)
            slice.Add(jobs[i]);
        return slice;
    }

    private static int CompareByName(DkronJob a, DkronJob b) => string.CompareOrdinal(a.Name, b.Name);

    private static bool Matches(DkronJob job, IQueryCollection query)
    {
        foreach (var (key, values) in query)
            if (
                ParseMetadataFilterName(key) is { } name
                && (job.Metadata?.GetValueOrDefault(name) is not { } value || value != values[0])
            )
                return false;

        var q = GetText(query, "q");
        var status = GetText(query, "status");
        var disabled = GetText(query, "disabled");
        const StringComparison ordinal = StringComparison.Ordinal;
        if (q.Length > 0 && !job.Name.Contains(q, ordinal) && !job.DisplayName.Contains(q, ordinal))
            return false;
        if (status.Length > 0 && job.Status != (status == "untriggered" ? "" : status))
            return false;
        return disabled.Length == 0 || disabled == (job.Disabled ? "true" : "false");
    }

    // Some generated clients send the key "metadata[]", which is not a filter.
    private static string? ParseMetadataFilterName(string key)
    {
        const string start = "metadata[";
        var end = key.IndexOf(']', StringComparison.Ordinal);
        return key.StartsWith(start, StringComparison.Ordinal) && end > start.Length ? key[start.Length..end] : null;
    }

    private static void Sort(List<DkronJob> jobs, IQueryCollection query)
    {
        var by = GetText(query, "_sort") is { Length: > 0 } given ? given : "name";
        if (!ComparisonsBySortKey.TryGetValue(by, out var order))
            throw new DkronRefusal(
                $"_sort is '{by}'; jobs can be sorted by {string.Join(", ", ComparisonsBySortKey.Keys)}"
            );
        var sign = GetText(query, "_order") == "DESC" ? -1 : 1;
        jobs.Sort((a, b) => order(a, b) is var first and not 0 ? sign * first : sign * CompareByName(a, b));
    }

    private static int GetInt(IQueryCollection query, string name) =>
        int.TryParse(GetText(query, name), NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number)
            ? number
            : 0;

    private static string GetText(IQueryCollection query, string name) => query[name] is [{ } first, ..] ? first : "";
}
