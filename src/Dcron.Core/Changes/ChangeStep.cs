using Dcron.Core.Access;
using Dcron.Core.Calendars;
using Dcron.Core.Definitions;
using Dcron.Core.Identity;
using Dcron.Core.Jobs;

namespace Dcron.Core.Changes;

/// <summary>One thing as it was and as it is to be. With the two swapped, it is its own undo.</summary>
public abstract record ChangeStep
{
    /// <summary>What it is about, for people: a job by its name alone.</summary>
    public abstract string Thing { get; }

    public abstract Right Needs { get; }

    public abstract ChangeStep Reversed();

    /// <param name="Before">Null: it comes out of the trash.</param>
    /// <param name="After">Null: it is deleted.</param>
    public sealed record Job(JobId Name, JobDefinition? Before, JobDefinition? After) : ChangeStep
    {
        /// <summary>The pause with which it was deleted: the trash does not keep every job.</summary>
        public Pause? Paused { get; init; }

        public override string Thing => Name.Value;

        public override Right Needs => Right.Edit;

        public override ChangeStep Reversed() => this with { Before = After, After = Before };
    }

    /// <param name="Before">Known once the step is taken; null: there was none.</param>
    public sealed record Calendar(CalendarId Name, CalendarDefinition? Before, CalendarDefinition? After) : ChangeStep
    {
        /// <summary>It is taken only while the calendar is as <see cref="Before"/> says.</summary>
        public bool IsConditional { get; init; }

        public override string Thing => $"calendar {Name}";

        public override Right Needs => Right.EditAll;

        public override ChangeStep Reversed() => this with { Before = After, After = Before };
    }

    /// <summary>Something is kept from working, for a reason and by somebody, or works again (null).</summary>
    public abstract record Hold(Pause? After) : ChangeStep
    {
        /// <summary>Known once the step is taken.</summary>
        public Pause? Before { get; init; }

        public override ChangeStep Reversed() => this with { Before = After, After = Before };

        /// <summary>Whether it is the very hold that the step starts from. Where an answer was lost, its instant and author are not known.</summary>
        public bool StartsFrom(Pause? present) =>
            Before is null || present is null
                ? Before == present
                : Alike(Before, present) && (Before.At == default || (Millis(Before.At) == Millis(present.At) && Before.By == present.By));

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
