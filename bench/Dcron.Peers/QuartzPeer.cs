using Quartz;

namespace Dcron.Peers;

/// <summary>Quartz.NET in memory, or clustered on PostgreSQL, with the settings that were fastest on two cores. Its
/// batch size depends on the thread count.</summary>
internal sealed class QuartzPeer(IScheduler scheduler) : IPeer
{
    public static async Task<QuartzPeer> StartAsync(string? database, int threads)
    {
        var scheduler = await QuartzSchedulerBuilder
            .Create(quartz =>
            {
                quartz.UseDefaultThreadPool(threads);
                if (database is null)
                    return;
                quartz.ConfigureScheduler(options => options.GenerateInstanceId = true);
                quartz.UsePersistentStore(store =>
                {
                    store.UsePostgres($"{database};Maximum Pool Size=120;Max Auto Prepare=100");
                    store.UseSystemTextJsonSerializer();
                    store.UseClustering();
                    store.ProvisionSchema();
                    store.ConfigureStore(options => options.StoreJobDataAsStrings = true);
                });
            })
            .BuildScheduler();
        await scheduler.Start();
        return new QuartzPeer(scheduler);
    }

    public async Task AddAsync(IEnumerable<string> names)
    {
        // Use small batches: nothing fires while a batch is stored, and the backlog would count against Quartz.
        foreach (var some in names.Chunk(50))
        {
            await scheduler.ScheduleJobs(
                some.ToDictionary(
                    IJobDetail (name) => JobBuilder.Create<Noop>().WithIdentity(name).Build(),
                    IReadOnlyCollection<ITrigger> (name) =>
                        [
                            TriggerBuilder
                                .Create(scheduler.TimeProvider)
                                .WithIdentity(name)
                                .WithCronSchedule("* * * * * ?")
                                .Build(),
                        ]
                )
            );
        }
    }

    public async Task AddCallsAsync(int period, IEnumerable<(int Second, string Url)> calls)
    {
        var zone = TimeZoneInfo.FindSystemTimeZoneById("Europe/Berlin");
        foreach (var some in calls.Index().Chunk(500))
        {
            await scheduler.ScheduleJobs(
                some.ToDictionary(
                    IJobDetail (call) =>
                        JobBuilder
                            .Create<Call>()
                            .WithIdentity($"call-{call.Index}")
                            .UsingJobData("url", call.Item.Url)
                            .Build(),
                    IReadOnlyCollection<ITrigger> (call) =>
                        [
                            TriggerBuilder
                                .Create(scheduler.TimeProvider)
                                .WithIdentity($"call-{call.Index}")
                                .WithCronSchedule(
                                    $"{call.Item.Second}{(period < 60 ? $"/{period}" : "")} * * * * ?",
                                    cron => cron.InTimeZone(zone)
                                )
                                .Build(),
                        ]
                )
            );
        }
    }

    [DisallowConcurrentExecution]
    public sealed class Call : IJob
    {
        private static readonly HttpClient Http = new() { Timeout = TimeSpan.FromSeconds(30) };

        public async ValueTask Execute(IJobExecutionContext context, CancellationToken cancellationToken = default)
        {
            using var response = await Http.GetAsync(context.JobDetail.JobDataMap.GetString("url"), cancellationToken);
            context.Result = await response.Content.ReadAsStringAsync(cancellationToken);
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
