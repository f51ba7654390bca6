using System.Text.Json.Nodes;

namespace Dcron.Core.Documents;

/// <summary>One field of a document that two versions have differently.</summary>
/// <param name="Before">Null: it was not there.</param>
/// <param name="After">Null: it is not there any more.</param>
public sealed record DocumentChange(IReadOnlyList<string> Path, JsonNode? Before, JsonNode? After)
{
    public string Field => string.Join('.', Path);
}

/// <summary>What somebody changed in a document, field by field, so that the same can be done to another version of it.</summary>
public static class DocumentChanges
{
    public static IReadOnlyList<DocumentChange> Between(JsonObject before, JsonObject after)
    {
        var found = new List<DocumentChange>();
        Compare([], before, after, found);
        return found;
    }

    /// <summary>The same changes, made to another version.</summary>
    public static JsonObject Apply(JsonObject to, IEnumerable<DocumentChange> changes)
    {
        var changed = (JsonObject)to.DeepClone();
        foreach (var change in changes)
        {
            var parent = changed;
            foreach (var name in change.Path.SkipLast(1))
            {
                if (parent[name] is not JsonObject child) parent[name] = child = [];
                parent = child;
            }

            if (change.After is null) parent.Remove(change.Path[^1]);
            else parent[change.Path[^1]] = change.After.DeepClone();
        }

        return changed;
    }

    private static void Compare(IReadOnlyList<string> path, JsonObject before, JsonObject after, List<DocumentChange> found)
    {
        foreach (var name in before.Select(m => m.Key).Union(after.Select(m => m.Key)))
        {
            var (was, isNow) = (before[name], after[name]);
            if (was is JsonObject one && isNow is JsonObject other) Compare([.. path, name], one, other, found);
            else if (!JsonNode.DeepEquals(was, isNow)) found.Add(new DocumentChange([.. path, name], was, isNow));
        }
    }
}
