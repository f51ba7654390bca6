using System.Collections.Concurrent;
using Microsoft.Playwright;

namespace Dcron.SystemTests.Ui;

/// <summary>Runs Debian's Chromium through Playwright.</summary>
public sealed class UiBrowser(IPlaywright playwright, IBrowser browser) : IAsyncDisposable
{
    private static readonly string[] Arguments =
    [
        "--disable-gpu",
        "--disable-quic",
        "--disable-background-networking",
        "--disable-component-update",
        "--disable-sync",
        "--no-first-run",
        "--process-per-site",
        // A page lives for seconds, so optimizing its scripts costs more than it saves.
        "--js-flags=--max-lazy --no-opt --no-maglev",
    ];

    // Prefer the headless shell, which renders the same pages without the cost of a window.
    private static readonly string[] ExecutableNames = ["chromium-headless-shell", "chromium"];

    // Contexts are reused because they have cached the UI's files and compiled its scripts.
    private readonly ConcurrentStack<IBrowserContext> idleContexts = new();

    public static async Task<UiBrowser> StartAsync(params IEnumerable<string> arguments)
    {
        Assertions.SetDefaultExpectTimeout((float)Patience.TotalMilliseconds);
        var playwright = await Playwright.CreateAsync();
        var how = new BrowserTypeLaunchOptions { ExecutablePath = FindChromium(), Args = [.. Arguments, .. arguments] };
        return new UiBrowser(playwright, await playwright.Chromium.LaunchAsync(how));
    }

    /// <summary>Opens a blank page with its own cookies.</summary>
    /// <param name="log">Returns the node's log, which is shown if the page reports an error.</param>
    public async Task<UiPage> OpenAsync(string node, Func<string> log, int width = 1440, bool dark = false)
    {
        var context = idleContexts.TryPop(out var used) ? used : await NewContextAsync(node);
        var page = await context.NewPageAsync();
        await page.SetViewportSizeAsync(width, width < 600 ? 844 : 900);
        await page.EmulateMediaAsync(
            new PageEmulateMediaOptions { ColorScheme = dark ? ColorScheme.Dark : ColorScheme.Light }
        );
        return new UiPage(page, new Uri(node), log, () => ReleaseAsync(context));
    }

    public async ValueTask DisposeAsync()
    {
        await browser.DisposeAsync();
        playwright.Dispose();
    }

    private async Task<IBrowserContext> NewContextAsync(string node)
    {
        var context = await browser.NewContextAsync(new BrowserNewContextOptions { TimezoneId = "Europe/Berlin" });
        context.SetDefaultTimeout((float)Patience.TotalMilliseconds);
        await context.AddInitScriptAsync(UiPage.RecordMouseEvents);
        await context.AddInitScriptAsync(UiPage.DisableTransitions);
        // This first page stays open, to keep the context's browser process alive between tests.
        await (await context.NewPageAsync()).GotoAsync(new Uri(new Uri(node), "health/live").ToString());
        return context;
    }

    private async Task ReleaseAsync(IBrowserContext context)
    {
        foreach (var page in context.Pages.Skip(1).ToList())
            await page.CloseAsync();
        await context.ClearCookiesAsync();
        idleContexts.Push(context);
    }

    private static string FindChromium() =>
        ExecutableNames
            .SelectMany(name =>
                (Environment.GetEnvironmentVariable("PATH") ?? "")
                    .Split(Path.PathSeparator)
                    .Select(each => Path.Combine(each, name))
            )
            .FirstOrDefault(File.Exists)
        ?? throw new InvalidOperationException("There is no chromium on the PATH; ./build.sh deps installs it.");
}
