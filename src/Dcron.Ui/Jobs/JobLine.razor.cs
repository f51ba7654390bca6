using System.Collections.Immutable;
using Dcron.Actors.Projection;
using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Jobs;
using Dcron.Core.Schedules;
using Dcron.Ui.Parts;
using Microsoft.AspNetCore.Components;

namespace Dcron.Ui.Jobs;

/// <summary>One job in the list of all.</summary>
public sealed partial class JobLine
{
    // About as many letters as the column has room for on a desk; frame and gap of a label take as much as three.
    private const int LabelRoom = 72;

    private (JobView? Job, JobProblem? Hindrance, bool Picked, bool IsMember, string? Last, string? Next) drawn;

    [Parameter, EditorRequired]
    public JobView Job { get; set; } = null!;

    /// <summary>Why it cannot run; null: it can.</summary>
    [Parameter]
    public JobProblem? Hindrance { get; set; }

    /// <summary>From which times are told.</summary>
    [Parameter, EditorRequired]
    public DateTimeOffset Now { get; set; }

    [Parameter]
    public bool Picked { get; set; }

    [Parameter]
    public bool MayPick { get; set; }

    [Parameter]
    public EventCallback<bool> PickedChanged { get; set; }

    /// <inheritdoc cref="JobListRow.IsMember"/>
    [Parameter]
    public bool IsMember { get; set; }

    // The node comes first, because a narrow column cuts off the end.
    private string About => Job.Definition.Crontab is { } source
        ? (IsMember ? "" : $"{NameList.Some(source.Nodes)} · ") + $"{source.File}:{source.Line}"
        : Job.Definition.Description;

    private string Words => JobWords.Schedule(Job.Definition).Capital();

    // With the zone in which the words before it have their times.
    private string Written => ScheduleWords.ZoneOf(Job.Definition.Schedule) is { } zone ? $"{Job.Definition.Schedule.Text} · {zone}" : "";

    private string Name => Job.Definition.Name.Value;

    private ImmutableSortedDictionary<string, string> Labels => Job.Definition.Labels;

    private int LabelsShown
    {
        get
        {
            var letters = 0;
            return Labels.TakeWhile(label => (letters += label.Key.Length + 1 + label.Value.Length + 3) <= LabelRoom).Count();
        }
    }

    private IEnumerable<DateTimeOffset?> Starts => Job.Open.SelectMany(e => e.Attempts).Where(a => a.State == AttemptState.Running).Select(a => a.StartedAt);

    private int Running => Starts.Count();

    private DateTimeOffset? RunningSince => Job.Runs ? Starts.Min() ?? Now : null;

    private string WithoutNext => Job.Definition.Schedule switch
    {
        AfterSchedule => "after upstream jobs",
        ManualSchedule => "manual",
        ClusterStartSchedule => Job.Definition.IsLocal ? "at boot" : "at cluster start",
        _ => "no future runs",
    };

    // Many look at long lists: a row is drawn again only when it would say something else.
    protected override bool ShouldRender()
    {
        var wanted = (Job, Hindrance, Picked, IsMember,
            Told(RunningSince ?? (Job.Last is [var last, ..] ? (DateTimeOffset?)last.At : null)),
            Told(Job.Next is [var next, ..] ? (DateTimeOffset?)next : null));
        if (ReferenceEquals(Job, drawn.Job) && wanted == drawn) return false;
        drawn = wanted;
        return true;
    }

    private string? Told(DateTimeOffset? at) => at is { } instant ? Times.Away(instant, Now) : null;

    private static string LabelAddress(KeyValuePair<string, string> label) => JobsAddress.Of(JobQuery.All with { Label = new JobLabel(label.Key, label.Value) });
}
