using Dcron.Ui.Live;
using Dcron.Ui.Parts;
using Microsoft.AspNetCore.Components.Web;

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

    private DotNetObjectReference<MainLayout>? jsReference;
    private ErrorBoundary? errorBoundary;
    private string theme = "system";
    private bool isDarkMode;
    private bool isHelpOpen;

    [CascadingParameter]
    private Viewer Viewer { get; set; } = Viewer.Default;

    private string CurrentPath => Navigation.ToBaseRelativePath(Navigation.Uri).Split('?', '#')[0];

    private string ZoneLabel =>
        Viewer.TimeZoneId == "UTC"
            ? "UTC"
            : Viewer.TimeZoneId[(Viewer.TimeZoneId.LastIndexOf('/') + 1)..].Replace('_', ' ');

    private string AlternateZoneLabel => Viewer.TimeZoneId == "UTC" ? "your browser's time zone" : "UTC";

    protected override void OnInitialized()
    {
        theme = Viewer.Theme;
        isDarkMode = Viewer.IsDark;
    }

    // Reset the error boundary, so that a failed page does not block the next one.
    protected override void OnParametersSet() => errorBoundary?.Recover();

    protected override async Task OnAfterRenderAsync(bool firstRender)
    {
        if (!firstRender)
            return;
        jsReference = DotNetObjectReference.Create(this);
        // Both calls begin at once, because leaving the page disposes the reference.
        await Task.WhenAll(
            Script.InvokeVoidAsync("dcron.watchSystemTheme", jsReference).AsTask(),
            Script.InvokeVoidAsync("dcron.enableShortcuts", jsReference).AsTask()
        );
    }

    [JSInvokable]
    public Task SystemThemeChanged(bool isDark) => ApplyThemeAsync(isDark);

    [JSInvokable]
    public async Task KeyPressed(string chord)
    {
        if (chord == "?")
            await ShowHelpAsync();
        else if (SidebarSection.All.FirstOrDefault(p => chord[^1] == p.ShortcutKey) is { } place)
            Navigation.NavigateInScope(place.Tabs[0].Url);
    }

    private async Task SelectThemeAsync(string choice)
    {
        theme = choice;
        await ApplyThemeAsync(await Script.InvokeAsync<bool>("dcron.chooseTheme", choice));
    }

    private async Task ApplyThemeAsync(bool isDark)
    {
        isDarkMode = isDark;
        await Script.InvokeVoidAsync("dcron.applyTheme", isDark);
        StateHasChanged();
    }

    private async Task ToggleTimeZoneAsync() =>
        await Script.InvokeVoidAsync("dcron.chooseTimeZone", Viewer.TimeZoneId == "UTC" ? "" : "UTC");

    private async Task ShowHelpAsync()
    {
        if (isHelpOpen)
            return;
        isHelpOpen = true;
        await (await Dialogs.ShowAsync<KeysDialog>("Keyboard shortcuts")).Result;
        isHelpOpen = false;
    }

    private Task ShowNameDialogAsync() => Dialogs.ShowAsync<NameDialog>("Identify yourself");

    private void ResetErrorBoundary() => errorBoundary?.Recover();

    public void Dispose() => jsReference?.Dispose();
}
