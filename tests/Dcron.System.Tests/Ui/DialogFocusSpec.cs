using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Dcron.SystemTests.Ui;

/// <summary>Simulates a slow connection: the browser's messages are held back from the moment a dialog appears until
/// the test has used it.</summary>
[Collection(UiCollection.Name)]
public sealed class DialogFocusSpec(UiCluster ui)
{
    private const string Dialog = ".mud-dialog";

    [Theory]
    [InlineData("Identify yourself")]
    [InlineData("Pause by label")]
    public async Task The_focus_stays_where_the_user_put_it_and_returns_when_the_dialog_closes(string opener)
    {
        await using var page = await ui.OpenAsync("pauses");
        await page.HoldMessagesAsync(whileShown: Dialog);
        await page.FindByRole(AriaRole.Button, opener).PressAsync("Enter");
        await page.FindByRole(AriaRole.Button, "Cancel").FocusAsync();

        await ReleaseHeldMessagesAsync(page);

        await Expect(page.FindByRole(AriaRole.Button, "Cancel")).ToBeFocusedAsync();
        await page.Page.Keyboard.PressAsync("Enter");
        await Expect(page.Page.GetByRole(AriaRole.Dialog)).ToBeHiddenAsync();
        await Expect(page.FindByRole(AriaRole.Button, opener)).ToBeFocusedAsync();
    }

    [Theory]
    [InlineData("Pause by label", "Label")]
    [InlineData("Pause all jobs", "Reason")]
    public async Task A_form_accepts_typing_as_soon_as_it_appears(string opener, string field)
    {
        await using var page = await ui.OpenAsync("pauses");
        await page.HoldMessagesAsync(whileShown: Dialog);
        await page.FindByRole(AriaRole.Button, opener).PressAsync("Enter");
        await page.Page.GetByRole(AriaRole.Dialog).WaitForAsync();

        await page.Page.Keyboard.TypeAsync("team=billing");

        Assert.Equal(
            "team=billing",
            await page.Page.GetByRole(AriaRole.Dialog).GetByLabel(field).First.InputValueAsync()
        );
    }

    [Fact]
    public async Task A_closing_menu_does_not_take_the_focus_from_its_dialog()
    {
        await using var page = await ui.OpenAsync("jobs/clean-up");
        await page.HoldMessagesAsync(whileShown: Dialog);
        await page.FindByRole(AriaRole.Button, "More").ClickAsync();
        await page.Page.GetByRole(AriaRole.Menuitem, new() { Name = "Delete", Exact = true }).ClickAsync();
        await page.FindByRole(AriaRole.Button, "Cancel").FocusAsync();

        await ReleaseHeldMessagesAsync(page);

        await Expect(page.FindByRole(AriaRole.Button, "Cancel")).ToBeFocusedAsync();
    }

    // Waits for the dialog's setup by changing the theme. Each change is a server round trip that does not move the
    // focus, and the setup takes fewer than six round trips.
    private static async Task ReleaseHeldMessagesAsync(UiPage page)
    {
        await page.ReleaseMessagesAsync();
        for (var trip = 0; trip < 6; trip++)
            await page.UseThemeAsync(dark: trip % 2 == 0);
    }
}
