using Dcron.Core.Access;
using Dcron.Core.Calendars;
using Dcron.Core.Definitions;
using Dcron.Core.Identity;
using Dcron.Core.Jobs;

namespace Dcron.Core.Changes;

/// <summary>One thing as it was and as it is to be.</summary>
public abstract record ChangeStep
{
    /// <summary>What it is about, for people: a job by its name alone.</summary>
    public abstract string Thing { get; }

    public abstract Right Needs { get; }

    /// <param name="Before">Null: it comes out of the trash.</param>
    /// <param name="After">Null: it is deleted.</param>
    public sealed record Job(JobId Name, JobDefinition? Before, JobDefinition? After) : ChangeStep
    {
        /// <summary>The pause with which it was deleted: the trash does not keep every job.</summary>
        public Pause? Paused { get; init; }

        public override string Thing => Name.Value;

        public override Right Needs => Right.Edit;
    }

    /// <param name="Before">Known only to an undo or a conditional step; null: there was none.</param>
    public sealed record Calendar(CalendarId Name, CalendarDefinition? Before, CalendarDefinition? After) : ChangeStep
    {
        /// <summary>It is taken only while the calendar is as <see cref="Before"/> says.</summary>
        public bool IsConditional { get; init; }

        public override string Thing => $"calendar {Name}";

        public override Right Needs => Right.EditAll;
    }

    /// <summary>Something is kept from working, for a reason and by somebody, or works again (null).</summary>
    public abstract record Hold(Pause? After) : ChangeStep
    {
        /// <summary>Known only to an undo.</summary>
        public Pause? Before { get; init; }

        /// <summary>Whether it is the hold that the step starts from. One that an undo has restored names its first author in parentheses.</summary>
        public bool StartsFrom(Pause? present) =>
            Before is null || present is null
                ? Before == present
                : Alike(Before, present) && (Before.By == present.By || present.By.Contains($"({Before.By})", StringComparison.Ordinal));

        public bool LeadsTo(Pause? present) => After is null || present is null ? After == present : Alike(After, present);

        private static bool Alike(Pause one, Pause other) => one.Reason == other.Reason && Millis(one.Until) == Millis(other.Until);

        // As the journal keeps it.
        private static long? Millis(DateTimeOffset? at) => at?.ToUnixTimeMilliseconds();
    }

    public sealed record JobPause(JobId Name, Pause? After) : Hold(After)
    {
        public override string Thing => Name.Value;

        public override Right Needs => Right.Operate;
    }

    /// <param name="Label">Null: all jobs.</param>
    public sealed record LabelPause(JobLabel? Label, Pause? After) : Hold(After)
    {
        public string Id => PauseRule.IdOf(Label);

        public override string Thing => Label is null ? "all jobs" : $"all jobs with label {Label}";

        public override Right Needs => RequiredRights.ForPause(Id);
    }

    public sealed record NodeDrain(string Node, Pause? After) : Hold(After)
    {
        public override string Thing => $"node {Node}";

        public override Right Needs => Right.Administer;
    }
}
