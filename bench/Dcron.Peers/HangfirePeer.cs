using Hangfire;
using Hangfire.PostgreSql;
using Hangfire.Server;

namespace Dcron.Peers;

/// <summary>Hangfire on PostgreSQL. It polls more often than its default of 15 s, at which it cannot run a job every
/// second. More workers or even faster polling would take CPU from its scheduler.</summary>
public sealed class HangfirePeer : IPeer
{
    public HangfirePeer(string database)
    {
        GlobalConfiguration
            .Configuration.SetDataCompatibilityLevel(CompatibilityLevel.Version_180)
            .UsePostgreSqlStorage(
                storage => storage.UseNpgsqlConnection(database),
                new PostgreSqlStorageOptions { EnableLongPolling = true, QueuePollInterval = TimeSpan.FromSeconds(5) }
            );
        // The server runs until the process exits.
        _ = new BackgroundJobServer(
            new BackgroundJobServerOptions
            {
                WorkerCount = 8,
                SchedulePollingInterval = TimeSpan.FromSeconds(0.2),
                MaxDegreeOfParallelismForSchedulers = 4,
            }
        );
    }

    /// <summary>Uses the run's creation second as its due time, which saves a query. It is never before the real due
    /// time, so any error favours Hangfire.</summary>
    public static void Noop(PerformContext context) =>
        Starts.Note(new DateTimeOffset(context.BackgroundJob.CreatedAt.ToUniversalTime()));

    public Task AddAsync(IEnumerable<string> names)
    {
        foreach (var name in names)
            RecurringJob.AddOrUpdate(name, () => Noop(null!), "* * * * * *");
        return Task.CompletedTask;
    }
}
