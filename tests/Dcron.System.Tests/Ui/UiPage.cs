using System.Collections.Concurrent;
using System.Text;
using System.Text.RegularExpressions;
using Deque.AxeCore.Commons;
using Microsoft.Playwright;

namespace Dcron.SystemTests.Ui;

/// <summary>An open browser page. Disposing it fails the test if the browser console logged errors.</summary>
public sealed class UiPage : IAsyncDisposable
{
    // Blazor logs this harmless error when an event such as blur arrives after a click has removed its element. It
    // happens occasionally on a busy machine.
    private const string StaleEventError = "There is no event handler associated with this event";

    /// <summary>Records mouse events, to diagnose a click that was lost because the page changed between press and
    /// release.</summary>
    internal const string RecordMouseEvents = """
        window.mouseEvents = [];
        for (const type of ['mousedown', 'mouseup', 'click'])
          addEventListener(type, e => mouseEvents.push(`${type} on ${e.target.tagName} ${e.target.textContent.slice(0, 40)}`), true);
        """;

    /// <summary>Disables CSS transitions. Otherwise axe would measure contrast while colours are still changing, and
    /// each click would wait for an animation.</summary>
    internal const string DisableTransitions = """
        const still = new CSSStyleSheet();
        still.replaceSync('*, ::before, ::after { transition: none !important; animation-duration: 0s !important; animation-delay: 0s !important; }');
        document.adoptedStyleSheets.push(still);
        """;

    // CI skips screenshots, which are only for manual review.
    private static readonly bool TakesScreenshots = Environment.GetEnvironmentVariable("DCRON_PUBLISHED") is null;

    private readonly Uri node;
    private readonly Func<Task> close;
    private readonly Func<string> log;
    private readonly List<string> consoleErrors = [];

    internal UiPage(IPage page, Uri node, Func<string> log, Func<Task> close)
    {
        Page = page;
        this.node = node;
        this.log = log;
        this.close = close;
        page.Console += (_, message) =>
        {
            if (message.Type == "error")
                AddConsoleError(message.Text);
        };
        page.PageError += (_, error) => AddConsoleError(error);
    }

    public IPage Page { get; }

    /// <summary>Set by tests that disconnect the page from its node, which causes console errors.</summary>
    public bool AllowsConsoleErrors { get; set; }

    /// <summary>Records the frames that the node sends over circuits opened after this call.</summary>
    public ConcurrentQueue<string> RecordWebSocketFrames()
    {
        var sent = new ConcurrentQueue<string>();
        Page.WebSocket += (_, socket) =>
            socket.FrameReceived += (_, frame) => sent.Enqueue(frame.Text ?? Encoding.UTF8.GetString(frame.Binary!));
        return sent;
    }

    /// <summary>Navigates within the circuit, as a link does, and waits for text that the previous page did not
    /// contain.</summary>
    public async Task NavigateInAppAsync(string address, string text)
    {
        await Page.EvaluateAsync("address => Blazor.navigateTo(address)", address);
        await WaitForTextAsync(text);
    }

    public Task WaitForTextAsync(string text) => Assertions.Expect(Page.Locator("body")).ToContainTextAsync(text);

    public string UrlOf(string address) => new Uri(node, address).AbsoluteUri;

    /// <summary>Loads the page and waits until it is interactive.</summary>
    public async Task LoadAsync(string address)
    {
        await Page.GotoAsync(UrlOf(address));
        await WaitUntilInteractiveAsync();
    }

    public async Task WaitUntilInteractiveAsync()
    {
        try
        {
            await Page.Locator("html[data-live]")
                .WaitForAsync(new LocatorWaitForOptions { State = WaitForSelectorState.Attached });
        }
        catch (TimeoutException)
        {
            // If the page fails to open, the test never disposes it, so write the diagnostics here.
            await WriteDiagnosticsAsync();
            throw;
        }
    }

    /// <summary>
    /// Waits for the URL, and reports the page's text on failure. Playwright's WaitForURLAsync can miss a navigation
    /// that happens as the wait begins.
    /// </summary>
    /// <param name="address">Relative to the node's URL, without a leading slash. <c>*</c> matches any text.</param>
    public async Task WaitForAddressAsync(string address)
    {
        try
        {
            await Assertions
                .Expect(Page)
                .ToHaveURLAsync(
                    new Regex(
                        $"/{Regex.Escape(address).Replace("\\*", ".*", StringComparison.Ordinal)}$",
                        RegexOptions.None,
                        TimeSpan.FromSeconds(1)
                    )
                );
        }
        catch (PlaywrightException e)
        {
            throw new TimeoutException(
                $"The page is at {Page.Url} and not at {address}. It says:\n{await Page.InnerTextAsync("body")}",
                e
            );
        }
    }

