using Dcron.Core.Definitions;
using Dcron.Core.Work;

namespace Dcron.Core.Crontabs;

/// <summary>Exports jobs as a crontab that any cron can read. A job without a note survives a re-import unchanged.
/// Unsupported settings are omitted with a note, and a job that cannot be exported appears as a comment.</summary>
public static class CrontabWriter
{
    /// <param name="system">Whether to write a user on each line.</param>
    /// <param name="paused">The paused jobs, if any. Their lines are commented out, because cron would run
    /// them.</param>
    public static CrontabExport Write(IEnumerable<JobDefinition> jobs, bool system, IReadOnlySet<JobId>? paused = null)
    {
        var writing = new CrontabExportPass(system, paused);

        // A crontab cannot unset variables, so jobs with fewer variables come first. Commented-out jobs come last, so
        // that their variables never affect an active line, even when uncommented.
        var ordered = jobs.Select(job => (Job: job, Variables: CrontabExportPass.GetRequiredVariables(job)))
            .OrderBy(each => writing.MustCommentOut(each.Job))
            .ThenBy(each => each.Job.Schedule.TimeZone is not null)
            .ThenBy(each => each.Variables.Keys.Count(name => name is not ("MAILTO" or "CRON_TZ")))
            .ThenBy(each => each.Job.Name);
        foreach (var (job, variables) in ordered)
            writing.WriteJob(job, variables);
        return writing.ToExport();
    }
}

/// <summary>The state of one crontab export: the lines so far, and the variables that they set.</summary>
internal sealed class CrontabExportPass(bool isSystemFormat, IReadOnlySet<JobId>? pausedJobs)
{
    /// <summary>The text that every exported crontab starts with.</summary>
    public const string HeaderPrefix = "# Written by Dcron,";

    private readonly List<string> lines =
    [
        $"{HeaderPrefix} which reads the names from the comments before the lines.",
        "# Times without CRON_TZ are in UTC. Crons other than cronie do not know CRON_TZ.",
        isSystemFormat ? "# m h dom mon dow user command" : "# m h dom mon dow command",
    ];

    private readonly Dictionary<string, string> currentVariables = [];
    private readonly ImmutableArray<CrontabNote>.Builder notes = ImmutableArray.CreateBuilder<CrontabNote>();

    public CrontabExport ToExport() => new(string.Join('\n', lines) + "\n", notes.ToImmutable());

    /// <summary>Cron cannot pause jobs, and would pass a masked value to the command literally.</summary>
    public bool MustCommentOut(JobDefinition job) =>
        pausedJobs?.Contains(job.Name) == true || CrontabExportRules.HasMaskedValues(job);

    /// <summary>The variables that must be set above a job's line.</summary>
    public static SortedDictionary<string, string> GetRequiredVariables(JobDefinition job)
    {
        var variables = new SortedDictionary<string, string>(StringComparer.Ordinal);
        if (job.Work is ShellWork shell)
        {
            foreach (var (name, value) in shell.Environment)
                variables[name] = value;
            if (shell.WorkingDirectory is not (null or ShellWork.HomeDirectoryAlias))
                variables["HOME"] = shell.WorkingDirectory;
        }

        foreach (var (name, value) in CrontabLineEnvironment.GetControlVariables(job))
            variables[name] = value;
        if (job.Schedule.TimeZone is null && variables.ContainsKey("TZ"))
            variables["CRON_TZ"] = "UTC";
        return variables;
    }

    public void WriteJob(JobDefinition job, SortedDictionary<string, string> variables)
    {
        lines.Add("");
        if (CrontabExportRules.WhyNotExportable(job, isSystemFormat) is { } reason)
        {
            lines.Add(ToSingleLine($"# {job.Name} was not exported: {reason}"));
            AddNote(CrontabSeverity.Error, $"{job.Name} appears only as a comment: {reason}", job);
            return;
        }

        foreach (var left in CrontabExportRules.GetExportWarnings(job, isSystemFormat))
            WriteWarning(left, job);
        var commentPrefix = MustCommentOut(job) ? "#" : "";
        if (pausedJobs?.Contains(job.Name) == true)
            WriteWarning("it is paused, so its line is commented out to keep cron from running it", job);
        if (CrontabExportRules.HasMaskedValues(job))
            WriteWarning("its values are masked, so its line is commented out; export it with the editor role", job);
        WriteVariables(job, variables, commentPrefix);
        var work = (ShellWork)job.Work;
        var hasFullEnvironment = CrontabLineEnvironment.HasFullCronEnvironment(job, work);
        if (!hasFullEnvironment && CrontabLineEnvironment.HasNoCronEnvironment(work))
            lines.Add($"{commentPrefix}# dcron: {CrontabLineEnvironment.NoCronEnvironmentDirective}");
        lines.Add($"{commentPrefix}# dcron: name={job.Name}");
        lines.Add(commentPrefix + FormatLine(job));
    }

    private string FormatLine(JobDefinition job)
    {
        var work = (ShellWork)job.Work;
        var line = new StringBuilder(CrontabExportRules.FormatSchedule(job.Schedule)).Append(' ');
        if (isSystemFormat)
            line.Append(work.User ?? "root").Append(' ');
        return line.Append(CrontabCommand.Encode(work.Command!, work.Stdin)).ToString();
    }

    private void WriteVariables(JobDefinition job, SortedDictionary<string, string> wanted, string commentPrefix)
    {
        var unwanted = currentVariables.Keys.Where(name => !wanted.ContainsKey(name));
        foreach (var name in unwanted.Order(StringComparer.Ordinal).ToArray())
        {
            if (name is "MAILTO")
                WriteVariable(name, "", commentPrefix);
            else if (name is "CRON_TZ")
                WriteVariable(name, "UTC", commentPrefix);
            if (name is not "MAILTO")
                WriteWarning($"a crontab cannot unset {name}, which an earlier line sets", job);
        }

        foreach (var (name, value) in wanted)
            WriteVariable(name, value, commentPrefix);
    }

    private void WriteVariable(string name, string value, string commentPrefix)
    {
        if (currentVariables.TryGetValue(name, out var current) && current == value)
            return;
        lines.Add(commentPrefix + CrontabVariables.FormatAssignment(name, value));
        currentVariables[name] = value;
    }

    private void WriteWarning(string message, JobDefinition job)
    {
        lines.Add(ToSingleLine($"# {job.Name}: {message}"));
        AddNote(CrontabSeverity.Warning, $"{job.Name}: {message}", job);
    }

    // Replaces line breaks, because cron would read the text after one as a new line instead of a comment.
    private static string ToSingleLine(string comment) => string.Join(' ', comment.Split(['\r', '\n']));

    private void AddNote(CrontabSeverity severity, string message, JobDefinition job) =>
        notes.Add(new CrontabNote(lines.Count, severity, message, job.Name.ToString()));
}
