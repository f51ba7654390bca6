using Dcron.Core.Executions;
using Dcron.Core.Work;

namespace Dcron.Core.Executor;

/// <summary>One pool of executor slots, with the due attempts that wait for one. A free slot goes to the attempt with
/// the smallest reserve (<see cref="ExecutorCapacity"/>), then to the job with the fewest slots, then to the earliest.
/// Waiting jobs are sorted within their host, and hosts by their first job, so a start costs O(log n) even when
/// thousands of jobs wait for one host.</summary>
internal sealed class ExecutorSlots
{
    private readonly Dictionary<JobId, JobShare> jobShares = [];
    private readonly Dictionary<string, HostShare> hostShares = new();
    private readonly string slotKindLabel;
    private readonly HostShare shareForWorkWithoutHost;
    private readonly RecentStarts recentStarts = new();
    private readonly SortedSet<HostShare> waitingHosts = new(
        Comparer<HostShare>.Create((a, b) => a.QueuePriority.CompareTo(b.QueuePriority))
    );
    private readonly Queue<JobShare> rateLimitedJobs = new();
    private readonly List<SkippedAttempt> skippedAttempts = [];
    private (string Prefix, string Name)? lastHost;
    private int jobsHoldingSlots;
    private long lastSequenceNumber;

    /// <param name="slotName">The term for a slot in the messages of <see cref="GetWaitReason"/>.</param>
    public ExecutorSlots(string slotName)
    {
        this.slotKindLabel = slotName;
        shareForWorkWithoutHost = new HostShare(this, null);
    }

    public ExecutorCapacity Capacity
    {
        get;
        set
        {
            if (field == value)
                return;
            field = value;
            recentStarts.WindowLength = value.RecentStartWindow;
            foreach (var host in waitingHosts.ToList())
                UpdateHostQueuePriority(host);
        }
    } = ExecutorCapacity.Unlimited;

    public int SlotsInUse { get; private set; }

    public int WaitingCount { get; private set; }

    /// <summary>When to call <see cref="GrantNextWaiting"/> again. Null if nothing can start until a slot is
    /// released.</summary>
    public DateTimeOffset? NextStartAt
    {
        get
        {
            DateTimeOffset? nextAdmission = null;
            if (waitingHosts.Min is { } host && HasFreeSlotBeyondReserve(host.QueuePriority.Reserve))
                nextAdmission = IsStartRateLimited ? recentStarts.NextExpiry : DateTimeOffset.MinValue;

            return Instants.Earliest(nextAdmission, rateLimitedJobs.TryPeek(out var job) ? job.RateLimitedUntil : null);
        }
    }

    private bool IsStartRateLimited => recentStarts.Count >= Capacity.MaxRecentStarts;

    /// <summary>Requests a slot for a due attempt. Returns true if it starts now. Otherwise it waits until
    /// <see cref="GrantNextWaiting"/> returns it.</summary>
    public bool AcquireOrEnqueue(LedgerItem item)
    {
        var name = item.Attempt.Id.Execution.Job;
        // A no-op holds no slot, so it cannot delay waiting attempts. This is the hot path, and allocates nothing.
        var isFreeNoop = item.Attempt.Work is NoopWork && SlotsInUse < Capacity.SlotLimit;
        if (isFreeNoop && (WaitingCount == 0 || !jobShares.ContainsKey(name)))
            return true;

        var job = RegisterWithJobAndHost(item);
        var mayStartAtOnce = WaitingCount == 0 && !IsStartRateLimited;
        if (mayStartAtOnce && HasFreeSlotBeyondReserve(GetSlotsToLeaveFree(job, item.SlotHostShare!)))
        {
            GrantSlot(item, job);
            return true;
        }

        if (job.Backlog is not { Count: > 0 })
            job.ArrivalOrder = ++lastSequenceNumber;
        (job.Backlog ??= new Backlog()).Add(item);
        item.AwaitsSlot = true;
        WaitingCount++;
        UpdateJobQueuePriority(job);
        return false;
    }

    /// <summary>Gives a slot to an attempt that already runs, whether or not one is free.</summary>
    public void ForceAcquire(LedgerItem item) => GrantSlot(item, RegisterWithJobAndHost(item));

