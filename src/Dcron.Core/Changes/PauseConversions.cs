using Dcron.Core.Definitions;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;

namespace Dcron.Core.Changes;

/// <summary>Converts pauses and drains to the form that <see cref="ChangeStep.Hold"/> compares. Null converts to
/// null.</summary>
public static class PauseConversions
{
    /// <summary>The job's own pause, ignoring pauses by label.</summary>
    public static Pause? FromJob(JobView? job) => job?.Pause is { Rule: null } own ? own : null;

    public static Pause? FromRule(PauseRule? rule) =>
        rule is null ? null : new Pause(rule.At, rule.Reason) { By = rule.By, Until = rule.Until };

    public static Pause? FromDrain(Drain? drain) =>
        drain is null ? null : new Pause(drain.At, drain.Reason) { By = drain.By };
}
