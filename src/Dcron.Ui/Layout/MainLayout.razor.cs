using Dcron.Ui.Live;
using Dcron.Ui.Parts;
using Microsoft.AspNetCore.Components;
using Microsoft.AspNetCore.Components.Web;
using Microsoft.JSInterop;
using MudBlazor;

namespace Dcron.Ui.Layout;

/// <summary>The frame of every page: search, navigation, theme, time zone and keyboard shortcuts.</summary>
public sealed partial class MainLayout : IDisposable
{
    private static readonly (string Choice, string Words)[] Themes =
    [
        ("system", "System"),
        ("light", "Light"),
        ("dark", "Dark"),
    ];

    private DotNetObjectReference<MainLayout>? self;
    private ErrorBoundary? boundary;
    private string theme = "system";
    private bool dark;
    private bool isHelpOpen;

    [CascadingParameter]
    private Viewer Viewer { get; set; } = Viewer.Unknown;

    private string Path => Navigation.ToBaseRelativePath(Navigation.Uri).Split('?', '#')[0];

    private string ZoneLabel =>
        Viewer.Zone == "UTC" ? "UTC" : Viewer.Zone[(Viewer.Zone.LastIndexOf('/') + 1)..].Replace('_', ' ');

    private string OtherZone => Viewer.Zone == "UTC" ? "your browser's time zone" : "UTC";

    protected override void OnInitialized()
    {
        theme = Viewer.Theme;
        dark = Viewer.Dark;
    }

    // Reset the error boundary, so that a failed page does not block the next one.
    protected override void OnParametersSet() => boundary?.Recover();

    protected override async Task OnAfterRenderAsync(bool firstRender)
    {
        if (!firstRender)
            return;
        self = DotNetObjectReference.Create(this);
        await Script.InvokeVoidAsync("dcron.watch", self);
        await Script.InvokeVoidAsync("dcron.keys", self);
    }

    [JSInvokable]
    public Task SystemThemeChanged(bool isDark) => ApplyThemeAsync(isDark);

    [JSInvokable]
    public async Task KeyPressed(string chord)
    {
        if (chord == "?")
            await ShowHelpAsync();
        else if (SidebarSection.All.FirstOrDefault(p => chord[^1] == p.Key) is { } place)
            Navigation.NavigateInScope(place.Tabs[0].Address);
    }

    private async Task SelectThemeAsync(string choice)
    {
        theme = choice;
        await ApplyThemeAsync(await Script.InvokeAsync<bool>("dcron.theme", choice));
    }

    private async Task ApplyThemeAsync(bool isDark)
    {
        dark = isDark;
        await Script.InvokeVoidAsync("dcron.paint", isDark);
        StateHasChanged();
    }

    private async Task SwitchZone() => await Script.InvokeVoidAsync("dcron.zone", Viewer.Zone == "UTC" ? "" : "UTC");

    private async Task ShowHelpAsync()
    {
        if (isHelpOpen)
            return;
        isHelpOpen = true;
        await (await Dialogs.ShowAsync<KeysDialog>("Keyboard shortcuts")).Result;
        isHelpOpen = false;
    }

    private Task ShowNameDialogAsync() => Dialogs.ShowAsync<NameDialog>("Identify yourself");

    private void Recover() => boundary?.Recover();

    public void Dispose() => self?.Dispose();
}
