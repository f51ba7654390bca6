using Dcron.SystemTests.SignIn;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Dcron.SystemTests.Ui.Access;

[Collection(ClosedCluster.Name)]
public sealed class SignedInPagesSpec(ClosedCluster cluster)
{
    [Fact]
    public async Task An_administrator_uses_SSO_manages_tokens_and_nodes_audits_and_signs_out()
    {
        await using var page = await cluster.OpenAsync();
        await page.Page.GotoAsync(page.UrlOf("tokens"));
        // The first visit reloads once to apply the browser's time zone.
        await Expect(page.Page.Locator("html")).ToHaveAttributeAsync("data-zone", "Europe/Berlin");
        await AssertLayoutAndAccessibilityAsync(page, "sign-in");
        await page.FindByRole(AriaRole.Link, "Sign in with Example SSO").ClickAsync();
        await page.FindByRole(AriaRole.Link, "ada").ClickAsync();
        await page.WaitUntilInteractiveAsync();

        await CreateAndRevokeTokenAsync(page);
        await InviteAndRevokeANodeAsync(page);
        await ReadTheAuditAsync(page);

        await page.FindByRole(AriaRole.Link, "Signed in as ada").ClickAsync();
        await ClickAsync(page, "Show a login token");
        await LogInAndOutAsync(await page.Page.Locator("code:has-text('dcron_cli_')").InnerTextAsync());
        await AssertLayoutAndAccessibilityAsync(page, "me");
        await ClickAsync(page, "Sign out");
        await page.WaitForTextAsync("You have signed out.");
    }

    [Fact]
    public async Task An_editor_is_limited_to_their_labels_and_keeps_a_draft_after_revocation()
    {
        await using var page = await cluster.OpenAsync(
            "new",
            await cluster.CreateTokenAsync("drafter", "editor", "web")
        );
        var yaml = page.Page.Locator(".yaml textarea");
        Assert.Contains("labels:\n  team: web", await yaml.InputValueAsync(), StringComparison.Ordinal);
        const string Draft =
            "name: drafted\nlabels: {team: db}\nschedule: '@yearly'\nwork: {kind: shell, command: 'true'}\n";
        await yaml.FillAsync(Draft);
        await Expect(page.Page.GetByLabel("Name").First).ToHaveValueAsync("drafted");
        await ClickAsync(page, "Create job");
        await page.WaitForTextAsync("'drafter' has the role editor of jobs with team=web");

        (await cluster.Admin.SendAsync(HttpMethod.Delete, cluster.SecondUrl + "/api/tokens/drafter")).AssertStatus(200);
        await page.WaitForAddressAsync("sign-in?to=%2Fnew&session=ended");
        await page.Page.GetByLabel("API token").FillAsync(await cluster.CreateTokenAsync("db-drafter", "editor", "db"));
        await ClickAsync(page, "Sign in with token");
        await Expect(yaml).ToHaveValueAsync(Draft);
        await ClickAsync(page, "Create job");
        await page.WaitForAddressAsync("jobs/drafted");

        await page.NavigateInAppAsync("jobs/drafted?tab=definition", "revision 1");
        await Expect(page.Page.Locator(".audit li")).ToContainTextAsync("db-drafter");
        await ClickAsync(page, "What changed");
        await page.WaitForTextAsync("+ name: drafted");
        await AssertLayoutAndAccessibilityAsync(page, "job-audit");
    }

    [Fact]
    public async Task An_expired_session_clears_the_page_even_without_a_redirect()
    {
        await using var page = await cluster.OpenAsync("jobs", await cluster.CreateTokenAsync("brief", "viewer"));
        // Strict mode and the seal make this fail if the function is renamed. The test would otherwise race the redirect.
        await page.Page.EvaluateAsync("() => { 'use strict'; Object.seal(dcron).onSessionEnded = () => {}; }");
        await page.WaitForTextAsync("web-shop");

        cluster.ExpireSessions("brief");

        await page.WaitForTextAsync("Your session has ended.");
        await Expect(page.Page.Locator("main")).ToHaveCountAsync(0);
    }

    [Fact]
    public async Task A_disconnected_page_reconnects_as_the_currently_signed_in_user()
    {
        await using var page = await cluster.OpenAsync("me", cluster.AdminToken);
        page.AllowsConsoleErrors = true;

        await cluster.SignInAsync(page, await cluster.CreateTokenAsync("next-one", "viewer"));
        await page.Page.EvaluateAsync("() => { Blazor._internal.forceCloseConnection(); }");
        await page.WaitForTextAsync("next-one");
        await page.WaitUntilInteractiveAsync();

        await page.Page.Context.ClearCookiesAsync();
        await page.Page.EvaluateAsync("() => { Blazor._internal.forceCloseConnection(); }");
        await page.WaitForAddressAsync("sign-in?to=%2Fme");
    }

    private async Task CreateAndRevokeTokenAsync(UiPage page)
    {
        await ClickAsync(page, "New token");
        await ClickAsync(page, "Create token");
        await page.WaitForTextAsync("The name must be");
        await page.FindByRole(AriaRole.Textbox, "Name").FillAsync("deploy");
        await page.FindByRole(AriaRole.Textbox, "Restrict to jobs").FillAsync("team=web");
        await page.FindByRole(AriaRole.Combobox, "Role").SelectOptionAsync("Editor");
        await AssertLayoutAndAccessibilityAsync(page, "new-token");
        await ClickAsync(page, "Create token");
        using var program = cluster.CreateVisitor(bearer: await page.Page.Locator(".once code").InnerTextAsync());
        Assert.Equal("token deploy editor team=web", await program.WhoAmIAsync());
        await ClickAsync(page, "Done");

        await ClickAsync(page, "Revoke deploy");
        await ClickAsync(page, "Yes, revoke");
        await Expect(page.Page.Locator("tr:has-text('deploy')")).ToContainTextAsync("Revoked");
        (await program.GetAsync("/api/whoami")).AssertStatus(401, "was revoked");
        await AssertLayoutAndAccessibilityAsync(page, "tokens");
    }

