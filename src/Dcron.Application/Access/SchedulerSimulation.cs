using Dcron.Actors.Scheduler;
using Dcron.Application.Errors;

namespace Dcron.Application.Access;

/// <summary>Simulates the scheduler for one dry run: it applies the scheduler's rules and changes nothing. Later
/// commands see the calendars, dependencies and job names of earlier ones. Definitions are not kept, because one
/// request may carry a gigabyte of them.</summary>
/// <param name="jobs">All jobs, regardless of the caller's labels.</param>
internal sealed class SchedulerSimulation(IDcronClient unguardedClient, IJobProjection jobs, DateTimeOffset now)
{
    private readonly Lock stateLock = new();
    private readonly HashSet<JobId> createdJobIds = [];
    private Task<CalendarCatalogue>? calendars;
    private Task<ImmutableArray<PauseRule>>? pauses;
    private Task<DependencyGraph>? dependencies;

    public async Task<JobReply> SimulateCommandAsync(JobCommand command, JobView? present, CancellationToken cancel)
    {
        var wanted = (command as JobCommand.Put)?.Definition;
        var context = new PlanningContext(now, TimeSpan.Zero, TimeSpan.Zero, [])
        {
            Calendars = wanted?.Calendars.Any() == true ? await GetCalendarsAsync(cancel) : CalendarCatalogue.Empty,
            PauseRules = command is JobCommand.Resume ? await GetPausesAsync(cancel) : PauseRules.None,
            QuarantineReason = present?.QuarantineReason,
        };
        var graph =
            (wanted?.Schedule as AfterSchedule ?? present?.Definition.Schedule) is AfterSchedule && wanted is not null
                ? await GetCachedOrReadAsync(ref dependencies, () => ReadDependenciesAsync(cancel))
                : null;
        var state = ToJobState(present);
        var reply = WatchedJobs.RefuseIfRestricted(command, state, hasDeclared: _ => true)
            ?? JobDecisions.Decide(state, command, context).Reply!;
        lock (stateLock)
        {
            if (wanted is null)
                return createdJobIds.Contains(command.Job) ? new JobReply.Accepted(JobChange.Updated, 1, []) : reply;
            if (graph?.RefuseIfCyclic(wanted.Name, GetUpstreamJobs(wanted)) is { } cycle)
                return cycle;
            if (reply is JobReply.Accepted)
                graph?.CommitDependencies(wanted.Name, 0, GetUpstreamJobs(wanted));
            if (reply is JobReply.Accepted { Change: JobChange.Created })
                createdJobIds.Add(wanted.Name);
            return reply;
        }
    }

    public async Task<CalendarReply> SimulateCommandAsync(CalendarCommand command, CancellationToken cancel)
    {
        var known = await GetCalendarsAsync(cancel);
        var decision = CalendarRules.Decide(known, command);
        if (decision.Change == JobChange.Deleted)
        {
            var definitions = (await jobs.GetWithLocalChangesAsync(cancel)).Jobs.Select(job => job.Definition);
            var users = definitions.Where(job => job.Calendars.Contains(command.Calendar)).ToList();
            if (CalendarRules.WhyCannotDelete(command.Calendar, users.Count, users.Select(job => job.Name)) is { } why)
                return new CalendarReply.Refused(why);
        }

        if (decision.CalendarToSave is { } put)
            lock (stateLock)
                calendars = Task.FromResult(known.WithChanges(0, [put], []));
        return decision.Reply ?? new CalendarReply.Accepted(decision.Change, []);
    }

    public async Task<PauseAnswer> SimulatePauseAsync(SetPause pause, CancellationToken cancel)
    {
        var rules = await GetPausesAsync(cancel);
        var rule = pause.ToRule(rules.Find(PauseRule.GetId(pause.Label)), now);
        return PauseSizeLimit.Allows(rules, rule)
            ? new PauseAnswer(JobChange.Updated, rule, [])
            : throw new RefusalException(ProblemKind.Refused, PauseSizeLimit.RefusalReason);
    }

    private async Task<PauseRules> GetPausesAsync(CancellationToken cancel) =>
        new(0, await GetCachedOrReadAsync(ref pauses, () => unguardedClient.ListPausesAsync(cancel)));

    private static ImmutableArray<JobId> GetUpstreamJobs(JobDefinition job) =>
        job.Schedule is AfterSchedule after ? after.Jobs : [];

    private JobState? ToJobState(JobView? job) =>
        job is null
            ? null
            : new JobState
            {
                Definition = job.Definition,
                Revision = job.Revision,
                CreatedAt = job.CreatedAt,
                UpdatedAt = job.UpdatedAt,
                Pause = job.Pause,
                Cursor = Instants.Later(now, job.ScheduleCursor),
                Backfill = job.Backfill,
            };

    private Task<CalendarCatalogue> GetCalendarsAsync(CancellationToken cancel) =>
        GetCachedOrReadAsync(ref calendars, () => unguardedClient.ReadCalendarsAsync(cancel));

    private async Task<DependencyGraph> ReadDependenciesAsync(CancellationToken cancel)
    {
        var graph = new DependencyGraph();
        foreach (var job in (await jobs.GetWithLocalChangesAsync(cancel)).Jobs)
            if (job.Definition.Schedule is AfterSchedule after)
                graph.CommitDependencies(job.Definition.Name, 0, after.Jobs);
        return graph;
    }

    // A failed read is retried, so that a dry run survives a failover.
    private Task<T> GetCachedOrReadAsync<T>(ref Task<T>? known, Func<Task<T>> read)
    {
        lock (stateLock)
            return known is null or { IsFaulted: true } ? known = read() : known;
    }
}
