namespace Dcron.Core.Primitives;

/// <summary>One page of a list.</summary>
/// <param name="Next">An opaque continuation token, or null on the last page.</param>
public sealed record Page<T>(ImmutableArray<T> Items, string? Next);

public static class Paging
{
    /// <summary>Lazily reads pages through the last one, passing each page's cursor to the next read.</summary>
    public static async IAsyncEnumerable<Page<T>> ReadPagesAsync<T>(
        Func<string?, Task<Page<T>>> readPage,
        string? cursor = null
    )
    {
        do
        {
            var page = await readPage(cursor);
            yield return page;
            cursor = page.Next;
        } while (cursor is not null);
    }

    /// <summary>Lazily reads the items of at most <paramref name="maxPages"/> pages.</summary>
    public static IAsyncEnumerable<T> ReadItemsAsync<T>(Func<string?, Task<Page<T>>> readPage, int maxPages) =>
        ReadPagesAsync(readPage).Take(maxPages).SelectMany(page => page.Items);

    /// <summary>Lazily reads the pages of a list whose cursor is a job name.</summary>
    public static IAsyncEnumerable<Page<T>> ReadJobPagesAsync<T>(
        Func<JobId?, Task<Page<T>>> readPage,
        JobId? after = null
    ) => ReadPagesAsync(cursor => readPage(cursor is null ? null : JobId.Parse(cursor)), after?.Value);

    /// <summary>
    /// Joins batches into one page of at most <paramref name="limit"/> items. If the batches run out first, the page
    /// gets the cursor of the last one, so a caller can bound the work with <c>Take</c>.
    /// </summary>
    public static async Task<Page<T>> FillPageAsync<T>(
        this IAsyncEnumerable<Page<T>> batches,
        int limit,
        Func<T, string> cursorAfter
    )
    {
        var items = new List<T>();
        string? next = null;
        await foreach (var batch in batches)
        {
            items.AddRange(batch.Items);
            if (items.Count > limit)
                return new Page<T>([.. items.Take(limit)], cursorAfter(items[limit - 1]));
            next = batch.Next;
        }

        return new Page<T>([.. items], next);
    }
}
