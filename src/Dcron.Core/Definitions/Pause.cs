using System.Collections.Immutable;

namespace Dcron.Core.Definitions;

/// <param name="At">Since when nothing starts.</param>
public sealed record Pause(DateTimeOffset At, string Reason)
{
    /// <summary>The authors of the pauses that the scheduler sets. They are stored, so they never change.</summary>
    public const string ByRunawayGuard = "runaway guard", ByFailureGuard = "failure guard";

    /// <summary>Who asked for it, as they called themselves; empty: not said.</summary>
    public string By { get; init; } = "";

    /// <summary>When it ends by itself; null: when the job is resumed.</summary>
    public DateTimeOffset? Until { get; init; }

    /// <summary>The <see cref="PauseRule"/> that holds the job; null: the pause is the job's own.</summary>
    public string? Rule { get; init; }

    /// <summary>An authenticated administrator set it. Recorded for the job's own pause only.</summary>
    public bool ByAdministrator { get; init; }

    /// <summary>The scheduler set it because something is wrong with the job. Nobody meant the job to stop, so it is not healthy.</summary>
    public bool IsAutomatic => Rule is null && By is ByRunawayGuard or ByFailureGuard;

    /// <summary>Whether it is the job's own pause and lasts at least until <paramref name="until"/> (null: indefinitely).</summary>
    public bool Outlasts(DateTimeOffset? until) => Rule is null && (Until is null || Until >= until);
}
