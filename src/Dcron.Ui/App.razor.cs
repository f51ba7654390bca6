using Dcron.Ui.Live;

namespace Dcron.Ui;

/// <summary>The root HTML document of the web UI.</summary>
public sealed partial class App
{
    private Viewer viewer = Viewer.Default;

    [CascadingParameter]
    private HttpContext? Http { get; set; }

    protected override void OnInitialized() => viewer = Viewer.FromCookies(Http);
}
