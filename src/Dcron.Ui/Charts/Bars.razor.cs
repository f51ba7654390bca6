using Dcron.Ui.Live;
using Dcron.Ui.Parts;

namespace Dcron.Ui.Charts;

/// <summary>Renders again only when the steps change, not whenever the parent does.</summary>
public sealed partial class Bars
{
    private (TimelineStep First, TimelineStep Last, int Count)? lastRendered;
    private int scaleMaximum;

    [CascadingParameter]
    private Viewer Viewer { get; set; } = Viewer.Default;

    /// <summary>The steps to draw, one per bar. The list must not be empty.</summary>
    [Parameter, EditorRequired]
    public IReadOnlyList<TimelineStep> Steps { get; set; } = [];

    [Parameter, EditorRequired]
    public TimeSpan StepDuration { get; set; }

    [Parameter, EditorRequired]
    public TimeSpan LabelInterval { get; set; }

    /// <summary>Returns a bar's link target. Null disables the links.</summary>
    [Parameter]
    public Func<TimelineStep, string>? GetBarUrl { get; set; }

    private DateTimeOffset StartTime => Steps[0].From;

    private TimeSpan TotalDuration => StepDuration * Steps.Count;

    private string? NowPositionPercent =>
        Clock.GetUtcNow() is var now && now > StartTime && now < StartTime + TotalDuration
            ? FormatPositionPercent(now)
            : null;

    private IEnumerable<(string Left, string Words)> AxisLabels
    {
        get
        {
            // Align labels to round times in the viewer's time zone.
            var past = Viewer.TimeZone.ToLocal(StartTime).TimeOfDay.Ticks % LabelInterval.Ticks;
            var first = StartTime.AddTicks(past == 0 ? 0 : LabelInterval.Ticks - past);
            var seconds = LabelInterval < TimeSpan.FromMinutes(1);
            for (var at = first; at < StartTime + TotalDuration; at += LabelInterval)
                yield return (FormatPositionPercent(at), TimeFormatter.FormatTimeOfDay(at, Viewer, seconds));
        }
    }

    protected override void OnParametersSet() => scaleMaximum = BarPaths.GetScaleMaximum(Steps);

    protected override bool ShouldRender()
    {
        // Reloading the data creates new step objects, so detect a change by the identity of the first and last steps
        // rather than of the list.
        var current = (First: Steps[0], Last: Steps[^1], Steps.Count);
        var isUnchanged =
            lastRendered is { } before
            && ReferenceEquals(before.First, current.First)
            && ReferenceEquals(before.Last, current.Last)
            && before.Count == current.Count;
        if (isUnchanged)
            return false;
        lastRendered = current;
        return true;
    }

    private string FormatPositionPercent(DateTimeOffset at) =>
        (100 * ((at - StartTime) / TotalDuration)).ToString("0.###", CultureInfo.InvariantCulture);
}
