using Dcron.Actors.Audit;
using Dcron.Application.Access;

namespace Dcron.Application.Audit;

/// <param name="AuditEntriesLeft">Entries with copies that only an administrator may redact.</param>
public sealed record JobRedaction(OutputDeletionResult Output, int AuditEntriesRedacted, int AuditEntriesLeft);

/// <summary>Removes the copies of a password that was typed into a job or one of its manual runs. It never needs the
/// password itself, so a caller cannot use it to guess a masked value.</summary>
public sealed class RedactionService(IDcronClient client, IAudit audit, AuditReader reader, CallerContext access)
{
    private const int PageSize = 200;

    /// <returns>Null if nothing is known of the job.</returns>
    public async Task<JobRedaction?> RedactAsync(JobId job, CancellationToken cancel)
    {
        var output = await client.DeleteOutputAsync(job, execution: null, cancel, redacts: true);
        var caller = access.RequirePermission(Right.Edit);
        var entries = await FindAuditCopiesAsync(job, caller.Name, cancel);
        if (output is null && entries.Count == 0)
            return null;
        output ??= new(0, []);
        if (entries.Count == 0 || !caller.HasRight(Right.Administer))
            return new(output, 0, entries.Count);

        var change = new Change("audit.redact", AuditObserver.JobResourcePrefix + job, $"entries: {entries.Count}");
        return await access.RunAuthorizedChangeAsync(
            Right.Administer,
            change,
            async () =>
            {
                await Task.WhenAll(entries.Select(audit.ReplaceAsync));
                return new JobRedaction(output, entries.Count, 0);
            },
            cancel
        );
    }

    private async Task<List<AuditEntry>> FindAuditCopiesAsync(JobId job, string by, CancellationToken cancel)
    {
        List<AuditEntry> redacted = [];
        string? cursor = null;
        do
        {
            var page = await reader.ListForJobAsync(job, cursor, PageSize, cancel);
            redacted.AddRange(page.Items.Select(entry => AuditDetails.Redact(entry, by)).OfType<AuditEntry>());
            cursor = page.Next;
        } while (cursor is not null);
        return redacted;
    }
}
