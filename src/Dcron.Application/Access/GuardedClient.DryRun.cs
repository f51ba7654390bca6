using Dcron.Actors.Projection;
using Dcron.Actors.Protocol;

namespace Dcron.Application.Access;

// A dry run passes every check of the real call. Only the last step differs.
public sealed partial class GuardedClient
{
    private SchedulerSimulation? simulation;
    private JobReadModel? snapshot;

    /// <summary>Creates a client for one dry run. It changes nothing and writes no audit entries.</summary>
    /// <param name="known">Jobs that need not be read from the scheduler. If null, every job is read.</param>
    public GuardedClient DryRun(JobReadModel? known = null) =>
        new(unguarded, allJobs, jobs, access.Unaudited())
        {
            simulation = new SchedulerSimulation(unguarded, allJobs, access.Now),
            snapshot = known,
        };

    // The scheduler never rejects a pause or a drain.
    private static Task<PauseAnswer> SimulatePause(SchedulerSimulation _) =>
        Task.FromResult(new PauseAnswer(JobChange.Updated, null, []));

    private static Task<DrainAnswer> SimulateDrain(SchedulerSimulation _) =>
        Task.FromResult(new DrainAnswer(JobChange.Updated, null));

    private async Task<JobView?> FindUnfilteredJobAsync(JobId job, CancellationToken cancel) =>
        snapshot?.Find(job) ?? await unguarded.FindJobAsync(job, cancel);

    /// <param name="simulate">Null if the change does not support dry runs.</param>
    private Task<T> ApplyAsync<T>(
        Right right,
        Change change,
        Func<Task<T>> act,
        Func<SchedulerSimulation, Task<T>>? simulate,
        CancellationToken cancel
    ) =>
        access.ChangeAsync(
            right,
            change,
            simulation is { } dry
                ? () =>
                    simulate?.Invoke(dry)
                    ?? throw new NotSupportedException($"{change.Action} does not support dry runs.")
                : act,
            cancel
        );
}