    /// <summary>Reloads the page as its own script does after a node outage or a time zone change.</summary>
    public async Task ReloadAsync()
    {
        await Page.EvaluateAsync("() => { delete document.documentElement.dataset.live; setTimeout(dcron.reload); }");
        await WaitUntilInteractiveAsync();
    }

    /// <summary>The first element with this ARIA role and accessible name.</summary>
    public ILocator FindByRole(AriaRole role, string name) =>
        Page.GetByRole(role, new PageGetByRoleOptions { Name = name }).First;

    /// <summary>Selects the label filter in the header. An empty label selects all jobs.</summary>
    public async Task ChooseLabelAsync(string label)
    {
        await Page.Locator(".scope").BlurAsync();
        await Page.Locator(".scope").FocusAsync();
        await Page.Locator(".scope").SelectOptionAsync(label);
        await Assertions.Expect(Page.Locator(".scope.chosen")).ToHaveCountAsync(label.Length > 0 ? 1 : 0);
    }

    /// <summary>Opens every collapsed section of the job form.</summary>
    public async Task OpenSectionsAsync()
    {
        // The page is interactive before it has loaded the job and shows the form.
        await Page.Locator("details.section").First.WaitForAsync(new() { State = WaitForSelectorState.Attached });
        await Page.EvaluateAsync("document.querySelectorAll('details.section').forEach(one => one.open = true)");
    }

    /// <summary>Fills the last field with this label and presses Enter.</summary>
    public async Task FillAndSubmitAsync(string label, string text)
    {
        await Page.GetByLabel(label).Last.FillAsync(text);
        await Page.GetByLabel(label).Last.PressAsync("Enter");
    }

    /// <summary>Call this before pressing a key outside a dialog. A closing dialog moves the focus, so the key could
    /// reach the button that opened it.</summary>
    public Task WaitForDialogToCloseAsync() => Assertions.Expect(Page.GetByRole(AriaRole.Dialog)).ToHaveCountAsync(0);

    /// <summary>Asserts that Tab reaches every clickable element. Exempt are charts, whose data is also shown
    /// elsewhere, and the year view, which uses the arrow keys.</summary>
    public async Task AssertKeyboardReachableAsync() =>
        Assert.Empty(
            await Page.EvaluateAsync<string[]>(
                """
                () => {
                  const invites = e => e.matches('a[href], button, input, select, textarea') || getComputedStyle(e).cursor === 'pointer';
                  const stops = [...document.querySelectorAll('body *')].filter(e => e.tabIndex >= 0);
                  return [...document.querySelectorAll('body *')]
                    .filter(e => invites(e) && e.checkVisibility() && !invites(e.parentElement))
                    .filter(e => !e.closest('[aria-hidden=true], .year, .mud-overlay, [id^=popover-], :disabled'))
                    .filter(e => !stops.some(stop => (e.closest('.mud-input-control') ?? e).contains(stop)))
                    .map(e => e.outerHTML.slice(0, 200));
                }
                """
            )
        );

    /// <summary>Changes the system's color scheme, and waits until the node has redrawn the page in it.</summary>
    public async Task UseThemeAsync(bool dark)
    {
        await Page.EmulateMediaAsync(
            new PageEmulateMediaOptions { ColorScheme = dark ? ColorScheme.Dark : ColorScheme.Light }
        );
        await Page.WaitForFunctionAsync(
            "dark => (getComputedStyle(document.body).backgroundColor.match(/\\d+/)[0] < 128) === dark",
            dark
        );
    }

    public Task TakeScreenshotAsync(string name, bool fullPage = false) =>
        TakesScreenshots
            ? Page.ScreenshotAsync(
                new PageScreenshotOptions
                {
                    Path = Path.Combine(UiCluster.Screenshots, name + ".png"),
                    FullPage = fullPage,
                }
            )
            : Task.CompletedTask;

    /// <summary>
    /// Takes screenshots in both themes at desktop and phone sizes. Asserts that axe finds no violations, that focus is
    /// visible, and that the page does not scroll horizontally, even at 200 % zoom.
    /// </summary>
    /// <param name="isMainPage">If false, CI runs axe only in the light theme on a desktop, because each run takes a
    /// second.</param>
    public async Task AssertAllLayoutsAsync(string name, bool isMainPage = false)
    {
        var checksDark = isMainPage || TakesScreenshots;
        foreach (var (width, dark) in new[] { (390, false), (390, true), (720, true), (1440, true), (1440, false) })
        {
            // The theme does not change the layout, so the other two combinations are only for screenshots.
            if ((width, dark) is (390, false) or (1440, true) && !TakesScreenshots)
                continue;
            await Page.SetViewportSizeAsync(width, width == 720 ? 450 : 900);
            await UseThemeAsync(dark && checksDark);
            if (width != 720)
                await TakeScreenshotAsync($"{name}-{width}-{(dark ? "dark" : "light")}", fullPage: true);
            var overflow = await Page.EvaluateAsync<int>(
                "document.documentElement.scrollWidth - document.documentElement.clientWidth"
            );
            Assert.True(overflow <= 0, $"{Page.Url} is {overflow} px wider than a window of {width}.");
            if ((width, dark) is (1440, false) || ((width, dark) is (390, true) && checksDark))
                await AssertAccessibleAsync();
        }

        await AssertFocusIsVisibleAsync();
    }

