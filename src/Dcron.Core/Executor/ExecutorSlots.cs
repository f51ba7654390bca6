using Dcron.Core.Executions;
using Dcron.Core.Work;

namespace Dcron.Core.Executor;

/// <summary>
/// One pool of executor slots, with the due attempts that wait for one. A free slot goes to the attempt with the
/// smallest reserve (<see cref="ExecutorCapacity"/>), then to the job with the fewest slots, then to the earliest.
/// Waiting jobs are sorted within their host, and hosts by their first job, so a start costs O(log n) even when
/// thousands of jobs wait for one host.
/// </summary>
internal sealed class ExecutorSlots
{
    private readonly Dictionary<JobId, JobShare> jobs = [];
    private readonly Dictionary<string, HostShare> hosts = new(StringComparer.Ordinal);
    private readonly string slotName;
    private readonly HostShare noHost;
    private readonly RecentStarts recent = new();
    private readonly SortedSet<HostShare> waitingHosts = new(
        Comparer<HostShare>.Create((a, b) => a.Rank.CompareTo(b.Rank))
    );
    private readonly Queue<JobShare> pacedJobs = new();
    private readonly List<SkippedAttempt> skipped = [];
    private int jobsHoldingSlots;
    private long sequence;

    /// <param name="slotName">The term for a slot in the messages of <see cref="GetWaitReason"/>.</param>
    public ExecutorSlots(string slotName)
    {
        this.slotName = slotName;
        noHost = new HostShare(this, null);
    }

    public ExecutorCapacity Capacity
    {
        get;
        set
        {
            if (field == value)
                return;
            field = value;
            foreach (var host in waitingHosts.ToList())
                UpdateHostRank(host);
        }
    } = ExecutorCapacity.Unlimited;

    public int InUse { get; private set; }

    public int WaitingCount { get; private set; }

    /// <summary>When to call <see cref="GrantNextWaiting"/> again. Null until a slot is released.</summary>
    public DateTimeOffset? NextStart
    {
        get
        {
            DateTimeOffset? nextAdmission = null;
            if (waitingHosts.Min is { } host && HasFreeSlotBeyond(host.Rank.Reserve))
                nextAdmission = IsStartRateLimited ? recent.NextExpiry : DateTimeOffset.MinValue;

            return Instants.Earliest(nextAdmission, pacedJobs.TryPeek(out var job) ? job.PacedUntil : null);
        }
    }

    private bool IsStartRateLimited => recent.Count >= Capacity.RecentLimit;

    /// <summary>
    /// Requests a slot for a due attempt. Returns true if it starts now. Otherwise it waits until
    /// <see cref="GrantNextWaiting"/> returns it.
    /// </summary>
    public bool AcquireOrEnqueue(LedgerItem item)
    {
        var name = item.Attempt.Id.Execution.Job;
        // A no-op holds no slot, so it cannot delay waiting attempts. This is the hot path, and allocates nothing.
        if (item.Attempt.Work is NoopWork && InUse < Capacity.Limit && (WaitingCount == 0 || !jobs.ContainsKey(name)))
            return true;

        var job = Register(item);
        if (WaitingCount == 0 && !IsStartRateLimited && HasFreeSlotBeyond(GetTotalReserve(job, item.Host!)))
        {
            Grant(item, job);
            return true;
        }

        if (job.Backlog is not { Count: > 0 })
            job.Sequence = ++sequence;
        (job.Backlog ??= new Backlog()).Add(item);
        item.AwaitsSlot = true;
        WaitingCount++;
        UpdateJobRank(job);
        return false;
    }

    /// <summary>Gives a slot to an attempt that already runs, whether or not one is free.</summary>
    public void Occupy(LedgerItem item) => Grant(item, Register(item));

    /// <summary>Grants a slot to the next waiting attempt and returns it. Null if none may start now.</summary>
    public LedgerItem? GrantNextWaiting(DateTimeOffset now)
    {
        // The second condition handles a clock that was set back.
        while (
            pacedJobs.TryPeek(out var next) && (next.PacedUntil <= now || next.PacedUntil > now + Backlog.StartInterval)
        )
        {
            pacedJobs.Dequeue().PacedUntil = null;
            UpdateJobRank(next);
        }

        recent.Expire(now);
        while (!IsStartRateLimited && waitingHosts.Min is { } host && HasFreeSlotBeyond(host.Rank.Reserve))
        {
            var job = host.Jobs.Min!;
            if (job.Backlog!.FindMisfires(now, jobIsRunning: job.HeldSlots > 0) is not { } misfires)
                return StartFirst(job, now);
            Skip(misfires, now);
        }

        return null;
    }

    /// <summary>Frees the slot or queue position of an attempt that has ended or was disarmed.</summary>
    public void Release(LedgerItem item)
    {
        if (item.Host is not { } host)
            return;
        var job = jobs[item.Attempt.Id.Execution.Job];
        if (item.AwaitsSlot)
        {
            job.Backlog!.Remove(item);
            WaitingCount--;
        }
        else
        {
            InUse--;
            recent.Remove(item);
            host.HeldSlots--;
            if (--job.HeldSlots == 0)
                jobsHoldingSlots--;
        }

        item.Host = null;
        item.AwaitsSlot = false;
        if (--host.AttemptCount == 0 && host.Name is { } name)
            hosts.Remove(name);
        UpdateJobRank(job);
        UpdateHostRank(host);
    }

    /// <summary>Keeps the backlog of each blocked job within its bounds.</summary>
    public void TrimBacklogs(DateTimeOffset now)
    {
        foreach (var job in jobs.Values.Where(job => job.Backlog is { Count: > 1 }).ToList())
            Skip(job.Backlog!.FindOverflow(now), now);
    }