    /// <summary>Grants a slot to the next waiting attempt and returns it. Null if none may start now.</summary>
    public LedgerItem? GrantNextWaiting(DateTimeOffset now)
    {
        // The second condition handles a clock that was set back.
        while (
            rateLimitedJobs.TryPeek(out var next)
            && (next.RateLimitedUntil <= now || next.RateLimitedUntil > now + Backlog.PacedStartInterval)
        )
        {
            rateLimitedJobs.Dequeue().RateLimitedUntil = null;
            UpdateJobQueuePriority(next);
        }

        recentStarts.RemoveExpired(now);
        while (
            !IsStartRateLimited && waitingHosts.Min is { } host && HasFreeSlotBeyondReserve(host.QueuePriority.Reserve)
        )
        {
            var job = host.WaitingJobs.Min!;
            if (job.Backlog!.FindMisfires(now, jobIsRunning: job.HeldSlots > 0) is not { } misfires)
                return GrantSlotToOldestAttempt(job, now);
            SkipAsMisfires(misfires, now);
        }

        return null;
    }

    /// <summary>Frees the slot or queue position of an attempt that has ended or was disarmed.</summary>
    public void Release(LedgerItem item)
    {
        if (item.SlotHostShare is not { } host)
            return;
        var job = jobShares[item.Attempt.Id.Execution.Job];
        if (item.AwaitsSlot)
        {
            job.Backlog!.Remove(item);
            WaitingCount--;
        }
        else
        {
            SlotsInUse--;
            recentStarts.Remove(item);
            host.HeldSlots--;
            if (--job.HeldSlots == 0)
                jobsHoldingSlots--;
        }

        item.SlotHostShare = null;
        item.AwaitsSlot = false;
        if (--host.AttemptCount == 0 && host.Name is { } name)
            hostShares.Remove(name);
        UpdateJobQueuePriority(job);
        UpdateHostQueuePriority(host);
    }

    /// <summary>Keeps the backlog of each blocked job within its bounds.</summary>
    public void TrimBacklogs(DateTimeOffset now)
    {
        foreach (var job in jobShares.Values.Where(job => job.Backlog is { Count: > 1 }).ToList())
            SkipAsMisfires(job.Backlog!.FindExcessAttemptsToSkip(now), now);
    }

    public IReadOnlyList<SkippedAttempt> TakeSkippedAttempts()
    {
        if (skippedAttempts.Count == 0)
            return [];
        List<SkippedAttempt> taken = [.. skippedAttempts];
        skippedAttempts.Clear();
        return taken;
    }

    /// <summary>Why the job's attempts get no slot. Null if no attempt of the job is waiting for a slot.</summary>
    public string? GetWaitReason(JobId name, string node)
    {
        if (jobShares.GetValueOrDefault(name) is not { Backlog.Count: > 0 } job)
            return null;
        if (job.RateLimitedUntil is not null)
            return $"waiting on {node} while the job's backlog starts gradually";
        var host = job.Backlog.First.SlotHostShare!;
        if (HasFreeSlotBeyondReserve(GetSlotsToLeaveFree(job, host)))
            return IsStartRateLimited ? $"waiting on {node} while a burst of requests starts gradually" : null;
        var share =
            SlotsInUse >= Capacity.SlotLimit ? ""
            : GetSlotsToLeaveFreeForHost(host) > 0 && host.HeldSlots > job.HeldSlots
                ? $"; {host.Name} hold {host.HeldSlots}, and the rest is reserved for other work"
            : $"; this job holds {job.HeldSlots}, and the rest is reserved for other jobs";
        var files = Capacity.OpenFileLimit is { } limit
            ? $"; the open file limit of {limit} (LimitNOFILE, ulimit -n) allows no more slots"
            : "";
        return $"waiting for a free {slotKindLabel} on {node}, {SlotsInUse} of {Capacity.SlotLimit} in use{share}{files}";
    }

    private JobShare RegisterWithJobAndHost(LedgerItem item)
    {
        var name = item.Attempt.Id.Execution.Job;
        if (!jobShares.TryGetValue(name, out var job))
            jobShares[name] = job = new JobShare(name);
        (item.SlotHostShare = GetOrAddHost(item.Attempt)).AttemptCount++;
        return job;
    }

    private void SkipAsMisfires(List<(LedgerItem Item, string Why)> attempts, DateTimeOffset now)
    {
        foreach (var (item, why) in attempts)
        {
            Release(item);
            var waited = TimeSpan.FromSeconds(Math.Max(0, (long)(now - item.Attempt.ReadyAt).TotalSeconds));
            var reason = $"misfire: it waited {DurationText.Format(waited)} for a free slot; {why}";
            skippedAttempts.Add(new SkippedAttempt(item.Attempt, reason));
        }
    }

