using Dcron.Core.Crontabs;
using Dcron.Core.Definitions;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;
using Dcron.Core.Work;

namespace Dcron.Core.Rules;

/// <summary>
/// Recognizes a watched line that was imported earlier. The line yields to the imported job, which may have dependent jobs, and which a
/// user's crontab must not be able to stop.
/// </summary>
public static class ImportedLines
{
    /// <summary>What a line and its import have in common; null: the job is not a shell command.</summary>
    public static (string Schedule, string Command)? KeyOf(JobDefinition job) =>
        job.Work is ShellWork { Command: { } command } ? (job.Schedule.Text, command) : null;

    /// <param name="imported">An ordinary job with the same <see cref="KeyOf"/>.</param>
    /// <param name="host">The name of the line's machine.</param>
    public static Duplication Compare(JobDefinition line, JobState imported, NodeInfo node, string host)
    {
        var job = imported.Definition;
        // Pausing the imported jobs is the documented way back to a crontab.
        if (imported is { Deleted: true } or { Pause: { Rule: null, Until: null } }) return Duplication.None;
        if (((ShellWork)job.Work).User is { } user && user != ((ShellWork)line.Work).User) return Duplication.None;
        var source = job.Labels.GetValueOrDefault(ImportRecord.SourceLabel, "");
        if (source.StartsWith($"{host}:/", StringComparison.OrdinalIgnoreCase)) return Duplication.Certain;
        if (!Targeting.Matches(job.Demand, node)) return Duplication.None;
        if (!line.IsLocal || job.Target.Nodes is null) return Duplication.Certain;
        return source.Contains(":/", StringComparison.Ordinal) ? Duplication.None : Duplication.UnknownMachine;
    }
}

public enum Duplication
{
    None,
    Certain,

    /// <summary>The job does not say which machine it was imported from.</summary>
    UnknownMachine,
}
