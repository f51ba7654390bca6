using Hangfire;
using Hangfire.PostgreSql;
using Hangfire.Server;

namespace Dcron.Peers;

/// <summary>Hangfire on PostgreSQL. More workers or more polling take the CPU from its scheduler; at its default poll of 15 s it keeps no such job.</summary>
public sealed class HangfirePeer : IPeer
{
    public HangfirePeer(string database)
    {
        GlobalConfiguration.Configuration.SetDataCompatibilityLevel(CompatibilityLevel.Version_180).UsePostgreSqlStorage(
            storage => storage.UseNpgsqlConnection(database),
            new PostgreSqlStorageOptions { EnableLongPolling = true, QueuePollInterval = TimeSpan.FromSeconds(5) });
        // It runs until the process ends.
        _ = new BackgroundJobServer(new BackgroundJobServerOptions
        {
            WorkerCount = 8,
            SchedulePollingInterval = TimeSpan.FromSeconds(0.2),
            MaxDegreeOfParallelismForSchedulers = 4,
        });
    }

    /// <summary>Asking for the due time would cost a query. The second in which the run was made is no earlier, which is in Hangfire's favour.</summary>
    public static void Noop(PerformContext context) => Starts.Note(new DateTimeOffset(context.BackgroundJob.CreatedAt.ToUniversalTime()));

    public Task AddAsync(IEnumerable<string> names)
    {
        foreach (var name in names) RecurringJob.AddOrUpdate(name, () => Noop(null!), "* * * * * *");
        return Task.CompletedTask;
    }
}
