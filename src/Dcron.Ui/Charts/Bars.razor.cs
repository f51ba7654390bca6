using System.Globalization;
using Dcron.Application.Access;
using Dcron.Ui.Live;
using Dcron.Ui.Parts;
using Microsoft.AspNetCore.Components;

namespace Dcron.Ui.Charts;

/// <summary>Drawn again only when there are other steps, however often the page around it is.</summary>
public sealed partial class Bars
{
    private (TimelineStep First, TimelineStep Last, int Count)? drawn;
    private int most;

    [CascadingParameter]
    private Viewer Viewer { get; set; } = Viewer.Unknown;

    [Inject]
    private TimeProvider Clock { get; set; } = null!;

    /// <summary>At least one.</summary>
    [Parameter, EditorRequired]
    public IReadOnlyList<TimelineStep> Steps { get; set; } = [];

    [Parameter, EditorRequired]
    public TimeSpan Width { get; set; }

    /// <summary>How far apart the labels of the axis are.</summary>
    [Parameter, EditorRequired]
    public TimeSpan Marks { get; set; }

    /// <summary>Where a bar leads; null: nowhere.</summary>
    [Parameter]
    public Func<TimelineStep, string>? Address { get; set; }

    private DateTimeOffset From => Steps[0].From;

    private TimeSpan Length => Width * Steps.Count;

    private string? NowAt => Clock.GetUtcNow() is var now && now > From && now < From + Length ? Percent(now) : null;

    private IEnumerable<(string Left, string Words)> Labels
    {
        get
        {
            // On round times of the viewer's clock.
            var past = TimeZoneInfo.ConvertTime(From, Viewer.TimeZone).TimeOfDay.Ticks % Marks.Ticks;
            var first = From.AddTicks(past == 0 ? 0 : Marks.Ticks - past);
            var seconds = Marks < TimeSpan.FromMinutes(1);
            for (var at = first; at < From + Length; at += Marks) yield return (Percent(at), Times.Clock(at, Viewer, seconds));
        }
    }

    protected override void OnParametersSet() => most = BarPaths.Max(Steps);

    protected override bool ShouldRender()
    {
        // A new reading has new steps, whatever list they come in.
        var now = (Steps[0], Steps[^1], Steps.Count);
        if (drawn is { } before && ReferenceEquals(before.First, now.Item1) && ReferenceEquals(before.Last, now.Item2) && before.Count == now.Count) return false;
        drawn = now;
        return true;
    }

    private string Percent(DateTimeOffset at) => (100 * ((at - From) / Length)).ToString("0.###", CultureInfo.InvariantCulture);
}
