namespace Dcron.Core.Schedules;

/// <summary><c>@manually</c>: never due. The job runs only on request.</summary>
public sealed class ManualSchedule : Schedule
{
    public const string Keyword = "@manually";

    internal ManualSchedule(string text, string? timeZone)
        : base(text, timeZone) { }

    public override DateTimeOffset? GetNextDueTime(DateTimeOffset after) => null;
}

/// <summary><c>@reboot</c>: runs once when the cluster starts, not when one of its machines boots.</summary>
public sealed class ClusterStartSchedule : Schedule
{
    public const string Keyword = "@reboot";

    internal ClusterStartSchedule(string text, string? timeZone)
        : base(text, timeZone) { }

    public override DateTimeOffset? GetNextDueTime(DateTimeOffset after) => null;
}
