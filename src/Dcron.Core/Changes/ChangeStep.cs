using Dcron.Core.Access;
using Dcron.Core.Calendars;
using Dcron.Core.Definitions;
using Dcron.Core.Identity;
using Dcron.Core.Jobs;

namespace Dcron.Core.Changes;

/// <summary>A change to one job, calendar, pause or drain, with its state before and after.</summary>
public abstract record ChangeStep
{
    /// <summary>The display name of the changed resource. For a job, this is just its name.</summary>
    public abstract string Subject { get; }

    public abstract Right RequiredRight { get; }

    /// <param name="Before">Null if the job is restored from the trash.</param>
    /// <param name="After">Null if the job is deleted.</param>
    public sealed record Job(JobId Name, JobDefinition? Before, JobDefinition? After) : ChangeStep
    {
        /// <summary>Stored here because the trash does not keep every deleted job.</summary>
        public Pause? PauseAtDeletion { get; init; }

        public override string Subject => Name.Value;

        public override Right RequiredRight => Right.Edit;
    }

    /// <param name="Before">Set only for an undo or a conditional step, where null means that the calendar did not
    /// exist.</param>
    public sealed record Calendar(CalendarId Name, CalendarDefinition? Before, CalendarDefinition? After) : ChangeStep
    {
        /// <summary>Whether the step applies only if the calendar still equals <see cref="Before"/>.</summary>
        public bool IsConditional { get; init; }

        public override string Subject => $"calendar {Name}";

        public override Right RequiredRight => Right.EditAll;
    }

    /// <summary>Sets a pause or drain, or removes it if <paramref name="After"/> is null.</summary>
    public abstract record Hold(Pause? After) : ChangeStep
    {
        /// <summary>The expected current pause or drain. Set only for an undo.</summary>
        public Pause? Before { get; init; }

        /// <summary>Whether the current pause equals <see cref="Before"/>. A pause restored by an undo names its
        /// original author in parentheses.</summary>
        public bool MatchesBefore(Pause? present) =>
            Before is null || present is null
                ? Before == present
                : HaveSameReasonAndExpiry(Before, present)
                    && (Before.By == present.By || present.By.Contains($"({Before.By})", StringComparison.Ordinal));

        public bool MatchesAfter(Pause? present) =>
            After is null || present is null ? After == present : HaveSameReasonAndExpiry(After, present);

        private static bool HaveSameReasonAndExpiry(Pause one, Pause other) =>
            one.Reason == other.Reason && ToMilliseconds(one.Until) == ToMilliseconds(other.Until);

        // The journal stores times with millisecond precision.
        private static long? ToMilliseconds(DateTimeOffset? at) => at?.ToUnixTimeMilliseconds();
    }

    public sealed record JobPause(JobId Name, Pause? After) : Hold(After)
    {
        public override string Subject => Name.Value;

        public override Right RequiredRight => Right.Operate;
    }

    /// <param name="Label">Null to pause or resume all jobs.</param>
    public sealed record LabelPause(JobLabel? Label, Pause? After) : Hold(After)
    {
        public string Id => PauseRule.GetId(Label);

        public override string Subject => Label is null ? "all jobs" : $"all jobs with label {Label}";

        public override Right RequiredRight => RequiredRights.ForPause(Id);
    }

    public sealed record NodeDrain(string Node, Pause? After) : Hold(After)
    {
        public override string Subject => $"node {Node}";

        public override Right RequiredRight => Right.Administer;
    }
}