    public IReadOnlyList<SkippedAttempt> TakeSkipped()
    {
        if (skipped.Count == 0)
            return [];
        List<SkippedAttempt> taken = [.. skipped];
        skipped.Clear();
        return taken;
    }

    /// <summary>Null if no attempt of the job is waiting for a slot.</summary>
    public string? GetWaitReason(JobId name, string node)
    {
        if (jobs.GetValueOrDefault(name) is not { Backlog.Count: > 0 } job)
            return null;
        if (job.PacedUntil is not null)
            return $"waiting on {node} while the job's backlog starts gradually";
        var host = job.Backlog.First.Host!;
        if (HasFreeSlotBeyond(GetTotalReserve(job, host)))
            return IsStartRateLimited ? $"waiting on {node} while a burst of requests starts gradually" : null;
        var share =
            InUse >= Capacity.Limit ? ""
            : GetHostReserve(host) > 0 && host.HeldSlots > job.HeldSlots
                ? $"; {host.Name} hold {host.HeldSlots}, and the rest is reserved for other work"
            : $"; this job holds {job.HeldSlots}, and the rest is reserved for other jobs";
        var files = Capacity.OpenFileLimit is { } limit
            ? $"; the open file limit of {limit} (LimitNOFILE, ulimit -n) allows no more slots"
            : "";
        return $"waiting for a free {slotName} on {node}, {InUse} of {Capacity.Limit} in use{share}{files}";
    }

    private JobShare Register(LedgerItem item)
    {
        var name = item.Attempt.Id.Execution.Job;
        if (!jobs.TryGetValue(name, out var job))
            jobs[name] = job = new JobShare(name);
        (item.Host = GetOrAddHost(item.Attempt)).AttemptCount++;
        return job;
    }

    private void Skip(List<(LedgerItem Item, string Why)> attempts, DateTimeOffset now)
    {
        foreach (var (item, why) in attempts)
        {
            Release(item);
            var waited = TimeSpan.FromSeconds(Math.Max(0, (long)(now - item.Attempt.ToStartAt).TotalSeconds));
            skipped.Add(
                new SkippedAttempt(
                    item.Attempt,
                    $"misfire: it waited {DurationText.Format(waited)} for a free slot; {why}"
                )
            );
        }
    }

    private LedgerItem StartFirst(JobShare job, DateTimeOffset now)
    {
        if (job.Backlog!.TakeFirst(now, out var item))
        {
            job.PacedUntil = now + Backlog.StartInterval;
            pacedJobs.Enqueue(job);
        }

        item.AwaitsSlot = false;
        WaitingCount--;
        Grant(item, job);
        return item;
    }

    private void Grant(LedgerItem item, JobShare job)
    {
        var host = item.Host!;
        InUse++;
        host.HeldSlots++;
        if (job.HeldSlots++ == 0)
            jobsHoldingSlots++;
        UpdateJobRank(job);
        UpdateHostRank(host);
        if (item.Attempt.Work is NoopWork)
            Release(item);
        else if (Capacity.RecentLimit is not null)
            recent.Add(item);
    }

    private bool HasFreeSlotBeyond(int reserve) =>
        Capacity.Limit - InUse > (jobsHoldingSlots <= 1 && Capacity.SoleJobMayUseAll ? 0 : reserve);

    private int GetTotalReserve(JobShare job, HostShare host) =>
        Capacity.ReserveForJob(job.HeldSlots) + GetHostReserve(host);

    private int GetHostReserve(HostShare host) => host == noHost ? 0 : Capacity.ReserveForHost(host.HeldSlots);

    private HostShare GetOrAddHost(ArmedAttempt attempt)
    {
        var name = attempt.Work switch
        {
            // The URL's authority (host and port) has no credentials, so it is safe to show.
            HttpWork http when Uri.TryCreate(http.Url, UriKind.Absolute, out var url) => $"requests to {url.Authority}",
            // Any user can add crontab lines, so each account's slots are limited like a host's.
            ShellWork line when attempt.LineDigest is not null => $"crontab lines of {line.User}",
            _ => null,
        };
        if (name is null)
            return noHost;
        return hosts.TryGetValue(name, out var host) ? host : hosts[name] = new HostShare(this, name);
    }

    // A sorted set locates elements by priority, so remove an element before changing it.
    private void UpdateJobRank(JobShare job)
    {
        var before = job.QueuedUnderHost;
        before?.Jobs.Remove(job);
        job.QueuedUnderHost = job is { Backlog.Count: > 0, PacedUntil: null } ? job.Backlog.First.Host : null;
        if (job.QueuedUnderHost is { } host)
        {
            job.Rank = (job.HeldSlots, job.Backlog!.First.Attempt.StartAt, job.Sequence);
            host.Jobs.Add(job);
            UpdateHostRank(host);
        }
        else if (job is { HeldSlots: 0, PacedUntil: null })
        {
            jobs.Remove(job.Name);
        }

        if (before is not null && before != job.QueuedUnderHost)
            UpdateHostRank(before);
    }

    private void UpdateHostRank(HostShare host)
    {
        if (host.IsQueued)
            waitingHosts.Remove(host);
        host.IsQueued = host.Jobs.Count > 0;
        if (host.Jobs.Min is not { } first)
            return;
        host.Rank = (GetTotalReserve(first, host), first.Rank, ++sequence);
        waitingHosts.Add(host);
    }
}

/// <summary>An attempt that waited too long for a slot and must be finished as skipped.</summary>
public readonly record struct SkippedAttempt(ArmedAttempt Attempt, string Reason);
