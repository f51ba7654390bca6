namespace Dcron.Runners.Crontabs;

/// <summary>The files through which <c>dcrond service</c> and the scripts of <c>dcron-cron</c> tell a node about a swap
/// with cron. A node deletes them when it starts to watch cron's paths.</summary>
public static class CronHandoverFiles
{
    /// <summary>Its modification time is when cron stopped. The node runs the due times since then.</summary>
    public const string CronStopped = "/run/dcron.cron-stopped";

    /// <summary>While it exists, the node releases cron's lock, and leaves running lines behind if it stops. cron can
    /// then start at once, however long the node drains.</summary>
    public const string CronReturns = "/run/dcron.cron-returns";

    /// <summary>While it exists, a stopping node waits without a timeout for the attempts that it would otherwise
    /// kill.</summary>
    public const string Uninstalling = "/run/dcron.uninstalling";
}
