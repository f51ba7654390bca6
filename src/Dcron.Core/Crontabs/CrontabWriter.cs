using System.Collections.Immutable;
using System.Text;
using Dcron.Core.Definitions;
using Dcron.Core.Work;

namespace Dcron.Core.Crontabs;

/// <summary>Exports jobs as a crontab that any cron can read. A job without a note survives a re-import unchanged. Unsupported settings are omitted with a note, and a job that cannot be exported appears as a comment.</summary>
public static class CrontabWriter
{
    /// <param name="system">Whether to write a user on each line.</param>
    /// <param name="paused">The paused jobs, if any. Their lines are commented out, because cron would run them.</param>
    public static CrontabExport Write(IEnumerable<JobDefinition> jobs, bool system, IReadOnlySet<JobId>? paused = null)
    {
        var writing = new CrontabWriting(system, paused);

        // A crontab can set variables but not unset them: jobs with fewer come first. Those that are commented out come last, so that
        // no active line depends on their variables or is affected when they are restored.
        var ordered = jobs
            .Select(job => (Job: job, Variables: CrontabWriting.VariablesOf(job)))
            .OrderBy(each => writing.IsCommentedOut(each.Job))
            .ThenBy(each => each.Job.Schedule.TimeZone is not null)
            .ThenBy(each => each.Variables.Keys.Count(name => name is not ("MAILTO" or "CRON_TZ")))
            .ThenBy(each => each.Job.Name);
        foreach (var (job, variables) in ordered) writing.Job(job, variables);
        return writing.Result();
    }
}

/// <summary>The state of one crontab export: the lines so far, and the variables that they set.</summary>
internal sealed class CrontabWriting(bool system, IReadOnlySet<JobId>? paused)
{
    /// <summary>The text that every exported crontab starts with.</summary>
    public const string Mark = "# Written by Dcron,";

    private readonly List<string> lines =
    [
        $"{Mark} which reads the names from the comments before the lines.",
        "# Times without CRON_TZ are in UTC. Crons other than cronie do not know CRON_TZ.",
        system ? "# m h dom mon dow user command" : "# m h dom mon dow command",
    ];

    private readonly Dictionary<string, string> set = [];
    private readonly ImmutableArray<CrontabNote>.Builder notes = ImmutableArray.CreateBuilder<CrontabNote>();

    public CrontabExport Result() => new(string.Join('\n', lines) + "\n", notes.ToImmutable());

    /// <summary>Cron cannot pause jobs, and would use a mask as the literal value.</summary>
    public bool IsCommentedOut(JobDefinition job) => paused?.Contains(job.Name) == true || CrontabLimits.HasMaskedValues(job);

    /// <summary>The variables that must be set above a job's line.</summary>
    public static SortedDictionary<string, string> VariablesOf(JobDefinition job)
    {
        var variables = new SortedDictionary<string, string>(StringComparer.Ordinal);
        if (job.Work is ShellWork shell)
        {
            foreach (var (name, value) in shell.Environment) variables[name] = value;
            if (shell.WorkingDirectory is not (null or ShellWork.HomeFolder)) variables["HOME"] = shell.WorkingDirectory;
        }

        foreach (var (name, value) in CrontabSurroundings.SteeringOf(job)) variables[name] = value;
        if (job.Schedule.TimeZone is null && variables.ContainsKey("TZ")) variables["CRON_TZ"] = "UTC";
        return variables;
    }

    public void Job(JobDefinition job, SortedDictionary<string, string> variables)
    {
        lines.Add("");
        if (CrontabLimits.Prevents(job, system) is { } reason)
        {
            lines.Add(OneLine($"# {job.Name} was not exported: {reason}"));
            Note(CrontabSeverity.Error, $"{job.Name} appears only as a comment: {reason}", job);
            return;
        }

        foreach (var left in CrontabLimits.LeavesOut(job, system)) Comment(left, job);
        var off = IsCommentedOut(job) ? "#" : "";
        if (paused?.Contains(job.Name) == true) Comment("it is paused, so its line is commented out to keep cron from running it", job);
        if (CrontabLimits.HasMaskedValues(job)) Comment("its values are masked, so its line is commented out; export it with the editor role", job);
        Set(job, variables, off);
        var work = (ShellWork)job.Work;
        if (!CrontabSurroundings.HasAll(job, work) && CrontabSurroundings.HasNone(work)) lines.Add($"{off}# dcron: {CrontabSurroundings.Bare}");
        lines.Add($"{off}# dcron: name={job.Name}");
        lines.Add(off + Line(job));
    }

    private string Line(JobDefinition job)
    {
        var work = (ShellWork)job.Work;
        var line = new StringBuilder(CrontabLimits.ScheduleOf(job.Schedule)).Append(' ');
        if (system) line.Append(work.User ?? "root").Append(' ');
        return line.Append(CrontabCommand.Encode(work.Command!, work.Stdin)).ToString();
    }

    private void Set(JobDefinition job, SortedDictionary<string, string> wanted, string off)
    {
        foreach (var name in set.Keys.Where(name => !wanted.ContainsKey(name)).Order(StringComparer.Ordinal).ToArray())
        {
            if (name is "MAILTO") SetTo(name, "", off);
            else if (name is "CRON_TZ") SetTo(name, "UTC", off);
            if (name is not "MAILTO") Comment($"a crontab cannot unset {name}, which an earlier line sets", job);
        }

        foreach (var (name, value) in wanted)
        {
            if (!set.TryGetValue(name, out var current) || current != value) SetTo(name, value, off);
        }
    }

    private void SetTo(string name, string value, string off)
    {
        if (set.TryGetValue(name, out var current) && current == value) return;
        lines.Add(off + CrontabVariables.Write(name, value));
        set[name] = value;
    }

    private void Comment(string message, JobDefinition job)
    {
        lines.Add(OneLine($"# {job.Name}: {message}"));
        Note(CrontabSeverity.Warning, $"{job.Name}: {message}", job);
    }

    // Cron would run any text after a line break in a comment.
    private static string OneLine(string comment) => string.Join(' ', comment.Split(['\r', '\n']));

    private void Note(CrontabSeverity severity, string message, JobDefinition job) =>
        notes.Add(new CrontabNote(lines.Count, severity, message, job.Name.ToString()));
}
