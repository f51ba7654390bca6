using System.Globalization;
using Dcron.Ui.Live;
using Dcron.Ui.Parts;
using Microsoft.AspNetCore.Components;

namespace Dcron.Ui.Charts;

/// <summary>Renders again only when the steps change, not whenever the parent does.</summary>
public sealed partial class Bars
{
    private (TimelineStep First, TimelineStep Last, int Count)? lastRendered;
    private int maxCount;

    [CascadingParameter]
    private Viewer Viewer { get; set; } = Viewer.Unknown;

    /// <summary>Must not be empty.</summary>
    [Parameter, EditorRequired]
    public IReadOnlyList<TimelineStep> Steps { get; set; } = [];

    [Parameter, EditorRequired]
    public TimeSpan Width { get; set; }

    [Parameter, EditorRequired]
    public TimeSpan Marks { get; set; }

    /// <summary>Returns a bar's link target. Null disables the links.</summary>
    [Parameter]
    public Func<TimelineStep, string>? Address { get; set; }

    private DateTimeOffset From => Steps[0].From;

    private TimeSpan Length => Width * Steps.Count;

    private string? NowPosition =>
        Clock.GetUtcNow() is var now && now > From && now < From + Length ? Percent(now) : null;

    private IEnumerable<(string Left, string Words)> Labels
    {
        get
        {
            // Align labels to round times in the viewer's time zone.
            var past = TimeZoneInfo.ConvertTime(From, Viewer.TimeZone).TimeOfDay.Ticks % Marks.Ticks;
            var first = From.AddTicks(past == 0 ? 0 : Marks.Ticks - past);
            var seconds = Marks < TimeSpan.FromMinutes(1);
            for (var at = first; at < From + Length; at += Marks)
                yield return (Percent(at), Times.Clock(at, Viewer, seconds));
        }
    }

    protected override void OnParametersSet() => maxCount = BarPaths.Max(Steps);

    protected override bool ShouldRender()
    {
        // A reload creates new step objects, so compare those instead of the list.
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

    private string Percent(DateTimeOffset at) =>
        (100 * ((at - From) / Length)).ToString("0.###", CultureInfo.InvariantCulture);
}
