using Microsoft.Playwright;

namespace Dcron.SystemTests.Ui;

/// <summary>Debian's Chromium.</summary>
public sealed class UiBrowser(IPlaywright playwright, IBrowser browser) : IAsyncDisposable
{
    private static readonly string[] Arguments =
        ["--disable-gpu", "--disable-quic", "--disable-background-networking", "--disable-component-update", "--disable-sync", "--no-first-run"];

    // The first draws the same pages without a window around each.
    private static readonly string[] Programs = ["chromium-headless-shell", "chromium"];

    public static async Task<UiBrowser> StartAsync(params IEnumerable<string> arguments)
    {
        Assertions.SetDefaultExpectTimeout((float)Patience.TotalMilliseconds);
        var playwright = await Playwright.CreateAsync();
        var how = new BrowserTypeLaunchOptions { ExecutablePath = Chromium(), Args = [.. Arguments, .. arguments] };
        return new UiBrowser(playwright, await playwright.Chromium.LaunchAsync(how));
    }

    /// <summary>An empty page, with cookies of its own.</summary>
    /// <param name="log">The node's, for when the page complains.</param>
    public async Task<UiPage> OpenAsync(string node, Func<string> log, int width = 1440, bool dark = false)
    {
        var context = await browser.NewContextAsync(new BrowserNewContextOptions
        {
            BaseURL = node,
            ColorScheme = dark ? ColorScheme.Dark : ColorScheme.Light,
            TimezoneId = "Europe/Berlin",
            ViewportSize = new ViewportSize { Width = width, Height = width < 600 ? 844 : 900 },
        });
        context.SetDefaultTimeout((float)Patience.TotalMilliseconds);
        await context.AddInitScriptAsync(UiPage.RecordMouseEvents);
        await context.AddInitScriptAsync(UiPage.DisableTransitions);
        return new UiPage(context, await context.NewPageAsync(), log);
    }

    public async ValueTask DisposeAsync()
    {
        await browser.DisposeAsync();
        playwright.Dispose();
    }

    private static string Chromium() =>
        Programs.SelectMany(name => (Environment.GetEnvironmentVariable("PATH") ?? "").Split(Path.PathSeparator).Select(each => Path.Combine(each, name)))
            .FirstOrDefault(File.Exists)
        ?? throw new InvalidOperationException("There is no chromium on the PATH; ./build.sh deps installs it.");
}
