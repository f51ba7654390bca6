namespace Dcron.Core.Work;

/// <summary>How a node starts a line of its own watched crontab: with cron's environment and mail. It never travels between nodes.</summary>
public sealed record CronLaunch
{
    public CronFlavor Flavor { get; init; } = CronFlavor.Debian;

    /// <summary>For <c>dcrond --crontab</c>, whose log names them. Null: the run is not logged.</summary>
    public (string File, int Line)? Logged { get; init; }

    /// <summary>The program that mails the output; null: nothing is mailed.</summary>
    public string? Sendmail { get; init; }

    /// <summary>cronie's flag <c>-n</c>.</summary>
    public bool MailsOnlyFailures { get; init; }

    /// <summary>False: <c>${secret:NAME}</c> is plain text, as it is for cron. Only root's files may name secrets.</summary>
    public bool MayUseSecrets { get; init; }

    /// <summary>For <c>dcrond --crontab</c>: the command gets the node's environment instead of cron's.</summary>
    public bool InheritsEnvironment { get; init; }
}
