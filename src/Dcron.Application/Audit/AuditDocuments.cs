using System.Text.Json.Nodes;
using Dcron.Application.Access;

namespace Dcron.Application.Audit;

/// <summary>Adds a resource's documents before and after a change to an audit entry, masked as for a viewer.</summary>
internal static class AuditDocuments
{
    public static AuditEntry WithJobDocuments(AuditEntry entry, JobView? job, JobCommand? command)
    {
        var before = job?.Definition;
        var after = (command as JobCommand.Put)?.Definition;
        entry = entry with { RevisionBefore = job?.Revision, Labels = (before ?? after)?.Labels ?? entry.Labels };
        if (command is JobCommand.Put or JobCommand.Delete)
            entry = entry with { Before = ToMaskedJson(before), After = ToMaskedJson(after) };
        if (before is null || after is null)
            return entry;

        // Compare the unmasked documents, so that a changed password is detected.
        var changed = string.Join(
            ", ",
            FindChangedPaths("", JsonNode.Parse(JobDocument.ToJson(before)), JsonNode.Parse(JobDocument.ToJson(after)))
        );
        return entry.WithOutcome(entry.Outcome, changed.Length > 0 ? $"changes {changed}" : "") with
        {
            Labels = before.Labels.Intersect(after.Labels).ToImmutableSortedDictionary(),
        };
    }

    public static AuditEntry WithCalendarDocuments(
        AuditEntry entry,
        CalendarDefinition? before,
        CalendarCommand command
    )
    {
        var after = command switch
        {
            CalendarCommand.Put put => put.Definition,
            CalendarCommand.Import import => (before ?? new CalendarDefinition { Name = import.Calendar }) with
            {
                Dates = import.Dates,
            },
            _ => null,
        };
        return entry with
        {
            Before = before is null ? null : CalendarDocument.ToJson(before),
            After = after is null ? null : CalendarDocument.ToJson(after),
        };
    }

    private static string? ToMaskedJson(JobDefinition? job) =>
        job is null ? null : JobDocument.ToJson(Masking.Apply(job));

    private static IEnumerable<string> FindChangedPaths(string path, JsonNode? before, JsonNode? after) =>
        (before, after) switch
        {
            (JsonObject was, JsonObject now) => was.Concat(now)
                .Select(member => member.Key)
                .Distinct()
                .SelectMany(name => FindChangedPaths($"{path}.{name}", was[name], now[name])),
            _ => JsonNode.DeepEquals(before, after) ? [] : [path[1..]],
        };
}
