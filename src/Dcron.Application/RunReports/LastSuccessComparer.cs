using System.Text.Json.Nodes;
using Dcron.Application.Access;

namespace Dcron.Application.RunReports;

/// <summary>Lists a job's audit log entries, newest first.</summary>
public delegate Task<Page<AuditEntry>> JobAuditSource(JobId job, string? cursor, int limit, CancellationToken cancel);

/// <summary>Compares a failed run with the last successful one, including the edits between them.</summary>
/// <param name="audit">If null, the authors of edits are not reported.</param>
internal sealed class LastSuccessComparer(IDcronClient client, JobAuditSource? audit, bool maskSecrets)
{
    private const int MaxHistoryPages = 5;
    private const int MaxEdits = 12;
    private const int MaxValueLength = 400;

    private static readonly JsonSerializerOptions JsonOptions = new() { Encoder = JobDocument.WriterOptions.Encoder };

    public async Task<RunComparison> CompareAsync(JobView job, ExecutionView failed, CancellationToken cancel)
    {
        var good = await FindLastSuccessAsync(failed.Id, failed.Summary?.PrimaryNode, cancel);
        if (maskSecrets)
        {
            job = Masking.Apply(job);
            failed = Masking.Apply(failed);
            good = good is null ? null : Masking.Apply(good);
        }
        var comparison = RunComparison.Compare(failed, good);
        if (good is null || good.Revision == failed.Revision)
            return comparison;

        var earlier = await client.ListEarlierDefinitionsAsync(failed.Id.Job, cancel) ?? [];
        if (maskSecrets)
            earlier = [.. earlier.Select(one => Masking.Apply(one)).OfType<EarlierDefinition>()];
        var edits = await ReadEditsAsync(failed.Id.Job, good.Revision, failed.Revision, cancel);
        var before = FindDocumentAtRevision(good.Revision, job, earlier);
        var after = FindDocumentAtRevision(failed.Revision, job, earlier);
        var authors = edits.Where(edit => edit.Who.Kind != "anonymous").Select(edit => edit.Who.Name);
        var replaced = earlier.FirstOrDefault(one => one.Revision < failed.Revision && one.Revision >= good.Revision);
        return comparison with
        {
            EditedFields =
                before is null || after is null
                    ? []
                    : [.. DocumentChanges.Between(before, after).Take(MaxEdits).Select(ToDifference)],
            EditAuthors = [.. authors.Distinct()],
            EditedAt = edits.FirstOrDefault()?.At ?? replaced?.Until,
        };
    }

    private async Task<ExecutionView?> FindLastSuccessAsync(ExecutionId failed, string? node, CancellationToken cancel)
    {
        var query = new ExecutionQuery
        {
            Job = failed.Job,
            Outcomes = [Outcome.Succeeded],
            To = failed.Due,
            Node = node,
            Summarized = true,
        };

        // A failed run on several nodes has successful attempts, so the store must check many candidates.
        var pageSize = node is null ? 1 : 25;
        var success = await Paging
            .ReadItemsAsync(cursor => client.SearchExecutionsAsync(query, cursor, pageSize, cancel), MaxHistoryPages)
            .FirstOrDefaultAsync(cancel);
        return success is null
            ? null
            : await client.FindExecutionAsync(success.Id, cancel, node is null ? null : new(node));
    }

    private async Task<List<AuditEntry>> ReadEditsAsync(JobId job, long after, long through, CancellationToken cancel)
    {
        try
        {
            var entries = audit is null ? [] : (await audit(job, null, 100, cancel)).Items;
            var edits = entries
                .Where(one => one.RevisionAfter > after && one.RevisionAfter <= through)
                .Where(one => one.RevisionBefore != one.RevisionAfter)
                .Where(one => one is { Outcome: AuditOutcome.Done, After: not null });
            return [.. edits.DistinctBy(one => one.RevisionAfter)];
        }
        catch (SchedulerUnavailableException)
        {
            // The audit log is unavailable, so report the edits without their authors instead of failing.
            return [];
        }
    }

    // Returns the job's document at a revision, or null if that revision may have been discarded as too old. If a
    // revision is missing between retained ones, only descriptive fields changed, so the next retained revision is
    // used.
    private static JsonObject? FindDocumentAtRevision(
        long revision,
        JobView job,
        ImmutableArray<EarlierDefinition> earlier
    )
    {
        if (earlier.Length >= EarlierDefinition.MaxCountPerJob && earlier[^1].Revision > revision)
            return null;
        var kept = earlier.LastOrDefault(one => one.Revision >= revision);
        if (kept is null)
            return JsonNode.Parse(JobDocument.ToJson(job.Definition)) as JsonObject;
        return JsonNode.Parse(kept.Document.AsSpan()) as JsonObject;
    }

    // For multi-line values, shows only the range from the first to the last changed line.
    private static Difference ToDifference(DocumentChange change)
    {
        var before = SplitLines(change.Before);
        var after = SplitLines(change.After);
        var head = before.AsSpan().CommonPrefixLength(after);
        var tail = before
            .Skip(head)
            .Reverse()
            .Zip(after.Skip(head).Reverse(), (one, other) => one == other)
            .TakeWhile(same => same)
            .Count();
        var was = string.Join('\n', before[head..^tail]);
        var isNow = string.Join('\n', after[head..^tail]);
        var from = Math.Max(0, was.AsSpan().CommonPrefixLength(isNow) - (MaxValueLength / 2));
        return new Difference(change.DottedPath, Truncate(was), Truncate(isNow));

        string Truncate(string text) =>
            Excerpt.TakeAndAppendEllipsis(Excerpt.Tail(text, text.Length - from), MaxValueLength + Math.Min(from, 1));
    }

    private static string[] SplitLines(JsonNode? value) =>
        (value is JsonValue ? value.ToString() : value?.ToJsonString(JsonOptions))?.Split('\n') ?? [];
}
