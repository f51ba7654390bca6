using Dcron.Application.Access;
using Dcron.Application.Errors;

namespace Dcron.Application.Jobs;

/// <summary>Runs past due times that have no execution.</summary>
public sealed class BackfillService(GuardedClient client)
{
    /// <summary>Finds the missing due times. The command includes as many as one backfill allows.</summary>
    public async Task<(BackfillPlan Plan, JobCommand.Backfill Command)> PlanAsync(
        JobId job,
        DateTimeOffset from,
        DateTimeOffset to,
        CancellationToken cancel
    )
    {
        var found = await client.FindJobForChangeAsync(job, "job.backfill", cancel);
        var definition = (found ?? throw RefusalException.JobNotFound(job)).Definition;
        if (WatchedJobs.WhyRerunRefused(definition) is { } why)
            throw RefusalException.FromReply(new JobReply.Refused(why));
        var schedule = definition.Schedule;
        if (schedule is AfterSchedule or ManualSchedule or ClusterStartSchedule)
        {
            throw new RefusalException(
                ProblemKind.Refused,
                $"Job '{job}' has no due times of its own ({schedule.Text}), so there is nothing to backfill. "
                    + $"To run it manually, use dcron run {job} or POST /api/jobs/{job}/run."
            );
        }

        try
        {
            var plan = await client.PlanBackfillAsync(job, from, to, cancel) ?? throw RefusalException.JobNotFound(job);
            var due = plan.MissingDueTimes[..Math.Min(plan.MissingDueTimes.Length, Backfill.MaxDueTimes)];
            var end = due.Length < plan.MissingDueTimes.Length ? due[^1] : to;
            return (
                plan,
                new JobCommand.Backfill(job, RunSuffix.CreateForBackfill(), plan.JobRevision, from, end, due, 1)
            );
        }
        catch (TooManyDueTimesException e)
        {
            throw RefusalException.ValidationFailed(new Problem("from", e.Message));
        }
    }

    /// <summary>Starts a backfill of all missing due times in a period. If one backfill cannot hold all of them, it
    /// starts none.</summary>
    public async Task<BackfillPlan> PlanAndStartAsync(
        JobId job,
        DateTimeOffset from,
        DateTimeOffset to,
        int maxParallel,
        bool dryRun,
        CancellationToken cancel
    )
    {
        var (plan, command) = await PlanAsync(job, from, to, cancel);
        if (command.DueTimes.Length < plan.MissingDueTimes.Length)
        {
            var limit =
                $"more than the limit of {Backfill.MaxDueTimes} per backfill; use an earlier time to run the first {Backfill.MaxDueTimes}";
            var reason = $"leaves {plan.MissingDueTimes.Length} due times to run, {limit}";
            throw RefusalException.ValidationFailed(new Problem("to", reason, Instants.Format(command.To)));
        }

        command = command with { MaxParallel = maxParallel };
        // A dry run with an empty plan is not an error: clients use it to check that nothing is missing.
        if (!dryRun || !command.DueTimes.IsEmpty)
            await SendBackfillAsync(dryRun ? client.ForDryRun() : client, command, plan, cancel);
        return plan;
    }

    /// <summary>Starts a backfill from an earlier <see cref="PlanAsync"/>, unless some of its due times have run
    /// since.</summary>
    public async Task StartPlannedAsync(JobCommand.Backfill command, CancellationToken cancel)
    {
        var (plan, _) = await PlanAsync(command.Job, command.From, command.To, cancel);
        if (command.DueTimes.Except(plan.MissingDueTimes).Any())
            throw new RefusalException(
                ProblemKind.Refused,
                "The backfill was not started because some of these due times are no longer missing. Preview it again."
            );
        await SendBackfillAsync(client, command, plan, cancel);
    }

    private static async Task SendBackfillAsync(
        GuardedClient target,
        JobCommand.Backfill command,
        BackfillPlan plan,
        CancellationToken cancel
    )
    {
        if (command.DueTimes.IsEmpty)
        {
            var why =
                $"{plan.ExecutedCount} already ran or are running, {plan.PendingCount} are pending, and {plan.UnknownCount} have an unknown outcome";
            throw new RefusalException(
                ProblemKind.Refused,
                $"Job '{command.Job}' has no missing due times from {command.From:u} to {command.To:u}: {why}."
            );
        }

        if (await target.SendAsync(command, cancel) is not JobReply.Accepted and var reply)
            throw RefusalException.FromReply(reply);
    }
}
