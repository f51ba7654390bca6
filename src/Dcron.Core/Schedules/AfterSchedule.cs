namespace Dcron.Core.Schedules;

/// <summary>The parent outcome that triggers a dependent job. The numbers are a wire contract: append only.</summary>
public enum AfterOn
{
    Success = 0,

    /// <summary>Failed, timed out or lost.</summary>
    Failure = 1,

    /// <summary>Ended in any way, cancelled included.</summary>
    Done = 2,
}

/// <summary>How many parents must meet the condition. The numbers are a wire contract: append only.</summary>
public enum AfterJoin
{
    /// <summary>Runs once every parent has met the condition.</summary>
    All = 0,

    /// <summary>Runs once, when the first parent meets the condition.</summary>
    Any = 1,
}

/// <summary>
/// The <c>after</c> schedule, which has no due times of its own. The job runs when its parents have ended, for their
/// due time. Its text is only for display: a job document stores it as an object.
/// </summary>
/// <param name="jobs">At least one, without duplicates.</param>
public sealed class AfterSchedule(ImmutableArray<JobId> jobs, AfterOn on, AfterJoin join)
    : Schedule(Describe(jobs, on, join), null)
{
    public const int MaxParentJobs = 20;

    private const string TextPrefix = "after ";

    /// <summary>The parents, in the order in which the user named them.</summary>
    public ImmutableArray<JobId> Jobs { get; } = jobs;

    public AfterOn On { get; } = on;

    public AfterJoin Join { get; } = join;

    public static bool IsAfterScheduleText(string text) => text.StartsWith(TextPrefix, StringComparison.Ordinal);

    public override DateTimeOffset? GetNextDueTime(DateTimeOffset after) => null;

    public bool IsTriggeredBy(Outcome outcome) =>
        On switch
        {
            AfterOn.Success => outcome == Outcome.Succeeded,
            AfterOn.Failure => outcome is Outcome.Failed or Outcome.TimedOut or Outcome.Lost,
            AfterOn.Done => outcome is not Outcome.Skipped,
            _ => throw new InvalidOperationException($"Unknown dependency condition {On}."),
        };

    private static string Describe(ImmutableArray<JobId> jobs, AfterOn on, AfterJoin join)
    {
        var words = new List<string>();
        if (on != AfterOn.Success)
            words.Add(on == AfterOn.Failure ? "failure" : "done");
        if (join == AfterJoin.Any)
            words.Add("any");
        return TextPrefix + string.Join(", ", jobs) + (words.Count > 0 ? $" ({string.Join(", ", words)})" : "");
    }
}
