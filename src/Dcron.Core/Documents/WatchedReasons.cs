using Dcron.Core.Definitions;

namespace Dcron.Core.Documents;

/// <summary>Why a request does not apply to a job of a watched crontab. Null: it does apply.</summary>
public static class WatchedReasons
{
    public static string? WhyReadOnly(JobDefinition job) => job.Crontab is { } source ? $"it is defined by {source}; edit that line instead" : null;

    /// <param name="feature">What only the scheduler can do, in the plural, such as <c>backfills</c>.</param>
    public static string? WhyNeedsOnce(JobDefinition job, string feature) =>
        job.IsLocal ? $"job '{job.Name}' is a plain crontab line ({job.Crontab}); {feature} require '# dcron: once' above the line" : null;
}
