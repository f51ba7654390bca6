using Dcron.Ui.Access;
using Dcron.Ui.Parts;

namespace Dcron.Ui.Editor;

/// <summary>The job editor's form, shown next to the YAML.</summary>
public sealed partial class DraftForm
{
    private static readonly (string Kind, string Words)[] JobTypeChoices =
    [
        ("shell", "Command"),
        ("http", "HTTP request"),
        ("noop", "No-op"),
    ];

    private static readonly (string Text, string Words)[] SuggestedSchedules =
    [
        ("*/5 * * * *", "every 5 minutes"),
        ("0 * * * *", "every hour"),
        ("0 3 * * *", "daily at 03:00"),
        ("0 9 * * 1-5", "weekdays at 09:00"),
        ("0 6 1 * *", "monthly on the 1st at 06:00"),
        ("H H * * *", "daily at a hashed time"),
        ("@every 90s", "every 90 seconds"),
        ("@manually", "manual runs only"),
    ];

    private static readonly string[] ScheduleFields = ["schedule", "timezone"];

    // Values of the deselected job types and triggers, restored when the user switches back.
    private readonly Dictionary<string, JsonNode> savedWorkByKind = [];
    private readonly Dictionary<string, JsonNode?> savedTriggerFields = [];

    private string[] suggestedLabels = [];
    private string[] suggestedCalendars = [];

    [Parameter, EditorRequired]
    public JobDraft Draft { get; set; } = null!;

    [Parameter]
    public bool IsNew { get; set; }

    [Parameter]
    public EventCallback Changed { get; set; }

    private IEnumerable<string> SuggestedNodeTags =>
        (Cluster.Current?.Members ?? [])
            .SelectMany(node => node.Tags)
            .Select(tag => $"{tag.Key}={tag.Value}")
            .Distinct();

    private IEnumerable<string> OtherJobNames =>
        Jobs.Current.Jobs.Select(job => job.Definition.Name.Value).Except([Draft.GetText("name")]);

    private string? MissingUpstreamWarning =>
        Jobs.Current is { IsFullyLoaded: true } readModel
        && Draft.FindMissingUpstreamJobs(job => readModel.Find(job) is not null) is { Count: > 0 } missing
            ? $"Upstream job not found: {string.Join(", ", missing)}. This job is not triggered until it exists"
            : null;

    private string SelectedWorkKind => Draft.GetText("work.kind");

    private string TimeZoneId => Draft.GetText("timezone") is { Length: > 0 } zone ? zone : "UTC";

    private bool IsDependentJob => Draft.HasField("after");

    private bool HasYamlError => Draft.YamlError is not null;

    // Loads suggestions after the first render, so the form works if no scheduler responds.
    protected override Task OnAfterRenderAsync(bool firstRender) =>
        firstRender ? new RequestTracker().RunAsync(LoadSuggestionsAsync) : Task.CompletedTask;

    private async Task LoadSuggestionsAsync()
    {
        var labels = LabelCounts.FromJobs(Jobs.Current.Jobs).Find("", 1000);
        suggestedLabels = [.. labels.OrderByDescending(one => one.Count).Select(one => one.Label.ToString())];
        var calendars = await Client.ListCalendarsAsync(CancellationToken.None);
        suggestedCalendars = [.. calendars.Select(calendar => calendar.Name.Value)];
        StateHasChanged();
    }

    private static string AriaPressed(bool pressed) => pressed ? "true" : "false";

    private Task SelectScheduleTriggerAsync() =>
        IsDependentJob ? SwitchTriggerAsync(["after"], ScheduleFields) : Task.CompletedTask;

    private Task SelectUpstreamTriggerAsync() =>
        IsDependentJob ? Task.CompletedTask : SwitchTriggerAsync(ScheduleFields, ["after"]);

    private Task SwitchTriggerAsync(string[] from, string[] to)
    {
        var members = new JsonObject();
        foreach (var name in from)
        {
            savedTriggerFields[name] = Draft.Document[name]?.DeepClone();
            members[name] = null;
        }

        foreach (var name in to)
            members[name] = savedTriggerFields.GetValueOrDefault(name)?.DeepClone();
        if (to is ["after"])
            members["after"] ??= new JsonObject();
        return SetTopLevelFieldsAsync(members);
    }

    private Task SelectWorkKindAsync(string kind)
    {
        var now = Draft.GetText("work.kind");
        if (now == kind)
            return Task.CompletedTask;
        if (Draft.Document["work"] is { } before)
            savedWorkByKind[now] = before.DeepClone();
        var work = savedWorkByKind.GetValueOrDefault(kind)?.DeepClone() ?? new JsonObject { ["kind"] = kind };
        return SetTopLevelFieldsAsync(new JsonObject { ["work"] = work });
    }

    private Task SetTopLevelFieldsAsync(JsonObject members)
    {
        Draft.SetTopLevelFields(members);
        return Changed.InvokeAsync();
    }
}
