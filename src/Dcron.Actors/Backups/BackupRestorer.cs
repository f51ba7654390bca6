using Dcron.Actors.Channels;
using Dcron.Actors.Client;
using Dcron.Actors.Protocol;
using Dcron.Actors.Wire;

namespace Dcron.Actors.Backups;

/// <summary>Restores a backup into an empty cluster.</summary>
/// <remarks>A restore takes many writes. A cluster-wide pause that names the backup covers all of them, so that nothing
/// runs in a partly restored cluster, users see why, and only the same restore can resume.</remarks>
internal sealed class BackupRestorer(
    BackupRequests requests,
    IDcronClient client,
    ChannelReplica channelCopy,
    TimeProvider clock
)
{
    private const string IncompleteRestoreAdvice =
        "The restore is incomplete, and all jobs remain paused. Repeat it with the same backup before you resume anything.";
    private const string UnknownOutcomeAdvice =
        "Repeat the restore if 'dcron cluster show' lists its pause or there are no jobs; otherwise it has finished, and jobs may run.";

    public async Task<Restored> RestoreAsync(BackupFile backup, RestoreRequest wish, CancellationToken cancel)
    {
        var contents = new BackupContents();
        var underWay = new List<string>();
        var pauseOfAll = (PauseRule?)null;
        var tokens = new List<AccessToken>();
        var channels = new List<ManagedChannel>();
        foreach (var page in backup.ReadPages())
        {
            contents = contents.AddPage(page);
            underWay.AddRange(page.UnderWay.Select(id => id.ToString()));
            tokens.AddRange(page.Tokens);
            channels.AddRange(page.Channels);
            pauseOfAll ??= page.Pauses.FirstOrDefault(pause => pause.Label is null && IsPauseActive(pause));
        }

        var createdAt = Instants.Format(backup.CreatedAt);
        var pauseReason =
            $"the restore of backup {backup.Sha256[..12]} of {createdAt}, {(wish.CatchUpMissedRuns ? "with" : "without")} catch-up, is not finished";
        await requests.EnsureSchedulersRunSameReleaseAsync(cancel);
        var isResuming = await EnsureEmptyOrResumableAsync(pauseReason, cancel);
        if (tokens.Count > 0)
            await CheckTokenCapacityAsync(tokens, cancel);

        SetPause? finalPause = null;
        if (pauseOfAll is not null && (pauseOfAll.Until is null || !wish.KeepJobsPaused))
            finalPause = ToSetPause(pauseOfAll);
        else if (wish.KeepJobsPaused)
            finalPause = new SetPause(null, $"restored from the backup of {createdAt}", By: "", Until: null);
        var (are, follow) = wish.DryRun ? ("would be", "would follow") : ("are", "follow");
        var missedRuns = wish.CatchUpMissedRuns
            ? $"{follow} each job's misfire policy."
            : $"{are} recorded as skipped.";
        List<string> notes = [$"Runs due since {createdAt} {missedRuns}"];
        if (isResuming)
            notes.Add("This continues an incomplete restore.");
        if (underWay.Count > 0)
            notes.Add(
                $"In progress at the time of the backup, and not restarted or retried: {NameList.Summarize(underWay)}."
            );
        if (tokens.Count > 0)
            notes.Add($"Tokens revoked since the backup {are} valid again: check 'dcron token list'.");
        if (channels.Count > 0)
            notes.AddRange(await CheckChannelsAsync(channels, cancel));
        if (finalPause is not null)
            notes.Add($"All jobs {are} paused; run 'dcron cluster resume' to resume them.");
        if (!wish.DryRun)
            notes.AddRange(await ApplyBackupAsync(backup, wish, pauseReason, finalPause, cancel));
        return new Restored(contents, notes);
    }

    public static bool IsRestorePause(PauseRule pause) =>
        pause is { Label: null, By: ClusterFindings.RestorePauseAuthor };

    private static SetPause ToSetPause(PauseRule pause) =>
        new(pause.Label, pause.Reason, pause.By, pause.Until)
        {
            At = pause.At,
            ByAdministrator = pause.ByAdministrator,
        };

    private bool IsPauseActive(PauseRule pause) => !(pause.Until <= clock.Now());

    /// <returns>True if this resumes an interrupted restore, or false if the cluster is empty.</returns>
    private async Task<bool> EnsureEmptyOrResumableAsync(string pauseReason, CancellationToken cancel)
    {
        var pauses = await requests.ReadPausesAsync(cancel);
        if (pauses.FirstOrDefault(IsRestorePause) is { } begun)
            return begun.Reason == pauseReason
                ? true
                : throw new BackupRefusedException(
                    $"In this cluster, {begun.Reason}. Repeat that restore, or start with a new store."
                );

        var found = (await FindNonCrontabJobAsync(cancel))
            .Select(job => $"the job '{job.Definition.Name}'")
            .Concat((await client.ListCalendarsAsync(cancel)).Select(calendar => $"the calendar '{calendar.Name}'"))
            .Concat(pauses.Select(pause => $"a pause of {pause.ScopeDescription}"));
        return found.FirstOrDefault() is not { } thing
            ? false
            : throw new BackupRefusedException(
                $"The cluster is not empty: it has {thing}. Backups are never merged: restore into a cluster with no jobs, calendars or pauses."
            );
    }

    // Ignores watched crontabs: nodes declare them at startup, so they must not block a restore.
    private ValueTask<List<JobView>> FindNonCrontabJobAsync(CancellationToken cancel) =>
        Paging
            .ReadJobPagesAsync(after => client.ListJobsAsync(after, limit: 1000, cancel))
            .SelectMany(page => page.Items)
            .Where(job => job.Definition.Crontab is null)
            .Take(1)
            .ToListAsync(cancel);

    /// <returns>Notes about the channels that will not work as they did.</returns>
    private async Task<List<string>> CheckChannelsAsync(List<ManagedChannel> channels, CancellationToken cancel)
    {
        var present = (await requests.AskAsync<BackupPage>(new ReadBackup(BackupPart.Channels), cancel)).Channels;
        var restore = new ChannelCommand.Restore([.. channels]);
        var (entry, refusal) = ChannelRules.EvaluateCommand(present, restore, version: 0);
        if (refusal.Length > 0)
            throw new BackupRefusedException(refusal);

        var notes = new List<string>();
        var keys = channelCopy.ReadKeys();
        if (channels.Select(one => one.Name).Except(entry.Saved.Select(one => one.Name)).ToList() is [_, ..] kept)
            notes.Add($"Channels that already exist are left unchanged: {string.Join(", ", kept)}.");
        // List every name instead of a summary, because each channel needs attention.
        var undecryptable = entry.ApplyTo(present).Where(one => ChannelKey.DecryptCredentials(one, keys) is null);
        if (undecryptable.Select(one => one.Name).ToList() is [_, ..] locked)
            notes.Add(
                $"These channels cannot send, because this cluster lacks the key of their credentials: {string.Join(", ", locked)}. "
                    + "Enter their credentials again with 'dcron alert channel set', or copy the source cluster's key files into dcron.alerts.key-dir."
            );

        return notes;
    }

    private async Task CheckTokenCapacityAsync(List<AccessToken> tokens, CancellationToken cancel)
    {
        var book = TokenState.Empty.Apply(new TokenEntry(await requests.ReadTokensAsync(cancel), []));
        var restore = new TokenCommand.Restore([.. tokens]);
        if (TokenRules.DecideCommand(book, restore, clock.Now()).Answer.Refusal is { } why)
            throw new BackupRefusedException(why);
    }

    /// <param name="finalPause">The pause that replaces the restore's own, or null to let jobs run.</param>
    private async Task<IEnumerable<string>> ApplyBackupAsync(
        BackupFile backup,
        RestoreRequest request,
        string pauseReason,
        SetPause? finalPause,
        CancellationToken cancel
    )
    {
        var notes = new List<string>();
        var kept = new List<string>();
        try
        {
            var restorePause = new SetPause(null, pauseReason, ClusterFindings.RestorePauseAuthor, Until: null);
            await requests.RetryAsync(() => client.PauseJobsAsync(restorePause, cancel));
            foreach (var page in backup.ReadPages())
            {
                await RestoreClusterStateAsync(page, cancel);
                var existing = await Task.WhenAll(page.Jobs.Select(job => RestoreJobAsync(job, request, cancel)));
                kept.AddRange(existing.OfType<string>());
                if (!page.Troubles.IsEmpty)
                    await requests.AskAsync<AlertsShown>(new RestoreIncidents(page.Troubles), cancel);
            }

            // A user may have replaced the cluster-wide pause meanwhile.
            if ((await requests.ReadPausesAsync(cancel)).Any(pause => pause.Reason == pauseReason))
                await requests.RetryAsync(() =>
                    finalPause is null
                        ? client.RemovePauseAsync(PauseRule.AllJobsRuleId, cancel)
                        : client.PauseJobsAsync(finalPause, cancel)
                );
            else
                notes.Add("The cluster-wide pause was changed during the restore and was left as it is.");
        }
        catch (SchedulerUnavailableException e)
        {
            throw new SchedulerUnavailableException($"{e.Message} {UnknownOutcomeAdvice}", e);
        }

        return kept.Count == 0
            ? notes
            : notes.Append($"Already present and left unchanged: {NameList.Summarize(kept)}.");
    }

    private async Task RestoreClusterStateAsync(BackupPage page, CancellationToken cancel)
    {
        foreach (var drain in page.Drains.Select(d => new DrainNode(d.Node, d.Reason, d.By) { At = d.At }))
            await requests.AskAsync<DrainAnswer>(drain, cancel);
        foreach (var pause in page.Pauses.Where(pause => pause.Label is not null && IsPauseActive(pause)))
            await requests.AskAsync<PauseAnswer>(ToSetPause(pause), cancel);
        foreach (var calendar in page.Calendars)
        {
            var reply = await requests.AskAsync<CalendarReply>(new CalendarCommand.Put(calendar), cancel);
            if (reply is CalendarReply.Refused refused)
                throw IncompleteRestore($"Calendar '{calendar.Name}': {refused.Reason}.");
        }

        if (!page.Channels.IsEmpty)
        {
            var answer = await requests.AskAsync<ChannelAnswer>(new ChannelCommand.Restore(page.Channels), cancel);
            if (answer is { Refusal: [_, ..] refusal })
                throw IncompleteRestore(refusal);
        }
        if (page.Tokens.IsEmpty)
            return;
        if ((await requests.AskAsync<TokenAnswer>(new TokenCommand.Restore(page.Tokens), cancel)).Refusal is { } why)
            throw IncompleteRestore(why);
    }

    private static BackupRefusedException IncompleteRestore(string why) => new($"{why} {IncompleteRestoreAdvice}");

    /// <summary>Restores only the pause of a crontab job that its node has already declared again.</summary>
    /// <returns>The job's name if the pause could not be set, otherwise null.</returns>
    private async Task<string?> RestoreJobPauseAsync(JobState job, CancellationToken cancel)
    {
        if (job.Pause is not { Rule: null } own || own.Until <= clock.Now())
            return null;
        var author = own.ByAdministrator ? new Caller(CallerKind.Person, own.By, Role.Administrator, []) : null;
        var pause = new JobCommand.Pause(job.Name, own.Reason)
        {
            By = own.By,
            Until = own.Until,
            Caller = author,
        };
        return await requests.AskAsync<JobReply>(pause, cancel) is JobReply.Accepted ? null : job.Name.Value;
    }

    /// <returns>The job's name if it already existed, otherwise null.</returns>
    private async Task<string?> RestoreJobAsync(JobState job, RestoreRequest request, CancellationToken cancel)
    {
        var put = new JobCommand.Put(job.Definition) { Saved = job, CatchesUp = request.CatchUpMissedRuns };
        try
        {
            var reply = await requests.AskAsync<JobReply>(put, cancel);
            if (reply is JobReply.Refused refused)
                throw IncompleteRestore($"Job '{job.Name}': {refused.Reason}.");
            if (reply is not JobReply.Accepted { Change: JobChange.None } || job.Deleted)
                return null;
            return job.Definition.Crontab is null ? job.Name.Value : await RestoreJobPauseAsync(job, cancel);
        }
        // Check the size only after a failure: it does not matter if the scheduler is local, and the proxy does not
        // reveal where it is.
        catch (SchedulerUnavailableException) when (MessageSize.OfMessage(put) > MessageSize.MaxBytes)
        {
            const string Advice = "send the restore to the node of the active scheduler.";
            throw IncompleteRestore($"Job '{job.Name}' is too large for a message between nodes: {Advice}");
        }
    }
}
