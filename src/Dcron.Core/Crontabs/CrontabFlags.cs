namespace Dcron.Core.Crontabs;

/// <summary>The options that cronie and the BSDs accept before a command, as in <c>0 3 * * * -n backup</c>.</summary>
[Flags]
public enum CrontabFlags
{
    None = 0,

    /// <summary><c>-n</c>: cron mails the output only if the command fails.</summary>
    MailOnlyOnFailure = 1,

    /// <summary><c>-q</c>: cron does not log the run.</summary>
    Quiet = 2,

    /// <summary><c>-s</c>: cron skips a run while the previous one is still running.</summary>
    SingleInstance = 4,
}
