using System.Text.Json;
using Microsoft.Playwright;

namespace Dcron.SystemTests.Ui.Controls;

/// <summary>Clicks each link, tab, button, checkbox and menu item that it finds, except the
/// <see cref="ChangingControls"/>. It continues wherever a click leads, and returns later for the rest.</summary>
internal sealed class UiCrawler(UiPage page)
{
    private readonly HashSet<string> clicked = [];
    private readonly HashSet<string> addresses = [""];
    private readonly Dictionary<Control, Place> pending = [];
    private Screen screen = new("", false, "", null, null, []);

    /// <summary>The routes, tabs and dialog titles that appeared.</summary>
    public SortedSet<string> Reached { get; } = new(StringComparer.Ordinal);

    public List<string> Clicks { get; } = [];

    public static async Task<UiCrawler> AttachAsync(UiPage page)
    {
        await page.Page.AddInitScriptAsync(
            scriptPath: Repository.PathOf("tests/Dcron.System.Tests/Ui/Controls/crawl.js")
        );
        await page.LoadAsync("");
        return new UiCrawler(page);
    }

    /// <summary>A further call revisits the pages, for controls that have appeared since.</summary>
    public async Task CrawlAsync()
    {
        foreach (var address in addresses.ToList())
        {
            await GoToAsync(address);
            await ClickAllAsync();
        }
    }

    private bool IsNew(Control control) =>
        !(clicked.Contains(control.Key) && clicked.Contains(control.Target))
        && !(control.Kind == "button" && ChangingControls.Contains(control.Name, isInDialog: control.Key[0] != '/'));

    private async Task ClickAllAsync()
    {
        while (true)
        {
            if (screen.Controls.FirstOrDefault(IsNew) is { } next)
                await ClickAsync(next);
            else if (screen.Overlay is not null)
                await CloseOverlayAsync();
            else if (pending.Keys.Where(IsNew).MaxBy(one => pending[one].Address == screen.Address) is { } left)
                await ReturnToAsync(left);
            else
                return;
        }
    }

    private async Task ReturnToAsync(Control control)
    {
        var (address, openers) = pending[control];
        await GoToAsync(address);
        foreach (var opener in openers.TakeWhile(_ => !screen.Controls.Any(control.IsSameAs)))
            await ClickAsync(opener);
        await ClickAsync(control);
        pending.Remove(control);
        if (IsNew(control))
            Clicks.Add($"(gone: {control.Key} at {address})");
    }

    private async Task GoToAsync(string address)
    {
        await page.Page.EvaluateAsync("address => Blazor.navigateTo(address)", address);
        await ReadAsync([]);
    }

    private async Task CloseOverlayAsync()
    {
        if (screen.Controls.FirstOrDefault(control => control.Name == "Cancel") is { } cancel)
        {
            await ClickAsync(cancel);
            return;
        }

        await page.Page.Mouse.ClickAsync(2, 800);
        await ReadAsync([]);
    }

    private async Task ClickAsync(Control control)
    {
        if (!screen.Controls.Any(control.IsSameAs))
            return;
        Clicks.Add(control.Key);
        string[] id = [control.Key, control.Target];
        if (control.Kind is "button" or "link" ? await TryClickAsync(id) : await OpenDocumentAsync(id, control.Kind))
            clicked.UnionWith(id);
        await ReadAsync(
            control.Kind == "button" ? [.. pending.GetValueOrDefault(control)?.Openers ?? [], control] : []
        );
        // A label would stay selected, and hide the controls for the whole cluster.
        if (screen.HasLabel)
            await GoToAsync(screen.Address);
    }

    /// <returns>False if the control has disappeared.</returns>
    private async Task<bool> TryClickAsync(string[] id)
    {
        var wasHit = false;
        await TrueAsync($"the mouse reaches '{id[0]}' at {screen.Address}", async () =>
        {
            if (await page.Page.EvaluateAsync<float[]>("id => crawl.aim(id)", id) is not [var x, var y])
                return true;
            await page.Page.Mouse.ClickAsync(x, y);
            return wasHit = await page.Page.EvaluateAsync<bool>("crawl.wasHit()");
        });
        return wasHit;
    }

    private async Task<bool> OpenDocumentAsync(string[] id, string kind)
    {
        if ((await page.Page.EvaluateHandleAsync("id => crawl.find(id)", id)).AsElement() is not { } element)
            return false;
        if (kind == "download")
        {
            var download = await page.Page.RunAndWaitForDownloadAsync(() => element.ClickAsync());
            Assert.Null(await download.FailureAsync());
        }
        else if (kind == "popup")
        {
            var popup = await page.Page.RunAndWaitForPopupAsync(() => element.ClickAsync());
            Assert.True((await popup.ReloadAsync())!.Ok, popup.Url);
            await popup.CloseAsync();
        }
        else
        {
            await page.Page.EvaluateAsync("document.documentElement.dataset.left = ''");
            await element.ClickAsync();
            await page.Page.Locator("html:not([data-left]) h1").First.WaitForAsync();
            if (await page.Page.Locator(".rail").CountAsync() == 0)
                await page.LoadAsync(screen.Address);
            await page.WaitUntilInteractiveAsync();
        }

        return true;
    }

    private async Task ReadAsync(Control[] openers)
    {
        var before = screen.Address;
        var json = await page.Page.EvaluateAsync<string>("crawl.read()").WaitAsync(Patience, TimeProvider.System);
        screen = JsonSerializer.Deserialize<Screen>(json, JsonSerializerOptions.Web)!;
        Assert.True(screen.Error is null, $"After '{Clicks.LastOrDefault()}', at {screen.Address}: {screen.Error}");
        Reached.Add(screen.Overlay ?? screen.Route);
        if (screen.HasLabel)
            return;
        addresses.Add(screen.Address);
        foreach (var control in screen.Controls.Where(IsNew))
            pending.TryAdd(control, new Place(screen.Address, screen.Address == before ? openers : []));
    }

    /// <param name="Key">The page or dialog, and the label or kind of destination. Only a page starts with '/'.</param>
    /// <param name="Target">The destination of a link.</param>
    private sealed record Control(string Name, string Key, string Target, string Kind)
    {
        public bool IsSameAs(Control other) => (Key, Target) == (other.Key, other.Target);
    }

    /// <param name="Openers">The clicks that reveal a control, such as on its menu.</param>
    private sealed record Place(string Address, Control[] Openers);

    /// <param name="Overlay">The open dialog or menu, which hides all other controls.</param>
    private sealed record Screen(
        string Address,
        bool HasLabel,
        string Route,
        string? Overlay,
        string? Error,
        Control[] Controls
    );
}
