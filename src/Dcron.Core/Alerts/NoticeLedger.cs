namespace Dcron.Core.Alerts;

/// <summary>Records that a channel was notified of a firing alert and has not received its recovery.</summary>
/// <param name="At">When the latest notification or reminder was queued.</param>
public sealed record Notice(string Channel, AlertKind Kind, DateTimeOffset At)
{
    internal static readonly DateTimeOffset Outdated = DateTimeOffset.UnixEpoch;
}

/// <summary>Decides which channels get the alerts of one entry, and keeps <see cref="Watch.Notices"/> up to
/// date.</summary>
internal sealed class NoticeLedger
{
    private readonly AlertState state;
    private readonly AlertPolicy policy;
    private readonly DateTimeOffset now;
    private readonly Dictionary<string, Watch> changedStates = [];
    private readonly HashSet<(string Key, string Channel)> routedRecoveries = [];
    private readonly HashSet<string> removedSubjectKeys;

    public NoticeLedger(AlertState state, AlertEntry found, AlertPolicy policy, DateTimeOffset now)
    {
        this.state = state;
        this.policy = policy;
        this.now = now;
        removedSubjectKeys = [.. found.Forgotten];
        foreach (var key in removedSubjectKeys.Where(state.StatesBySubject.ContainsKey))
            changedStates[key] = MergeStoredState(state.StatesBySubject[key] with { Open = [] });
        foreach (var watch in found.Watches)
            changedStates[watch.Key] = MergeStoredState(watch);
        removedSubjectKeys.ExceptWith(found.Watches.Select(watch => watch.Key));
    }

    public ImmutableArray<Watch> StatesToStore =>
        [.. changedStates.Values.Where(watch => !removedSubjectKeys.Contains(watch.Key)).Select(DropObsoleteNotices)];

    private HashSet<(string Key, string Channel)> QueuedRecoveries =>
        field ??= [
            .. from delivery in state.Deliveries.Values
            where !delivery.IsOver
            from alert in state.GetMessage(delivery).Alerts
            where alert.Kind == AlertKind.Recovered
            select (alert.SubjectKey, delivery.Channel),
        ];

    /// <summary>Earlier releases stored no notices, and notified every matching channel immediately.</summary>
    public static ImmutableArray<Notice> GetNotices(Watch watch, AlertPolicy policy) =>
        watch.Notices
        ??
        [
            .. from alert in watch.Open
            from channel in policy.Channels
            where channel.AcceptsAlert(alert)
            select new Notice(channel.Name, alert.Kind, alert.At),
        ];

    /// <summary>Whether the channel should get the alert. If so, the notification is recorded.</summary>
    public bool RecordNotificationIfDue(Alert alert, AlertChannel channel)
    {
        var watch = changedStates.GetValueOrDefault(alert.SubjectKey)
            ?? (state.StatesBySubject.TryGetValue(alert.SubjectKey, out var stored) ? MergeStoredState(stored) : null);
        var isRecovery = alert.Kind == AlertKind.Recovered;
        var admits =
            isRecovery && watch is not null
                ? ShouldSendRecovery(alert, watch, channel)
                : channel.AcceptsAlert(alert) && !IsSilenced(alert, channel);
        // A new cause that a silence holds back is owed once the silence ends.
        if (
            !admits
            && watch?.Notices?.FirstOrDefault(one => (one.Channel, one.Kind) == (channel.Name, alert.Kind)) is { } sent
        )
            changedStates[watch.Key] = watch with
            {
                Notices = watch.Notices.Value.Replace(sent, sent with { At = Notice.Outdated }),
            };
        if (!admits || watch is null)
            return admits;

        var others = watch.Notices!.Value.RemoveAll(notice =>
            notice.Channel == channel.Name && alert.Troubles.Contains(notice.Kind)
        );
        changedStates[watch.Key] = watch with
        {
            Notices = isRecovery ? others : others.Add(new Notice(channel.Name, alert.Kind, now)),
        };
        if (isRecovery)
            routedRecoveries.Add((watch.Key, channel.Name));
        return true;
    }

    private Watch DropObsoleteNotices(Watch watch)
    {
        bool IsRecovered(Notice notice) =>
            routedRecoveries.Contains((watch.Key, notice.Channel)) && watch.FindFiringAlert(notice.Kind) is null;
        var remaining = watch.Notices!.Value.RemoveAll(notice => watch.Open.IsEmpty || IsRecovered(notice));
        return watch with { Notices = remaining };
    }

    // A silence does not apply while a recovery for the same subject is queued, because only the new alert can
    // supersede that outdated recovery.
    private bool IsSilenced(Alert alert, AlertChannel channel) =>
        state.FindSilence(alert, now) is not null
        && !routedRecoveries.Contains((alert.SubjectKey, channel.Name))
        && !QueuedRecoveries.Contains((alert.SubjectKey, channel.Name));

    // Silences do not apply to recoveries, or a pager would keep its incident open.
    private static bool ShouldSendRecovery(Alert recovery, Watch watch, AlertChannel channel)
    {
        var notices = watch.Notices!.Value.Where(notice => notice.Channel == channel.Name);
        var known = notices.Select(notice => notice.Kind).ToList();
        if (known.Count == 0 || !(channel.AcceptsAlert(recovery) || known.Exists(recovery.Was.Contains)))
            return false;

        // Do not send the recovery while the job has another firing alert for this channel, or a pager would close the
        // job's incident.
        return !watch.Open.Any(open =>
            !recovery.Was.Contains(open.Kind) && (channel.AcceptsAlert(open) || known.Contains(open.Kind))
        );
    }

    // Evaluation uses a copy of the job's state, which may lack newer notices and acknowledgements.
    private Watch MergeStoredState(Watch watch)
    {
        if (!state.StatesBySubject.TryGetValue(watch.Key, out var stored))
            return watch with { Notices = [] };
        return watch with { Notices = GetNotices(stored, policy), Open = [.. watch.Open.Select(KeepAcknowledgement)] };

        Alert KeepAcknowledgement(Alert open)
        {
            var same = stored.FindFiringAlert(open.Kind);
            var hasNewCause =
                same is { IsFromEarlierRelease: false } && open.KnownCauses.Except(same.KnownCauses).Any();
            return same is not null && same.At == open.At && !hasNewCause
                ? open with
                {
                    Acknowledged = same.Acknowledged,
                }
                : open;
        }
    }
}
