using Dcron.Actors.Channels;
using Dcron.Actors.Client;
using Dcron.Actors.Protocol;

namespace Dcron.Actors.Backups;

/// <summary>
/// Reads a backup from the scheduler in pages while jobs keep running. Each job is consistent, but jobs are read at
/// different times.
/// </summary>
/// <param name="scheduler">The singleton's proxy.</param>
public sealed class ClusterBackups(
    IActorRef scheduler,
    IDcronClient client,
    ChannelReplica channelCopy,
    TimeSpan timeout,
    TimeProvider clock
) : IBackups
{
    private readonly BackupRequests requests = new(scheduler, client, timeout);

    public Task<Restored> RestoreAsync(BackupFile backup, RestoreRequest wish, CancellationToken cancel) =>
        new BackupRestorer(requests, client, channelCopy, clock).RestoreAsync(backup, wish, cancel);

    public async Task<BackupFile> CreateAsync(CancellationToken cancel)
    {
        var partitions = (await requests.EnsureSchedulersRunSameReleaseAsync(cancel)).Partitions;
        var at = clock.Now();
        var contents = new BackupContents();
        var pages = new List<ReadOnlyMemory<byte>>();
        var pauses = await requests.ReadPausesAsync(cancel);
        if (pauses.Any(BackupRestorer.IsRestorePause))
            throw new BackupRefusedException(
                "A restore is incomplete, so a backup would be missing jobs. Finish the restore first."
            );

        var calendars = await ReadCalendarsAsync(cancel);
        foreach (var part in (BackupPart[])[BackupPart.Trash, BackupPart.Jobs])
            for (var partition = 0; partition < partitions; partition++)
                await AddPagesAsync(new ReadBackup(part, partition));
        // Channels come before incidents, which are restored only if a channel exists.
        await AddPagesAsync(new ReadBackup(BackupPart.Channels));
        await AddPagesAsync(new ReadBackup(BackupPart.Troubles));

        var first = await requests.AskAsync<BackupPage>(new ReadBackup(BackupPart.Drains), cancel) with
        {
            Pauses = pauses,
            Tokens = WithoutSessions(await requests.ReadTokensAsync(cancel)),
            // Read the calendars again after the jobs and merge both reads, because a job may refer to a calendar that
            // was created or deleted in between.
            Calendars = [.. (await ReadCalendarsAsync(cancel)).UnionBy(calendars, calendar => calendar.Name)],
        };
        return BackupFile.Create(at, contents.AddPage(first), [BackupFile.Compress(first), .. pages]);

        async Task AddPagesAsync(ReadBackup asked)
        {
            do
            {
                var page = await requests.AskAsync<BackupPage>(asked, cancel);
                if (page.Jobs.Length + page.Troubles.Length + page.Channels.Length > 0)
                    pages.Add(BackupFile.Compress(page));
                contents = contents.AddPage(page);
                asked = asked with { AfterJob = page.Next };
            } while (asked.AfterJob is not null);
        }
    }

    // Gives tokens created by a session the session's parent, so that revocation still cascades.
    private static ImmutableArray<AccessToken> WithoutSessions(ImmutableArray<AccessToken> tokens)
    {
        var sessions = tokens.Where(token => token.Use != TokenUse.Api).ToDictionary(s => s.Id, s => s.Parent);
        var apiTokens = tokens.Where(token => token.Use == TokenUse.Api);
        return [.. apiTokens.Select(token => token with { Parent = FindNonSessionAncestor(token.Parent) })];

        string? FindNonSessionAncestor(string? id) =>
            id is not null && sessions.TryGetValue(id, out var parent) ? FindNonSessionAncestor(parent) : id;
    }

    private async Task<List<CalendarDefinition>> ReadCalendarsAsync(CancellationToken cancel)
    {
        var all = new List<CalendarDefinition>();
        foreach (var listed in (await requests.AskAsync<CalendarsListed>(new ListCalendars(), cancel)).Items)
            if (
                (await requests.AskAsync<CalendarFound>(new FindCalendar(listed.Name), cancel)).Calendar is { } calendar
            )
                all.Add(calendar);
        return all;
    }
}
