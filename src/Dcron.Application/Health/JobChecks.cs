using Dcron.Application.Alerts.Managed;

namespace Dcron.Application.Health;

/// <summary>Pure functions that compute findings about jobs, alerts and notification channels.</summary>
internal static class JobChecks
{
    private static readonly Finding[] OkFindings =
    [
        Finding.Ok("work", "Due work is starting, and results are arriving"),
        Finding.Ok("targets", "every job has a matching node"),
        Finding.Ok("parents", "all upstream jobs exist"),
    ];

    public static IEnumerable<Finding> CheckJobs(
        IReadOnlyList<JobView> jobs,
        JobBlockers blockers,
        Func<JobId, bool> exists
    )
    {
        var failing = JobsHealth.Evaluate(jobs, blockers).FailingJobs.Select(NameNodeOfLine);
        // Report a missing upstream job as advice if it does not block the job. That is the case if the job is paused,
        // or if it runs after any one of several upstream jobs.
        var lost =
            from job in jobs
            let missing = MissingParentRules.FindMissingParents(job.Definition, exists)
            where !missing.IsEmpty && blockers.FindBlockingProblem(job)?.Reason != MissReason.UpstreamMissing
            let cause = $"upstream job not found: {string.Join(", ", missing)}"
            select new Finding(FindingCode.UpstreamUnused, cause, MissReason.UpstreamMissing.GetRemedy("")).ForJob(
                job.Definition.Name
            );
        // Only advice: such a schedule may be intended, and must not keep the cluster degraded.
        var schedules =
            from job in jobs
            where job.Definition.Crontab is null
            from warning in GetScheduleWarnings(job).Take(1)
            select new Finding(FindingCode.ScheduleSuspect, warning).ForJob(job.Definition.Name);
        return JobFindings.LimitPerCode(failing.Concat(lost).Concat(schedules));
    }

    /// <summary>Adds an OK finding for each job check that found no problem.</summary>
    public static IEnumerable<Finding> WithOkFindings(List<Finding> found, int checks = int.MaxValue) =>
        found.Concat(OkFindings.Take(checks).Where(passed => !found.Exists(one => one.CheckName == passed.CheckName)));

    public static IEnumerable<Finding> CheckAlerts(int firing, int ofPausedJobs)
    {
        var cause = $"{firing} firing{(ofPausedJobs > 0 ? $", {ofPausedJobs} of them for paused jobs" : "")}";
        const string remedy = "Run 'dcron alert status' to list them.";
        return firing <= ofPausedJobs ? [] : [new(FindingCode.AlertsFiring, cause, remedy)];
    }

    public static IEnumerable<Finding> CheckChannels(IReadOnlyList<ChannelInfo> channels)
    {
        var findings = channels.Where(channel => channel.Status != ChannelStatus.Ok).Select(ToFinding).ToList();
        var count = channels.Count(channel => channel.Type != "letter");
        if (count == 0)
        {
            const string cause = "there is no notification channel, so nobody is notified when a job fails";
            const string remedy =
                "Add one on the Alerts page of the web UI, or with 'dcron alert channel set NAME type=slack --ask url'.";
            findings.Add(new(FindingCode.NoChannel, cause, remedy));
        }

        return findings.Count > 0
            ? findings
            : [Finding.Ok("channels", DisplayText.Pluralize(count, "notification channel"))];
    }

    private static Finding ToFinding(ChannelInfo channel)
    {
        if (channel.Status != ChannelStatus.Failing)
            return Warning(FindingCode.ChannelBroken, $"{channel.Name} cannot send: {channel.StatusReason}", "");
        var fix = $"Correct the channel or its receiver, and run 'dcron alert channel test {channel.Name}'.";
        return Warning(FindingCode.ChannelFailing, $"{channel.Name} is failing, because {channel.StatusReason}", fix);

        Finding Warning(FindingCode code, string cause, string remedy) =>
            new(code, cause, remedy) { Subject = $"channel/{channel.Name}" };
    }

    private static IEnumerable<string> GetScheduleWarnings(JobView job) =>
        JobWarnings
            .ForSchedule(job.Definition.Schedule)
            .Concat(OneOffs.GetPastTimeWarnings(job.Definition.Schedule, job, job.UpdatedAt));

    // A per-node line's name has its node only as a hash. The causes of missed runs already name it.
    private static Finding NameNodeOfLine(FailingJob failing) =>
        failing is { FailedAfterStarting: true, Job.Definition.Crontab: { IsLocal: true, Nodes: [var node] } }
            ? failing.Finding with
            {
                Cause = $"{failing.Finding.Cause} (on {node})",
            }
            : failing.Finding;
}
