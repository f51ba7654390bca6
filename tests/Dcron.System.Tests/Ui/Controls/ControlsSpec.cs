using System.Text.Json;
using Microsoft.Playwright;

namespace Dcron.SystemTests.Ui.Controls;

[CollectionDefinition(nameof(ControlsCollection))]
public sealed class ControlsCollection : ICollectionFixture<ProxiedNode>;

/// <summary>Base of the specs that click a control and check its effect through the API, mostly with a selected
/// label. Each test has two jobs of its own team, and a similarly named job of another team.</summary>
public abstract class ControlsSpec(ProxiedNode node) : IAsyncDisposable
{
    protected const string Schedule = "0 3 29 2 *";

    private static int teamCount;

    private bool isLabelSelected;

    public static TheoryData<bool> WithAndWithoutLabel => [true, false];

    protected ProxiedNode Node => node;

    protected UiPage Ui { get; private set; } = null!;

    protected string Team { get; } = $"t{Interlocked.Increment(ref teamCount):000}";

    protected string First => $"{Team}-first";

    protected string Second => $"{Team}-second";

    protected string Foreign => $"{Team}-foreign";

    /// <summary>The jobs that the UI lists.</summary>
    protected string[] Listed => isLabelSelected ? [First, Second] : [First, Second, Foreign];

    public async ValueTask DisposeAsync()
    {
        GC.SuppressFinalize(this);
        if (Ui is not null)
            await Ui.DisposeAsync();
    }

    protected async Task StartAsync(bool withLabel, string address, string command = "true")
    {
        isLabelSelected = withLabel;
        foreach (var job in new[] { First, Second, Foreign })
            await PutJobAsync(job, command);
        Ui = await node.OpenAsync(AddLabel(address));
    }

    protected Task PutJobAsync(string name, string command, string schedule = Schedule, string overlap = "allow")
    {
        var labels = new { team = name == Foreign ? "other" : Team };
        return node.PutAsync(
            $"jobs/{name}",
            new
            {
                schedule,
                overlap,
                labels,
                work = new { kind = "shell", command },
            }
        );
    }

    protected async Task GoToAsync(string address, string text)
    {
        // No control may have dropped the selection.
        Assert.Equal(isLabelSelected, Ui.Page.Url.Contains("label=", StringComparison.Ordinal));
        await Ui.NavigateInAppAsync(AddLabel(address), text);
    }

    protected Task ClickAsync(string button) => FindButton("main", button).ClickAsync();

    /// <summary>Clicks buttons of the open dialog, the last of which closes it.</summary>
    protected async Task ConfirmAsync(params string[] buttons)
    {
        foreach (var button in buttons)
            await FindButton(".mud-dialog", button).ClickAsync();
        await Ui.WaitForDialogToCloseAsync();
    }

    protected ILocator FindButton(string within, string name) =>
        Ui.Page.Locator(within).GetByRole(AriaRole.Button, new() { Name = name, Exact = true }).First;

    protected ILocator Field(string label) => Ui.FindByRole(AriaRole.Textbox, label);

    protected Task<JsonElement> GetJobAsync(string name) => node.GetAsync($"jobs/{name}");

    /// <summary>Asserts that the text is in the listed jobs, and not in a job that the label hides.</summary>
    protected async Task AssertOnlyListedAsync(string text)
    {
        foreach (var job in new[] { First, Second, Foreign })
            await node.UntilAsync($"jobs/{job}", text, Listed.Contains(job));
    }

    protected async Task AssertNoJobAsync(string text)
    {
        foreach (var job in Listed)
            await node.UntilAsync($"jobs/{job}", text, contains: false);
    }

    private string AddLabel(string address) =>
        isLabelSelected ? $"{address}{(address.Contains('?') ? '&' : '?')}label=team%3D{Team}" : address;
}