    private LedgerItem GrantSlotToOldestAttempt(JobShare job, DateTimeOffset now)
    {
        if (job.Backlog!.DequeueAndCheckPacing(now, out var item))
        {
            job.RateLimitedUntil = now + Backlog.PacedStartInterval;
            rateLimitedJobs.Enqueue(job);
        }

        item.AwaitsSlot = false;
        WaitingCount--;
        GrantSlot(item, job);
        return item;
    }

    private void GrantSlot(LedgerItem item, JobShare job)
    {
        var host = item.SlotHostShare!;
        SlotsInUse++;
        host.HeldSlots++;
        if (job.HeldSlots++ == 0)
            jobsHoldingSlots++;
        UpdateJobQueuePriority(job);
        UpdateHostQueuePriority(host);
        if (item.Attempt.Work is NoopWork)
            Release(item);
        else if (Capacity.MaxRecentStarts is not null)
            recentStarts.Add(item);
    }

    private bool HasFreeSlotBeyondReserve(int reserve) =>
        Capacity.SlotLimit - SlotsInUse > (jobsHoldingSlots <= 1 && Capacity.SingleJobMayUseAllSlots ? 0 : reserve);

    private int GetSlotsToLeaveFree(JobShare job, HostShare host) =>
        Capacity.GetSlotsJobMustLeaveFree(job.HeldSlots) + GetSlotsToLeaveFreeForHost(host);

    private int GetSlotsToLeaveFreeForHost(HostShare host) =>
        host == shareForWorkWithoutHost ? 0 : Capacity.GetSlotsHostMustLeaveFree(host.HeldSlots);

    private HostShare GetOrAddHost(ArmedAttempt attempt)
    {
        var name = attempt.Work switch
        {
            HttpWork http => GetHostName(http.Url),
            // Any user can add crontab lines, so each account's slots are limited like a host's.
            ShellWork line when attempt.LineDigest is not null => $"crontab lines of {line.User}",
            _ => null,
        };
        if (name is null)
            return shareForWorkWithoutHost;
        return hostShares.TryGetValue(name, out var host) ? host : hostShares[name] = new HostShare(this, name);
    }

    // The requests of a burst tend to share a host, and parsing each URL would delay them all.
    private string? GetHostName(string text)
    {
        if (lastHost is { } last && text.StartsWith(last.Prefix, StringComparison.Ordinal))
            return last.Name;
        if (!Uri.TryCreate(text, UriKind.Absolute, out var url))
            return null;
        // The URL's authority (host and port) has no credentials, so it is safe to show.
        lastHost = ($"{url.Scheme}://{url.Authority}/", $"requests to {url.Authority}");
        return lastHost.Value.Name;
    }

    // A sorted set locates elements by priority, so remove an element before changing it.
    private void UpdateJobQueuePriority(JobShare job)
    {
        var before = job.QueuedUnderHost;
        before?.WaitingJobs.Remove(job);
        job.QueuedUnderHost = job is { Backlog.Count: > 0, RateLimitedUntil: null }
            ? job.Backlog.First.SlotHostShare
            : null;
        if (job.QueuedUnderHost is { } host)
        {
            job.QueuePriority = (job.HeldSlots, job.Backlog!.First.Attempt.StartAt, job.ArrivalOrder);
            host.WaitingJobs.Add(job);
            UpdateHostQueuePriority(host);
        }
        else if (job is { HeldSlots: 0, RateLimitedUntil: null })
        {
            jobShares.Remove(job.Name);
        }

        if (before is not null && before != job.QueuedUnderHost)
            UpdateHostQueuePriority(before);
    }

    private void UpdateHostQueuePriority(HostShare host)
    {
        if (host.IsQueued)
            waitingHosts.Remove(host);
        host.IsQueued = host.WaitingJobs.Count > 0;
        if (host.WaitingJobs.Min is not { } first)
            return;
        host.QueuePriority = (GetSlotsToLeaveFree(first, host), first.QueuePriority, ++lastSequenceNumber);
        waitingHosts.Add(host);
    }
}

/// <summary>An attempt that waited too long for a slot and must be finished as skipped.</summary>
public readonly record struct SkippedAttempt(ArmedAttempt Attempt, string Reason);
