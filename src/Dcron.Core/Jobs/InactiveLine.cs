namespace Dcron.Core.Jobs;

/// <summary>
/// A crontab line that cannot run but keeps its job: it has an error, its file is unreadable or refused, or cron is
/// running it.
/// </summary>
/// <param name="Cause">Starts with the file and line, if known, and ends with the remedy.</param>
public sealed record InactiveLine(JobId Job, string Cause)
{
    /// <summary>The length is limited because all lines of a node may be inactive at once, and their causes must fit
    /// into one message.</summary>
    public const int MaxCauseLength = 240;
}
