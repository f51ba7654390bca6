using Dcron.Core.Connectors;

namespace Dcron.Application.Dkron;

/// <summary>A Dkron job's executor configuration, translated to Dcron work.</summary>
/// <param name="Timeout">The job's timeout, or null for none.</param>
/// <param name="Notes">Describes settings that are ignored or behave differently in Dcron.</param>
internal sealed record DkronWork(WorkSpec Work, TimeSpan? Timeout, ImmutableArray<string> Notes)
{
    /// <summary>A configuration that Dkron accepts but cannot run becomes work that fails with the reason.</summary>
    /// <exception cref="DkronRefusal">The job must be rejected.</exception>
    public static DkronWork FromDkronJob(DkronJob job)
    {
        try
        {
            return job.Executor switch
            {
                "shell" => DkronShell.FromDkronJob(job),
                "http" => DkronHttp.FromDkronJob(job),
                NoopWork.KindName => new DkronWork(new NoopWork(), null, []),
                "" => CreateFailingWork(job, "No executor defined"),
                _ when ConnectorKind.Find(job.Executor) is not null => DkronConnectors.FromDkronJob(job),
                _ => CreateFailingWork(
                    job,
                    $"executor '{job.Executor}' is not present: Dcron runs shell, http, {string.Join(", ", ConnectorKind.Names)}"
                ),
            };
        }
        catch (FormatException e)
        {
            return CreateFailingWork(job, $"executor {job.Executor}: {e.Message}");
        }
    }

    /// <summary>Returns the closest Dkron executor and configuration for the job's work.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The kind of work has no Dkron equivalent.</exception>
    public static (string Executor, ImmutableSortedDictionary<string, string>? Config) ToDkronExecutor(
        JobDefinition job
    ) =>
        job.Work switch
        {
            ShellWork shell => ("shell", DkronShell.ToDkronConfig(shell, job)),
            HttpWork http => ("http", DkronHttp.ToDkronConfig(http, job)),
            ConnectorWork connector => (connector.Kind, DkronConnectors.ToDkronConfig(connector, job)),
            NoopWork => (NoopWork.KindName, null),
            ForeignWork foreign => (foreign.Executor, foreign.Config),
            _ => throw new ArgumentOutOfRangeException(
                nameof(job),
                job.Work.Kind,
                "This kind of work has no form in Dkron's terms."
            ),
        };

    private static DkronWork CreateFailingWork(DkronJob job, string reason)
    {
        var config = job.ExecutorConfig ?? ImmutableSortedDictionary<string, string>.Empty;
        var work = new ForeignWork
        {
            Executor = job.Executor,
            Config = config,
            Reason = reason,
        };
        return new(work, null, [$"each run will fail: {reason}"]);
    }
}
