using Dcron.Core.Definitions;

namespace Dcron.Core.Crontabs;

/// <summary>Options for importing a crontab.</summary>
/// <param name="IsSystemFormat">Whether each line names a user before its command, as in <c>/etc/crontab</c> and
/// <c>/etc/cron.d</c>. Null to detect the format.</param>
/// <param name="JobNamePrefix">A prefix for derived job names: at most 64 lower-case letters, digits, '_' and '-'.</param>
/// <param name="TimeZone">The IANA zone for lines without a preceding CRON_TZ or TZ. Null for the default zone.</param>
/// <param name="RunAsUser">The user that the lines of a user crontab run as. Null for the node's own user.</param>
/// <param name="MachineZone">The zone of the crontab's machine, used unless the file or <paramref name="TimeZone"/>
/// sets one. Dcron's own exports are in UTC.</param>
public sealed record CrontabOptions(
    bool? IsSystemFormat = null,
    string JobNamePrefix = "",
    string? TimeZone = null,
    string? RunAsUser = null,
    string? MachineZone = null
)
{
    /// <summary>Checks whether a job exists, in which case its line keeps its <see cref="CrontabJob.LegacyName"/>. If
    /// null, no job is assumed to exist.</summary>
    public Func<JobId, bool>? JobExists { get; init; }
}

/// <summary>A parsed crontab. Every line except blanks and comments produced a job, a variable or a note.</summary>
/// <param name="Format">The specified or detected format.</param>
public sealed record Crontab(ImmutableArray<CrontabJob> Jobs, ImmutableArray<CrontabNote> Notes, CrontabFormat Format);

/// <summary>Whether the lines of a crontab name the account that runs them.</summary>
public enum CrontabFormat
{
    /// <summary>Lines have no user column, as in the output of <c>crontab -l</c>.</summary>
    User = 0,

    /// <summary>Each line names a user before its command, as in <c>/etc/crontab</c> and <c>/etc/cron.d</c>.</summary>
    System = 1,

    /// <summary>The lines fit both formats. Ambiguous lines are errors, and the rest are read as a user
    /// crontab.</summary>
    Ambiguous = 2,
}

/// <summary>An imported job with its line number.</summary>
public sealed record CrontabJob(int LineNumber, JobDefinition Definition)
{
    /// <summary>The name that release 0.2.0 gave the line, if it differs. Callers must look it up to avoid importing
    /// the line twice.</summary>
    public JobId? LegacyName { get; init; }

    public CrontabFlags Flags { get; init; }

    /// <summary>Whether the file or an option specifies the time zone. Otherwise the definition has the default
    /// zone.</summary>
    public bool HasExplicitTimeZone { get; init; }
}

public enum CrontabSeverity
{
    /// <summary>The job was created, but behaves differently than under cron.</summary>
    Warning = 0,

    /// <summary>The line produced no job.</summary>
    Error = 1,
}

/// <summary>A warning or error about one line.</summary>
/// <param name="LineNumber">The 1-based line number.</param>
/// <param name="SourceText">The text of the line or, in an export, the job's name.</param>
public sealed record CrontabNote(int LineNumber, CrontabSeverity Severity, string Message, string SourceText)
{
    public override string ToString() =>
        $"line {LineNumber}: {(Severity == CrontabSeverity.Error ? "error" : "warning")}: {Message}";
}

/// <summary>
/// Jobs exported as a crontab. Anything that would not survive a re-import gets a note and a comment in the text.
/// </summary>
/// <param name="Notes">An error means that the job appears only as a comment.</param>
public sealed record CrontabExport(string Text, ImmutableArray<CrontabNote> Notes);
