using Dcron.Actors.Protocol;
using Dcron.Actors.ClusterState;
using Dcron.Core.Calendars;
using Dcron.Core.Rules;

namespace Dcron.Actors.Scheduler.Calendars;

/// <summary>A calendar that goes unless a job names it: which partitions have yet to say so, and what the others have said.</summary>
internal sealed class CalendarDeletion
{
    private readonly Acknowledgements asked;
    private readonly Dictionary<int, CalendarUsers> answers = [];

    public CalendarDeletion(CalendarId calendar, int partitions)
    {
        (Calendar, asked) = (calendar, new Acknowledgements(partitions));
        asked.Ask(0);
    }

    public CalendarId Calendar { get; }

    /// <summary>When a partition is to be asked again; null: all have answered.</summary>
    public DateTimeOffset? Next => asked.Next;

    /// <summary>Why the calendar stays, once every partition has answered; null: no job names it.</summary>
    public string? Refusal => CalendarRules.WhyNotDelete(Calendar, answers.Values.Sum(a => a.Count), answers.Values.SelectMany(a => a.First));

    public IReadOnlyList<int> TakeDue(DateTimeOffset now) => asked.TakeDue(now);

    /// <summary>Jobs there may name the calendar again, so what it has answered counts no more.</summary>
    public void AskAgain(int partition) => asked.AskAgain(partition);

    public void Note(CalendarUsers answer)
    {
        answers[answer.Partition] = answer;
        asked.Note(answer.Partition, 0, []);
    }
}
