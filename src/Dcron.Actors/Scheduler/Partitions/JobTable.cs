namespace Dcron.Actors.Scheduler.Partitions;

/// <summary>The jobs of one partition, by name and in order of name.</summary>
internal sealed class JobTable
{
    private readonly Dictionary<JobId, JobState> jobs = [];

    // The current state of the jobs on the fast path. Their entries in the jobs dictionary above are stale and have no
    // executions.
    private readonly Dictionary<JobId, SteadyJob> fastPathJobs = [];

    // Spares each node's arrival and departure a scan of the idle crontab lines of all other nodes.
    private readonly Dictionary<JobId, JobState> openSlowPathJobs = [];
    private JobId[]? sortedJobIds;
    private Dictionary<Incarnation, HashSet<JobId>>? inheritedJobsByProcess;

    public int Count => jobs.Count;

    /// <summary>The calendars that jobs are bound to when they are stored.</summary>
    public CalendarCatalogue Calendars { get; set; } = CalendarCatalogue.Empty;

    /// <summary>Builds the state of every fast-path job. With thousands of them, <see cref="SlowPathJobs"/> and
    /// <see cref="GetJobsOnProcess"/> are far cheaper.</summary>
    public IEnumerable<JobState> AllJobs => jobs.Values.Select(GetCurrentState);

    /// <summary>Jobs that are not on the fast path, including all that are paused, deleted or revoking.</summary>
    public IEnumerable<JobState> SlowPathJobs =>
        fastPathJobs.Count == 0 ? jobs.Values : jobs.Values.Where(job => !fastPathJobs.ContainsKey(job.Name));

    public IReadOnlyCollection<JobId> FastPathJobIds => fastPathJobs.Keys;

    public IEnumerable<JobState> OpenJobsOnAllNodes =>
        openSlowPathJobs.Values.Where(job => job.Definition.Target.Nodes is null);

    /// <summary>Jobs with an unfinished attempt on the given process.</summary>
    public IEnumerable<JobState> GetJobsOnProcess(Incarnation on) =>
        openSlowPathJobs
            .Values.Where(job => HasUnfinishedAttemptOn(job, on))
            .Concat(fastPathJobs.Values.Where(job => job.HasAttemptsOn(on)).Select(job => job.State));

    /// <summary>Omits fast-path jobs with nothing due by the instant: building their state is expensive.</summary>
    public IEnumerable<JobState> GetJobsWithOpenExecutions(DateTimeOffset instant) =>
        openSlowPathJobs.Values.Concat(
            fastPathJobs.Values.Where(job => job.HasOpenExecutionDueBy(instant)).Select(job => job.State)
        );

    /// <summary>Returns all jobs, except fast-path jobs whose armed executions are all due within the given period and
    /// that do not come from a crontab. Those are omitted because building their state is expensive.</summary>
    public IEnumerable<JobState> GetPossiblyLateJobs(DateTimeOffset from, DateTimeOffset through) =>
        SlowPathJobs.Concat(
            fastPathJobs
                .Values.Where(job =>
                    !job.AreAllArmedExecutionsDueWithin(from, through)
                    || job.InitialState.Definition.Crontab is not null
                )
                .Select(job => job.State)
        );

    public IEnumerable<(JobId Job, Incarnation On)> OpenAttemptPlacements =>
        openSlowPathJobs
            .Values.SelectMany(
                job => job.Open.SelectMany(open => open.Attempts),
                (job, attempt) => (job.Name, attempt.On)
            )
            .Concat(fastPathJobs.SelectMany(job => job.Value.ArmedExecutorProcesses, (job, on) => (job.Key, on)));

    public Dictionary<Incarnation, HashSet<JobId>> IndexByProcess()
    {
        Dictionary<Incarnation, HashSet<JobId>> index = [];
        foreach (var (job, process) in OpenAttemptPlacements)
            (index.GetValueOrDefault(process) ?? (index[process] = [])).Add(job);
        return index;
    }

