using Dcron.Actors.ClusterState;
using Dcron.Actors.Protocol;

namespace Dcron.Actors.Scheduler.Calendars;

/// <summary>A pending calendar deletion. Collects from each partition the jobs that still use the calendar.</summary>
internal sealed class CalendarDeletion
{
    private readonly Acknowledgements asked;
    private readonly Dictionary<int, CalendarUsers> answers = [];

    public CalendarDeletion(CalendarId calendar, int partitions)
    {
        Calendar = calendar;
        asked = new Acknowledgements(partitions);
        asked.RequestFromAll(0);
    }

    public CalendarId Calendar { get; }

    /// <summary>Null once all partitions have answered.</summary>
    public DateTimeOffset? Next => asked.NextResendAt;

    /// <summary>
    /// Why the calendar cannot be deleted, or null if no job uses it. Valid once every partition has answered.
    /// </summary>
    public string? Refusal =>
        CalendarRules.WhyNotDelete(Calendar, answers.Values.Sum(a => a.Count), answers.Values.SelectMany(a => a.First));

    public IReadOnlyList<int> TakeDue(DateTimeOffset now) => asked.TakeDue(now);

    /// <summary>Invalidates a partition's answer, because its jobs may use the calendar again.</summary>
    public void AskAgain(int partition) => asked.RequestFrom(partition);

    public void RecordAnswer(CalendarUsers answer)
    {
        answers[answer.Partition] = answer;
        asked.Acknowledge(answer.Partition, 0, []);
    }
}
