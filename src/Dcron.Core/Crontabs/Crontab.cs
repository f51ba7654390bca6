using System.Collections.Immutable;
using Dcron.Core.Definitions;

namespace Dcron.Core.Crontabs;

/// <summary>How a crontab is to be read.</summary>
/// <param name="System">Whether each line names an account before its command, as in <c>/etc/crontab</c> and <c>/etc/cron.d</c>; null: the lines tell.</param>
/// <param name="Prefix">Put before the derived names of jobs; lower-case letters, digits, '_' and '-', at most 64.</param>
/// <param name="TimeZone">IANA zone of lines that no CRON_TZ or TZ precedes; null: UTC.</param>
/// <param name="User">The account that the lines of a user crontab run as; null: the node's own.</param>
/// <param name="MachineZone">That of the cron which has the file, where neither the file nor <paramref name="TimeZone"/> says another. Dcron's own exports are in UTC.</param>
public sealed record CrontabOptions(bool? System = null, string Prefix = "", string? TimeZone = null, string? User = null, string? MachineZone = null)
{
    /// <summary>Whether a job exists. A line keeps its <see cref="CrontabJob.FormerName"/> if it does. Null: none exists.</summary>
    public Func<JobId, bool>? Exists { get; init; }
}

/// <summary>What a crontab holds. Every line that is neither blank nor a comment became a job, set something for later ones, or has a note.</summary>
/// <param name="Format">As it was read.</param>
public sealed record Crontab(ImmutableArray<CrontabJob> Jobs, ImmutableArray<CrontabNote> Notes, CrontabFormat Format);

/// <summary>Whether the lines of a crontab name the account that runs them.</summary>
public enum CrontabFormat
{
    /// <summary>None does, as in what <c>crontab -l</c> prints.</summary>
    User = 0,

    /// <summary>Each does, before its command, as in <c>/etc/crontab</c> and <c>/etc/cron.d</c>.</summary>
    System = 1,

    /// <summary>The lines fit both. Those that would mean something else in the other are errors; the rest is read as of a user.</summary>
    Unclear = 2,
}

/// <summary>A job, and the number of the line that made it.</summary>
public sealed record CrontabJob(int Line, JobDefinition Definition)
{
    /// <summary>The name that release 0.2.0 gave the line, if that is not its name now. Look it up, or the line may be imported twice.</summary>
    public JobId? FormerName { get; init; }

    public CrontabFlags Flags { get; init; }

    /// <summary>The file or an option specifies the time zone. False: the definition has the default zone.</summary>
    public bool HasTimeZone { get; init; }
}

public enum CrontabSeverity
{
    /// <summary>The job is there, but something about it differs from what cron did.</summary>
    Warning = 0,

    /// <summary>The line made no job.</summary>
    Error = 1,
}

/// <summary>Something a person should know about one line.</summary>
/// <param name="Line">From 1.</param>
/// <param name="Text">The line; of a written crontab, the name of the job.</param>
public sealed record CrontabNote(int Line, CrontabSeverity Severity, string Message, string Text)
{
    public override string ToString() => $"line {Line}: {(Severity == CrontabSeverity.Error ? "error" : "warning")}: {Message}";
}

/// <summary>Jobs as a crontab. What reads back otherwise than it was has a note, also as a comment in the text.</summary>
/// <param name="Notes">An error is a job that stands in the text as a comment only.</param>
public sealed record CrontabExport(string Text, ImmutableArray<CrontabNote> Notes);
