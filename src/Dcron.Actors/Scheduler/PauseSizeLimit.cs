using Dcron.Actors.Wire;

namespace Dcron.Actors.Scheduler;

/// <summary>Limits the total size of label pauses, for the scheduler and for dry runs.</summary>
public static class PauseSizeLimit
{
    /// <summary>The scheduler's status message carries all pauses, and needs room for its other fields.</summary>
    private const int MaxBytes = MessageSize.MaxBytes - MessageSize.TargetBatchBytes;

    /// <summary>API nodes recognize the scheduler's refusal by this text, so it must not change.</summary>
    public static string RefusalReason =>
        $"Label pauses would exceed {MaxBytes} bytes in total. Resume some of them first.";

    // The pause of all jobs is the emergency stop, so it is never refused.
    public static bool Allows(PauseRules rules, PauseRule rule) =>
        rule.Label is null || Measure(rules.With(rule)) <= Math.Max(MaxBytes, Measure(rules));

    // A dry run does not know the version.
    private static int Measure(PauseRules rules) => MessageSize.OfMessage(rules with { Version = 0 });
}
