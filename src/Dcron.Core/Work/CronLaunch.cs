namespace Dcron.Core.Work;

/// <summary>How a node starts a line of its own watched crontab, with cron's environment and mail. It is never sent to
/// other nodes.</summary>
public sealed record CronLaunch
{
    public CronFlavor Flavor { get; init; } = CronFlavor.Debian;

    /// <summary>The file and line that <c>dcrond --crontab</c> logs. Null if the run is not logged.</summary>
    public (string File, int Line)? CrontabLocationForLog { get; init; }

    /// <summary>The program that mails the output, or null to send no mail.</summary>
    public string? SendmailProgram { get; init; }

    /// <summary>cronie's flag <c>-n</c>.</summary>
    public bool MailsOnlyFailures { get; init; }

    /// <summary>If false, <c>${secret:NAME}</c> is plain text, as in cron. Only root's files may refer to
    /// secrets.</summary>
    public bool MayUseSecrets { get; init; }

    /// <summary>For <c>dcrond --crontab</c>: the command gets the node's environment instead of cron's.</summary>
    public bool InheritsEnvironment { get; init; }
}