    private async Task InviteAndRevokeANodeAsync(UiPage page)
    {
        await page.ChooseLabelAsync("team=web");
        await page.FindByRole(AriaRole.Link, "Nodes").ClickAsync();
        await ClickAsync(page, "Invite a node");
        await page.FindByRole(AriaRole.Checkbox, "scheduler").CheckAsync();
        await ClickAsync(page, "Create invitation");
        await page.WaitForTextAsync("SQLite");
        await AssertLayoutAndAccessibilityAsync(page, "invite", dark: true);
        await page.FindByRole(AriaRole.Checkbox, "scheduler").UncheckAsync();
        await page.Page.GetByLabel("Number of nodes").FillAsync("3");
        await ClickAsync(page, "Create invitation");
        await page.WaitForTextAsync("3 nodes to join");
        await cluster.JoinAsync("third", await page.Page.Locator(".once code").InnerTextAsync());
        await ClickAsync(page, "Done");

        await ClickAsync(page, "Revoke third");
        await ClickAsync(page, "Yes, revoke");
        await Expect(page.Page.Locator("tr:has-text('third')")).ToContainTextAsync("Revoked");
        await AssertLayoutAndAccessibilityAsync(page, "certificates", dark: true);
    }

    private static async Task ReadTheAuditAsync(UiPage page)
    {
        await page.NavigateInAppAsync("audit", "node.revoke");
        await AssertLayoutAndAccessibilityAsync(page, "audit", dark: true);
        await page.FindByRole(AriaRole.Textbox, "User").FillAsync("ada");
        await page.FindByRole(AriaRole.Textbox, "Action").FillAsync("token.create");
        await page.Page.GetByLabel("From").FillAsync("2020-01-01");
        await ClickAsync(page, "Show");
        await page.WaitForAddressAsync("audit?who=ada&action=token.create&from=2020-01-01");
        await Expect(page.Page.Locator(".audit .what a")).ToHaveTextAsync(["token/deploy"]);

        var export = await page.Page.RunAndWaitForDownloadAsync(() =>
            page.FindByRole(AriaRole.Link, "Export CSV").ClickAsync()
        );
        Assert.Contains(
            "token/deploy",
            Assert.Single((await File.ReadAllLinesAsync(await export.PathAsync()))[1..]),
            StringComparison.Ordinal
        );
    }

    private async Task LogInAndOutAsync(string token)
    {
        await RunAsync($"context add first {cluster.FirstUrl} --token-file -", cluster.AdminToken, 0, "added first");
        await RunAsync("logout", "", 2, "Not signed in with this context");
        await RunAsync("login --context first", token, 2, "Signing in would replace");
        await RunAsync("login", token[..^1], 2, "The token is truncated");
        await RunAsync("login", cluster.AdminToken, 2, "Not a login token");
        await RunAsync($"login {cluster.FirstUrl}", token + "\n", 0, "signed in as ada, administrator, until");
        await RunAsync("whoami", "", 0, "ada");
        await RunAsync("logout", "", 0, "signed out of 127.0.0.1");
        await RunAsync("whoami", "", 1, "was revoked");
        await RunAsync("logout", "", 0, "signed out");
        await RunAsync("whoami --context first", "", 0, "admin");

        async Task RunAsync(string line, string input, int exitCode, string says)
        {
            var home = CliRun.WithVariables(("XDG_CONFIG_HOME", Path.Combine(cluster.Folder, "ada")));
            var run = await CliRun.RunAsync(line.Split(' '), input, change: terminal =>
                home(terminal) with
                {
                    Clock = TimeProvider.System,
                }
            );
            Assert.True(
                run.ExitCode == exitCode && (run.Out + run.Error).Contains(says, StringComparison.Ordinal),
                $"dcron {line}: {run}"
            );
        }
    }

    private static Task ClickAsync(UiPage page, string button) => page.FindByRole(AriaRole.Button, button).ClickAsync();

    // An axe scan is slow and these pages share their components, so each page is checked in only one theme.
    private static async Task AssertLayoutAndAccessibilityAsync(UiPage page, string name, bool dark = false)
    {
        var colours = dark ? "dark" : "light";
        await page.Page.EmulateMediaAsync(
            new() { ColorScheme = dark ? ColorScheme.Dark : ColorScheme.Light, ReducedMotion = ReducedMotion.Reduce }
        );
        await Expect(page.Page.Locator("html")).ToHaveCSSAsync("--mud-native-html-color-scheme", colours);
        await page.Page.SetViewportSizeAsync(390, 900);
        Assert.InRange(await page.Page.EvaluateAsync<int>("document.documentElement.scrollWidth"), 0, 390);
        await page.Page.SetViewportSizeAsync(1440, 900);
        await page.TakeScreenshotAsync($"{name}-1440-{colours}");
        await page.AssertAccessibleAsync();
        await page.Page.EvaluateAsync(
            "() => { for (const note of document.querySelectorAll('#away, #blazor-error-ui')) note.style.display = ''; }"
        );
    }
}
