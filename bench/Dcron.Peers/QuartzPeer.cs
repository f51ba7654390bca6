using Quartz;

namespace Dcron.Peers;

/// <summary>Quartz.NET in memory, or clustered on PostgreSQL, with the settings that were fastest on two cores. Its batches follow the threads.</summary>
internal sealed class QuartzPeer(IScheduler scheduler) : IPeer
{
    public static async Task<QuartzPeer> StartAsync(string? database)
    {
        var scheduler = await QuartzSchedulerBuilder.Create(quartz =>
        {
            quartz.UseDefaultThreadPool(database is null ? 20 : 200);
            if (database is null) return;
            quartz.ConfigureScheduler(options => options.GenerateInstanceId = true);
            quartz.UsePersistentStore(store =>
            {
                store.UsePostgres($"{database};Maximum Pool Size=120;Max Auto Prepare=100");
                store.UseSystemTextJsonSerializer();
                store.UseClustering();
                store.ProvisionSchema();
                store.ConfigureStore(options => options.StoreJobDataAsStrings = true);
            });
        }).BuildScheduler();
        await scheduler.Start();
        return new QuartzPeer(scheduler);
    }

    public async Task AddAsync(IEnumerable<string> names)
    {
        // Few at a time: nothing fires while they are stored, and what piles up meanwhile would count against it.
        foreach (var some in names.Chunk(50))
        {
            await scheduler.ScheduleJobs(some.ToDictionary(
                IJobDetail (name) => JobBuilder.Create<Noop>().WithIdentity(name).Build(),
                IReadOnlyCollection<ITrigger> (name) =>
                    [TriggerBuilder.Create(scheduler.TimeProvider).WithIdentity(name).WithCronSchedule("* * * * * ?").Build()]));
        }
    }

    public sealed class Noop : IJob
    {
        public ValueTask Execute(IJobExecutionContext context, CancellationToken cancellationToken = default)
        {
            Starts.Note(context.ScheduledFireTimeUtc!.Value);
            return ValueTask.CompletedTask;
        }
    }
}
