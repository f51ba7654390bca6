using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Dcron.SystemTests.Ui.Controls;

[Collection(nameof(ControlsCollection))]
public sealed class ClusterControlsSpec(ProxiedNode node) : ControlsSpec(node)
{
    [Theory, MemberData(nameof(WithAndWithoutLabel))]
    public async Task Pauses_the_selected_label_or_else_the_whole_cluster(bool withLabel)
    {
        await StartAsync(withLabel, "jobs?state=paused");
        await Expect(FindButton("main", "Pause all jobs")).ToHaveCountAsync(withLabel ? 0 : 1);

        await ClickAsync(withLabel ? $"Pause team={Team}" : "Pause all jobs");
        await ConfirmAsync(withLabel ? "Pause jobs" : "Pause the whole cluster");
        await AssertOnlyListedAsync("\"state\":\"paused\"");

        await ClickAsync(withLabel ? $"Resume team={Team}" : "Resume the whole cluster");
        await AssertNoJobAsync("\"state\":\"paused\"");
    }

    [Fact]
    public async Task Saves_and_deletes_a_calendar_and_drains_a_node()
    {
        await StartAsync(withLabel: true, "calendars");
        await Ui.FillAndSubmitAsync("New calendar name", Team);
        await Ui.Page.GetByTitle("Every Sunday").ClickAsync();
        await Expect(Ui.Page.Locator(".year")).ToBeInViewportAsync(new() { Ratio = 0.9f });
        await ClickAsync("Save");
        await ConfirmAsync($"Save calendar {Team}");
        await Node.UntilAsync($"calendars/{Team}", "\"sun\"");
        await ClickAsync("Delete");
        await ConfirmAsync($"Delete calendar {Team}");
        await Node.UntilAsync("calendars", Team, contains: false);
        await Ui.WaitForTextAsync("Days and time windows");

        await GoToAsync("nodes", "Term history");
        await Ui.WaitForTextAsync("Would jobs survive another failure?");
        await ClickAsync("Drain");
        await Field("Reason").FillAsync("new disk");
        await ConfirmAsync("Drain node");
        await Node.UntilAsync("nodes/only", "new disk");
        await ClickAsync("Undrain");
        await ConfirmAsync("Undrain node");
        await Node.UntilAsync("nodes/only", "\"drained\":null");
    }

    [Fact]
    public async Task Saves_tests_and_deletes_a_channel()
    {
        using var hook = new WebhookReceiver();
        await StartAsync(withLabel: true, "alerts/channels");
        await Field("URL").FillAsync(hook.Address);
        await ClickAsync("Save");
        await FindButton("main", "Test slack").WaitForAsync();
        await Node.UntilAsync("channels", "slack");
        Assert.Equal(0, CountTests());

        await ClickAsync("Save and test");
        await TrueAsync("the form has sent a test", () => CountTests() == 1);
        await ClickAsync("Test slack");
        await TrueAsync("the list has sent a test", () => CountTests() == 2);
        await GoToAsync("alerts", "Alert history");
        await ClickAsync("Send test: slack");
        await TrueAsync("the alerts page has sent a test", () => CountTests() == 3);

        await GoToAsync("alerts/channels", "Where alerts are sent");
        await ClickAsync("Delete slack");
        await ConfirmAsync("Yes, delete");
        await Node.UntilAsync("channels", "slack", contains: false);

        int CountTests() => hook.Received.Count(body => body.Contains("Test alert"));
    }

    [Fact]
    public async Task Creates_and_revokes_tokens_and_signs_out()
    {
        await StartAsync(withLabel: true, "tokens");
        await ClickAsync("New token");
        await Field("Name").FillAsync(Team);
        await FindButton(".mud-dialog", "Create token").ClickAsync();
        var token = await Ui.Page.Locator(".once code").InnerTextAsync();
        await ConfirmAsync("Done");
        Assert.True(await IsAcceptedAsync(token));
        await ClickAsync($"Revoke {Team}");
        await ConfirmAsync("Yes, revoke");
        await TrueAsync("the token is refused", async () => !await IsAcceptedAsync(token));

        await GoToAsync("me", "Command-line login");
        await ClickAsync("Show a login token");
        Assert.True(await IsAcceptedAsync(await Ui.Page.Locator("code:has-text('dcron_cli_')").InnerTextAsync()));
        await ClickAsync("Sign out");
        await Ui.WaitForTextAsync("You have signed out.");
        await Ui.Page.GotoAsync(Ui.UrlOf("jobs"));
        await Ui.WaitForAddressAsync("cron/sign-in*");
    }

    private async Task<bool> IsAcceptedAsync(string token)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, "api/whoami");
        request.Headers.Authorization = new("Bearer", token);
        using var answer = await Node.Http.SendAsync(request);
        return answer.IsSuccessStatusCode;
    }
}
