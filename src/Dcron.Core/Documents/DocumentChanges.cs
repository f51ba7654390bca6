namespace Dcron.Core.Documents;

/// <summary>A field that differs between two versions of a document.</summary>
/// <param name="Before">Null if the field was added.</param>
/// <param name="After">Null if the field was removed.</param>
public sealed record DocumentChange(IReadOnlyList<string> Path, JsonNode? Before, JsonNode? After)
{
    public string DottedPath => string.Join('.', Path);
}

/// <summary>Computes field-level differences between documents, and applies them to another version.</summary>
public static class DocumentChanges
{
    public static IReadOnlyList<DocumentChange> Between(JsonObject before, JsonObject after)
    {
        var found = new List<DocumentChange>();
        CollectDifferences([], before, after, found);
        return found;
    }

    /// <summary>Returns a copy of the document with the changes applied.</summary>
    public static JsonObject Apply(JsonObject to, IEnumerable<DocumentChange> changes)
    {
        var changed = (JsonObject)to.DeepClone();
        foreach (var change in changes)
        {
            var parent = changed;
            foreach (var name in change.Path.SkipLast(1))
            {
                if (parent[name] is not JsonObject child)
                    parent[name] = child = [];
                parent = child;
            }

            if (change.After is null)
                parent.Remove(change.Path[^1]);
            else
                parent[change.Path[^1]] = change.After.DeepClone();
        }

        return changed;
    }

    private static void CollectDifferences(
        IReadOnlyList<string> path,
        JsonObject before,
        JsonObject after,
        List<DocumentChange> found
    )
    {
        foreach (var name in before.Select(m => m.Key).Union(after.Select(m => m.Key)))
        {
            var was = before[name];
            var isNow = after[name];
            if (was is JsonObject one && isNow is JsonObject other)
                CollectDifferences([.. path, name], one, other, found);
            else if (!JsonNode.DeepEquals(was, isNow))
                found.Add(new DocumentChange([.. path, name], was, isNow));
        }
    }
}
