using Dcron.Core.Documents;

namespace Dcron.Core.Changes;

/// <summary>The fields that one edit changed in a job or calendar document, with their old and new values. Each member
/// of an object is a field, such as <c>labels.team</c>. A list is one field.</summary>
public sealed record FieldPatch(IReadOnlyList<DocumentChange> ChangedFields)
{
    public static FieldPatch FromDifference(JsonObject before, JsonObject after) =>
        new([.. DocumentChanges.Between(before, after).SelectMany(SplitIntoLeafChanges)]);

    public static FieldPatch Parse(string json) => new([.. JsonNode.Parse(json)!.AsArray().Select(ReadField)]);

    public JsonArray ToJson() =>
        [
            .. ChangedFields.Select(field => new JsonArray(
                new JsonArray([.. field.Path.Select(name => (JsonNode)name)]),
                field.Before?.DeepClone(),
                field.After?.DeepClone()
            )),
        ];

    /// <summary>Restores the old value of each field that still has the new one.</summary>
    /// <returns>The reverted document, and the fields that a later edit changed to another value.</returns>
    public (JsonObject Document, IReadOnlyList<string> Conflicts) Revert(JsonObject present)
    {
        var open = ChangedFields.Where(field => !HasValueAt(present, field.Path, field.Before)).ToList();
        var conflicts = open.FindAll(field => !HasValueAt(present, field.Path, field.After));
        // Never revert a job's work partially: mixing two versions could produce an unintended command.
        var keepsWork = conflicts.Exists(field => field.Path[0] == "work");
        var reverted = open.Except(conflicts).Where(field => !keepsWork || field.Path[0] != "work").ToList();
        var document = DocumentChanges.Apply(present, reverted.Select(field => field with { After = field.Before }));
        foreach (var field in reverted.Where(field => field.Before is null))
            RemoveEmptyParents(document, field.Path);
        return (document, [.. conflicts.Select(field => field.DottedPath)]);
    }

    private static DocumentChange ReadField(JsonNode? field) =>
        new([.. field![0]!.AsArray().Select(name => (string)name!)], field[1], field[2]);

    // Splits an added or removed object into one change per member. Documents omit empty objects, so adding the first
    // label would otherwise count as changing all labels.
    private static IEnumerable<DocumentChange> SplitIntoLeafChanges(DocumentChange change) =>
        change
            is { Before: null, After: JsonObject { Count: > 0 } }
                or { Before: JsonObject { Count: > 0 }, After: null }
            ? DocumentChanges
                .Between(change.Before as JsonObject ?? [], change.After as JsonObject ?? [])
                .SelectMany(member => SplitIntoLeafChanges(member with { Path = [.. change.Path, .. member.Path] }))
            : [change];

    private static bool HasValueAt(JsonNode? node, IReadOnlyList<string> path, JsonNode? value)
    {
        foreach (var name in path)
        {
            if (node is not (null or JsonObject))
                return false;
            node = node?[name];
        }

        return JsonNode.DeepEquals(node, value);
    }

    private static void RemoveEmptyParents(JsonObject parent, IReadOnlyList<string> path, int depth = 0)
    {
        if (depth == path.Count - 1 || parent[path[depth]] is not JsonObject child)
            return;
        RemoveEmptyParents(child, path, depth + 1);
        if (child.Count == 0)
            parent.Remove(path[depth]);
    }
}
