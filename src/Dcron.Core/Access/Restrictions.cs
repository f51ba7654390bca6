using Dcron.Core.Definitions;
using Dcron.Core.Identity;
using Dcron.Core.Jobs;

namespace Dcron.Core.Access;

/// <summary>Optional limits beyond roles and labels. The defaults restrict nothing. Each <c>Get…DenialReason</c> method
/// returns null if the action is allowed.</summary>
public sealed record Restrictions
{
    public const int HighestPossiblePriority = 100;

    public static readonly Restrictions None = new();

    /// <summary>Only an administrator can lift or replace an administrator's pause, or run a job during it.</summary>
    public bool ProtectAdminPauses { get; init; }

    /// <summary>Callers limited to labels may run jobs while all jobs are paused.</summary>
    public bool AllowRunDuringPause { get; init; } = true;

    /// <summary>The highest priority that callers limited to labels may set.</summary>
    public int MaxPriority { get; init; } = HighestPossiblePriority;

    /// <summary>Callers limited to labels may set <c>ignoreBlackouts</c>.</summary>
    public bool AllowIgnoreBlackouts { get; init; } = true;

    /// <summary>The domains that label-scoped callers may use in <c>owner.email</c>. Empty allows any.</summary>
    public ImmutableArray<string> AllowedOwnerEmailDomains { get; init; } = [];

    public bool IsSubjectToPauseRestrictions(Caller caller) =>
        IsBoundByAdminPauses(caller) || (caller.IsLimitedToLabels && !AllowRunDuringPause);

    public string? GetPauseChangeDenialReason(Caller caller, Pause? own) =>
        own is { ByAdministrator: true } && IsBoundByAdminPauses(caller)
            ? FormatProtectedPauseMessage("The job", own.By)
            : null;

    public string? GetPauseRuleChangeDenialReason(Caller caller, PauseRule? rule)
    {
        if (rule is not { ByAdministrator: true } || !IsBoundByAdminPauses(caller))
            return null;
        return FormatProtectedPauseMessage(rule.Label is { } label ? $"Label {label}" : "The cluster", rule.By);
    }

    public string? GetRunDenialReason(Caller caller, JobView job, ImmutableArray<PauseRule> rules)
    {
        if (caller.IsLimitedToLabels && !AllowRunDuringPause && rules.Any(rule => rule.Label is null))
        {
            return $"All jobs are paused, and '{caller.Name}' may not run jobs during the pause (dcron.auth.limited.run-during-pause). "
                + "Wait, or ask an administrator.";
        }

        return GetPauseChangeDenialReason(caller, job.Pause)
            ?? rules
                .Where(rule => rule.AppliesTo(job.Definition))
                .Select(rule => GetPauseRuleChangeDenialReason(caller, rule))
                .FirstOrDefault(why => why is not null);
    }

    /// <param name="stored">The current definition. Its values remain allowed, because a caller with more rights may
    /// have set them.</param>
    public string? GetSaveDenialReason(Caller caller, JobDefinition job, JobDefinition? stored)
    {
        if (!caller.IsLimitedToLabels)
            return null;
        var refused = new List<string>();
        if (job.Priority > Math.Max(MaxPriority, stored?.Priority ?? MaxPriority))
            refused.Add($"a priority above {MaxPriority}");
        if (!AllowIgnoreBlackouts && job.IgnoreBlackouts && stored?.IgnoreBlackouts != true)
            refused.Add("ignoreBlackouts");
        var addedEmails = GetOwnerEmails(job).Except(GetOwnerEmails(stored), StringComparer.OrdinalIgnoreCase);
        if (!AllowedOwnerEmailDomains.IsEmpty && !addedEmails.All(IsInAllowedDomain))
            refused.Add($"an owner.email other than a plain address at {string.Join(", ", AllowedOwnerEmailDomains)}");
        return refused.Count == 0
            ? null
            : $"'{caller.Name}' may not give job '{job.Name}' {string.Join(" or ", refused)} (dcron.auth.limited). Ask an editor who is not limited to labels.";
    }

    private bool IsBoundByAdminPauses(Caller caller) => ProtectAdminPauses && !caller.HasRight(Right.Administer);

    // Accept only plain addresses: a display name, comment or route could make a mail server see a different domain.
    private bool IsInAllowedDomain(string address) =>
        address.Split('@') is [var local, var domain]
        && local.All(c => char.IsLetterOrDigit(c) || c is '.' or '_' or '-' or '+' or '\'')
        && AllowedOwnerEmailDomains.Contains(domain, StringComparer.OrdinalIgnoreCase);

    private static string[] GetOwnerEmails(JobDefinition? job) =>
        job?.Owner.Email.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries) ?? [];

    private static string FormatProtectedPauseMessage(string subject, string by) =>
        $"{subject} was paused by an administrator ({by}). Ask an administrator to resume it or override the pause (dcron.auth.protect-admin-pauses).";
}
