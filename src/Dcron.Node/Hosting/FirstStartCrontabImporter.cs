using Dcron.Core.Files;
using Dcron.Core.Jobs;
using Dcron.Node.Configuration;

namespace Dcron.Node.Hosting;

/// <summary>Imports <c>dcron.first-start.crontab</c> into a cluster that has no jobs. Concurrent imports by several
/// nodes are safe, because a line always yields the same job and existing jobs are left unchanged.</summary>
internal sealed class FirstStartCrontabImporter(
    NodeConfig config,
    [FromKeyedServices(Unguarded.ServiceKey)] IDcronClient client,
    TimeProvider clock,
    ILogger<FirstStartCrontabImporter> log
)
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1);

    // Marks an import in progress, so that an interrupted node resumes it at its next start.
    private readonly string progressMarkerPath = Path.Combine(config.DataDir, config.Name + ".first-start");

    /// <summary>Waits for the scheduler without a timeout.</summary>
    public async Task ImportCrontabAsync(CancellationToken cancel)
    {
        if (config.FirstStartCrontabPath is not { } file)
            return;
        if (config.Trust?.Identity.Roles is [NodeRoles.Executor])
        {
            log.LogWarning(
                "{File} was not loaded: an executor's certificate cannot create jobs. Load it with 'dcron crontab import'",
                file
            );
            return;
        }

        try
        {
            await ImportCrontabAsync(file, cancel);
        }
        catch (UnreadableTextException fault)
        {
            log.LogError(
                "{File} was not loaded: it {Reason}. Then restart this node, or load it with 'dcron crontab import'",
                file,
                fault.Message
            );
        }
        catch (Exception fault) when (fault is IOException or UnauthorizedAccessException)
        {
            log.LogError(
                "{File} was not loaded: {Reason} Fix this and restart the node, or load it with 'dcron crontab import'",
                file,
                fault.Message
            );
        }

        config.FirstStartCrontabLoaded.TrySetResult();
    }

    private async Task ImportCrontabAsync(string file, CancellationToken cancel)
    {
        if (
            !File.Exists(progressMarkerPath)
            && (await RetryUntilAvailableAsync(() => client.ListJobsAsync(null, 1, cancel), cancel)).Items.Length > 0
        )
        {
            log.LogInformation(
                "{File} was not loaded: jobs already exist (dcron.first-start.crontab applies only to the first start)",
                file
            );
            return;
        }

        var text = FileText.Decode(await File.ReadAllBytesAsync(file, cancel));
        var existing = new HashSet<JobId>();
        // Look for jobs under their former names, because release 0.2.0 may have started this import and named the jobs
        // differently.
        var jobs = CrontabReader.Read(text, new CrontabOptions()).Jobs;
        foreach (var name in jobs.Select(job => job.LegacyName).OfType<JobId>())
            if (await RetryUntilAvailableAsync(() => client.FindJobAsync(name, cancel), cancel) is not null)
                existing.Add(name);
        var crontab = CrontabReader.Read(text, new CrontabOptions { JobExists = existing.Contains });
        PrivateFile.Write(progressMarkerPath, $"Jobs of {file} are being loaded.\n");
        if (crontab.Format == CrontabFormat.System)
            log.LogInformation("{File} is a system crontab: each command runs as the user specified on its line", file);
        foreach (var note in crontab.Notes)
            log.LogWarning("{File}, {Note}", file, note.ToString());
        foreach (var job in crontab.Jobs)
        {
            var put = new JobCommand.Put(job.Definition) { Expected = JobVersion.Absent };
            var reply = await RetryUntilAvailableAsync(() => client.SendAsync(put, cancel), cancel);
            if (reply is JobReply.Refused refused)
                log.LogWarning("{File}, line {Line}: {Reason}", file, job.LineNumber, refused.Reason);
        }

        File.Delete(progressMarkerPath);
        var zones = crontab.Jobs.Select(job => job.Definition.Schedule.TimeZone ?? "UTC").Distinct();
        log.LogInformation(
            "Loaded {Count} jobs from {File} because the cluster had no jobs. Time zone: {Zone}. To follow edits and the node's TZ, use 'dcrond --crontab'",
            crontab.Jobs.Length,
            file,
            string.Join(", ", zones.DefaultIfEmpty("UTC"))
        );
    }

    private async Task<T> RetryUntilAvailableAsync<T>(Func<Task<T>> call, CancellationToken cancel)
    {
        while (true)
        {
            try
            {
                return await call();
            }
            catch (SchedulerUnavailableException)
            {
                await Task.Delay(RetryDelay, clock, cancel);
            }
        }
    }
}