    /// <summary>Like <see cref="GetJobsOnProcess"/>, for a process that reports for the first time. It has only the
    /// attempts of earlier terms, so one index serves all of a term's arrivals.</summary>
    public List<JobState> TakeJobsOfNewProcess(Incarnation on) =>
        (inheritedJobsByProcess ??= IndexByProcess()).Remove(on, out var found)
            ? [.. found.Select(Find).OfType<JobState>().Where(job => HasUnfinishedAttemptOn(job, on))]
            : [];

    public JobState? Find(JobId id) => FindFastPathJob(id)?.State ?? jobs.GetValueOrDefault(id);

    public OpenAttempt? FindOpenAttempt(AttemptId id) =>
        Find(id.Execution.Job)?.FindOpenExecution(id.Execution)?.FindAttempt(id);

    public SteadyJob? FindFastPathJob(JobId id) => fastPathJobs.TryGetValue(id, out var job) ? job : null;

    /// <summary>Moves the job to the fast path, where it stays until the rules change it. Null if it does not
    /// qualify.</summary>
    public SteadyJob? TryEnterFastPath(JobId id, PlanningContext context)
    {
        if (FindFastPathJob(id) is { } known)
            return known;
        if (!jobs.TryGetValue(id, out var job) || SteadyJob.TryCreate(job, context) is not { } made)
            return null;
        Store(id, made.InitialState);
        return fastPathJobs[id] = made;
    }

    /// <summary>Call it after a change of the planning context that the fast path would not detect.</summary>
    public void LeaveFastPath(JobId id)
    {
        if (fastPathJobs.Remove(id, out var job))
            Store(id, job.State);
    }

    public void SetJobState(JobId id, JobState? state)
    {
        state = state?.BindCalendars(Calendars);
        if (FindFastPathJob(id)?.IsCurrentState(state) == true)
            return;
        fastPathJobs.Remove(id);
        if (state is null)
        {
            openSlowPathJobs.Remove(id);
            if (jobs.Remove(id))
                sortedJobIds = null;
            return;
        }

        if (!jobs.ContainsKey(id))
            sortedJobIds = null;
        Store(id, state);
    }

    /// <summary>For recovery only: runs no rules and produces no events.</summary>
    public void BindAllToCalendars()
    {
        foreach (var job in jobs.Values.ToList())
            Store(job.Name, job.BindCalendars(Calendars));
    }

    /// <summary>For recovery, where events are applied one by one.</summary>
    public void Apply(JobEvent e) => SetJobState(e.Job, JobState.Apply(Find(e.Job), e));

    /// <summary>Returns a page sorted by name, with one job beyond <paramref name="limit"/> if more exist.</summary>
    public IEnumerable<JobState> ListAfter(JobId? after, int limit)
    {
        sortedJobIds ??= [.. jobs.Keys.Order()];
        var start = 0;
        if (after is { } id)
        {
            start = Array.BinarySearch(sortedJobIds, id);
            start = start < 0 ? ~start : start + 1;
        }

        return sortedJobIds.Skip(start).Select(name => Find(name)!).Where(j => !j.Deleted).Take(limit + 1);
    }

    public ImmutableArray<JobState> Snapshot() => [.. AllJobs];

    public int CountOpenExecutions() =>
        jobs.Values.Sum(job => job.Open.Length) + fastPathJobs.Values.Sum(job => job.ArmedCount);

    private void Store(JobId id, JobState job)
    {
        jobs[id] = job;
        if (job.Open.IsEmpty)
            openSlowPathJobs.Remove(id);
        else
            openSlowPathJobs[id] = job;
    }

    private JobState GetCurrentState(JobState job) => FindFastPathJob(job.Name)?.State ?? job;

    public static bool HasUnfinishedAttemptOn(JobState job, Incarnation on)
    {
        foreach (var open in job.Open)
            if (
                open.Attempts is [var only]
                    ? only.On == on && !only.IsFinished
                    : open.Attempts.OnProcess(on).Any(a => !a.IsFinished)
            )
                return true;
        return false;
    }
}