    /// <summary>Asserts that axe finds nothing. It checks only visible elements, so the error banners are shown
    /// first.</summary>
    public async Task AssertAccessibleAsync()
    {
        // For speed, load axe once per document and request details only for violations.
        if (await Page.EvaluateAsync<bool>("!window.axe"))
            await Page.EvaluateAsync($"() => {{ {new BundledAxeScriptProvider().GetScript()}\n}}");
        var serious = await Page.EvaluateAsync<string[]>(
            """
            async () => {
              const notes = document.querySelectorAll('#away, #blazor-error-ui');
              for (const note of notes) note.style.display = 'block';
              const found = await axe.run({ resultTypes: ['violations'], selectors: false });
              for (const note of notes) note.style.display = '';
              return found.violations
                .map(v => [`${v.id} (${v.impact}): ${v.help}`, ...v.nodes.slice(0, 5).map(node => node.html)].join('\n  '));
            }
            """
        );
        Assert.True(serious.Length == 0, $"{Page.Url}\n{string.Join("\n", serious)}");
    }

    /// <summary>Asserts that keyboard focus is visible: an outline on each link and button, and a border on each
    /// field.</summary>
    public async Task AssertFocusIsVisibleAsync()
    {
        // Suppress the dialog's focus trap. The node would move the focus back later, possibly while the test types
        // into another field.
        await Page.EvaluateAsync(
            """
            () => addEventListener('focus', window.keepFocus = e => e.target.matches?.('.mud-dialog-container div') && e.stopPropagation(), true)
            """
        );
        await Page.Keyboard.PressAsync("Tab");
        var unseen = await Page.EvaluateAsync<string[]>(
            """
            () => {
              const line = element => { const s = getComputedStyle(element); return s.outlineStyle === 'none' ? '' : s.outlineWidth + s.outlineColor; };
              const frame = element => { const s = getComputedStyle(element); return line(element) + s.borderTopWidth + s.borderTopColor; };
              const around = field => [field.parentElement, field.parentElement.parentElement].flatMap(e => [e, ...e.children]).filter(e => e !== field).map(frame).join();
              // Elements that differ in no tag or class from the root down have the same style, so one of them stands for all.
              const kindOf = e => e ? `${kindOf(e.parentElement)}>${e.tagName}.${e.getAttribute('class')}.${e.getAttribute('type')}` : '';
              const focusable = [...document.querySelectorAll('a[href], button, input, select, textarea, [tabindex]')]
                .filter(e => e.tabIndex >= 0 && !e.disabled && e.checkVisibility());
              return [...new Map(focusable.map(e => [kindOf(e), e])).values()]
                .filter(e => {
                  document.activeElement.blur();
                  const before = around(e);
                  e.focus({ preventScroll: true });
                  return document.activeElement === e && (getComputedStyle(e).opacity === '0' || !line(e)) && (e.matches('a, button') || around(e) === before);
                })
                .map(e => e.outerHTML.slice(0, 200));
            }
            """
        );
        await Page.EvaluateAsync("() => removeEventListener('focus', window.keepFocus, true)");
        Assert.True(unseen.Length == 0, $"{Page.Url}\n{string.Join("\n", unseen)}");
    }

    public async ValueTask DisposeAsync()
    {
        await WriteDiagnosticsAsync();
        await close();
        string[] said;
        lock (consoleErrors)
            said =
            [
                .. consoleErrors.Where(complaint => !complaint.Contains(StaleEventError, StringComparison.Ordinal)),
            ];
        Assert.True(
            AllowsConsoleErrors || said.Length == 0,
            $"The browser's console: {string.Join("\n", said)}\n{log()}"
        );
    }

    // Writes the console errors and the page's state to the test output, which the runner shows on failure.
    // Playwright's own error says only what it waited for.
    private async Task WriteDiagnosticsAsync()
    {
        if (TestContext.Current.TestOutputHelper is not { } output)
            return;
        lock (consoleErrors)
            output.WriteLine($"Console: {string.Join("\n", consoleErrors)}");
        try
        {
            output.WriteLine(
                await Page.EvaluateAsync<string>(
                    "`${location.href}\\n${mouseEvents.join('\\n')}\\n${document.body.innerText.slice(0, 2000)}`"
                )
            );
        }
        catch (PlaywrightException e)
        {
            output.WriteLine($"The page cannot be read: {e.Message}");
        }
    }

    private void AddConsoleError(string error)
    {
        lock (consoleErrors)
            consoleErrors.Add(error);
    }
}
