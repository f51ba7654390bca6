using Akka.Actor;
using Dcron.Actors.Channels;
using Dcron.Actors.Client;
using Dcron.Actors.Protocol;
using Dcron.Core.Identity;

namespace Dcron.Actors.Backups;

/// <summary>
/// Reads a backup from the scheduler in pages while jobs keep running. Each job is consistent, but jobs are read at
/// different times.
/// </summary>
/// <param name="scheduler">The singleton's proxy.</param>
public sealed partial class ClusterBackups(
    IActorRef scheduler,
    IDcronClient client,
    ChannelCopy channelCopy,
    TimeSpan timeout,
    TimeProvider clock
) : IBackups
{
    // Enough to outlast a failover. All requests here are idempotent.
    private const int MaxAttempts = 6;

    public async Task<BackupFile> CreateAsync(CancellationToken cancel)
    {
        var partitions = (await CheckReleasesAsync(cancel)).Partitions;
        var at = clock.Now();
        var contents = new BackupContents();
        var pages = new List<ReadOnlyMemory<byte>>();
        var pauses = await ReadPausesAsync(cancel);
        if (pauses.Any(IsRestorePause))
            throw new BackupRefusedException(
                "A restore is incomplete, so a backup would be missing jobs. Finish the restore first."
            );

        var calendars = await ReadCalendarsAsync(cancel);
        foreach (var part in (BackupPart[])[BackupPart.Trash, BackupPart.Jobs])
            for (var partition = 0; partition < partitions; partition++)
                await AddPagesAsync(new ReadBackup(part, partition));
        // Before the alerts, which are restored only if there is a channel.
        await AddPagesAsync(new ReadBackup(BackupPart.Channels));
        await AddPagesAsync(new ReadBackup(BackupPart.Troubles));

        var first = await AskAsync<BackupPage>(new ReadBackup(BackupPart.Drains), cancel) with
        {
            Pauses = pauses,
            Tokens = WithoutSessions(await ReadTokensAsync(cancel)),
            // Read twice, because a job may refer to a calendar that was created or deleted meanwhile.
            Calendars = [.. (await ReadCalendarsAsync(cancel)).UnionBy(calendars, calendar => calendar.Name)],
        };
        return BackupFile.Create(at, contents.AddPage(first), [BackupFile.Compress(first), .. pages]);

        async Task AddPagesAsync(ReadBackup asked)
        {
            do
            {
                var page = await AskAsync<BackupPage>(asked, cancel);
                if (page.Jobs.Length + page.Troubles.Length + page.Channels.Length > 0)
                    pages.Add(BackupFile.Compress(page));
                contents = contents.AddPage(page);
                asked = asked with { After = page.Next };
            } while (asked.After is not null);
        }
    }

    // Reparent tokens that a session created, so that revoking the session's own token still revokes them.
    private static ImmutableArray<AccessToken> WithoutSessions(ImmutableArray<AccessToken> tokens)
    {
        var sessions = tokens
            .Where(token => token.Use != TokenUse.Api)
            .ToDictionary(session => session.Id, session => session.Parent);
        return
        [
            .. tokens
                .Where(token => token.Use == TokenUse.Api)
                .Select(token => token with { Parent = FindNonSessionAncestor(token.Parent) }),
        ];

        string? FindNonSessionAncestor(string? id) =>
            id is not null && sessions.TryGetValue(id, out var parent) ? FindNonSessionAncestor(parent) : id;
    }

    // An older scheduler would not respond, or would restore jobs without their state. This node would drop a newer
    // one's job fields.
    private async Task<ClusterView> CheckReleasesAsync(CancellationToken cancel)
    {
        var cluster = await client.ShowClusterAsync(cancel);
        var own = BackupFile.ThisRelease.ToString();
        return
            cluster.Members.FirstOrDefault(node => node.Roles.Contains(NodeRoles.Scheduler) && node.Version != own)
                is { } other
            ? throw new BackupRefusedException(
                $"Scheduler node {other.Name} runs release {other.Version}, but this node runs {own}. Finish the upgrade first."
            )
            : cluster;
    }

    // Asks the pause actor, because the scheduler itself knows no pauses just after a failover.
    private async Task<ImmutableArray<PauseRule>> ReadPausesAsync(CancellationToken cancel) =>
        (await AskAsync<BackupPage>(new ReadBackup(BackupPart.Pauses), cancel)).Pauses;

    private async Task<ImmutableArray<AccessToken>> ReadTokensAsync(CancellationToken cancel) =>
        (await AskAsync<TokenAnswer>(new TokenCommand.List(Caller.Anonymous), cancel)).Tokens;

    private async Task<List<CalendarDefinition>> ReadCalendarsAsync(CancellationToken cancel)
    {
        var all = new List<CalendarDefinition>();
        foreach (var listed in (await AskAsync<CalendarsListed>(new ListCalendars(), cancel)).Items)
            if ((await AskAsync<CalendarFound>(new FindCalendar(listed.Name), cancel)).Calendar is { } calendar)
                all.Add(calendar);
        return all;
    }

    private async Task<T> AskAsync<T>(object message, CancellationToken cancel)
    {
        var answer = await RetryAsync(() => scheduler.Ask<object>(message, timeout, cancel));
        // A page is refused when one of its jobs is too large for a message.
        return answer is not T && answer is JobReply.Refused refused
            ? throw new BackupRefusedException(refused.Reason)
            : (T)answer;
    }

    private async Task<T> RetryAsync<T>(Func<Task<T>> ask)
    {
        for (var tried = 1; ; tried++)
        {
            try
            {
                return await ask();
            }
            catch (Exception e) when (e is AskTimeoutException or SchedulerUnavailableException)
            {
                if (tried == MaxAttempts)
                    throw new SchedulerUnavailableException(
                        $"No scheduler responded within {MaxAttempts * timeout.TotalSeconds:0} s.",
                        e
                    );
            }
        }
    }
}
