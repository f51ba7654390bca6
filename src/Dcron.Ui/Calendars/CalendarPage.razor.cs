using System.Globalization;
using System.Text.Json;
using Dcron.Actors.Client;
using Dcron.Actors.Projection;
using Dcron.Application.Access;
using Dcron.Application.Calendars;
using Dcron.Application.Errors;
using Dcron.Core.Calendars;
using Dcron.Core.Changes;
using Dcron.Core.Definitions;
using Dcron.Core.Documents;
using Dcron.Core.Identity;
using Dcron.Ui.Access;
using Dcron.Ui.Changes;
using Dcron.Ui.Live;
using Dcron.Ui.Parts;
using Microsoft.AspNetCore.Components;
using Microsoft.AspNetCore.Components.Forms;
using Microsoft.AspNetCore.Components.Routing;
using Microsoft.JSInterop;
using MudBlazor;

namespace Dcron.Ui.Calendars;

/// <summary>Shows and edits one year of a calendar. For users who may edit, an unknown name starts a new calendar.</summary>
public sealed partial class CalendarPage
{
    private const string KeptAs = "dcron-calendar";
    private const int ReadEverySeconds = 3;

    private readonly PendingRequest request = new();
    private CalendarId id;
    private CalendarDefinition? stored;
    private CalendarDraft draft = new();

    // The last valid version of the draft, or null until the calendar is loaded.
    private CalendarDefinition? shown;
    private IReadOnlyList<Problem> problems = [];
    private List<JobId> obeying = [];
    private (string Words, bool IsRefused) import = ("", false);
    private bool hasAsked;
    private int beats;

    [Parameter]
    public string Name { get; set; } = "";

    [SupplyParameterFromQuery(Name = "year")]
    private string? YearText { get; set; }

    [Inject]
    private CallerContext CallerContext { get; set; } = null!;

    [Inject]
    private IDcronClient Client { get; set; } = null!;

    [Inject]
    private IJobProjection Jobs { get; set; } = null!;

    [Inject]
    private ChangePrompt ChangePrompt { get; set; } = null!;

    [Inject]
    private TimeProvider Clock { get; set; } = null!;

    [Inject]
    private Ticker Ticker { get; set; } = null!;

    [Inject]
    private NavigationManager Navigation { get; set; } = null!;

    [Inject]
    private IDialogService Dialogs { get; set; } = null!;

    [Inject]
    private IJSRuntime Script { get; set; } = null!;

    private bool MayEdit => CallerContext.May(Right.EditAll);

    private int Year => int.TryParse(YearText, CultureInfo.InvariantCulture, out var year) && year is > 1970 and < 9000 ? year : Clock.GetUtcNow().Year;

    private string Zone => shown?.TimeZone ?? Viewer.Zone;

    private CalendarDefinition Begun => stored ?? new CalendarDefinition { Name = id };

    private bool IsDirty => shown is not null && (problems.Count > 0 || shown != Begun);

    // Polls, because calendar changes are not pushed and an undo can change the displayed calendar.
    protected override IDisposable? Subscribe() => Ticker.Watch(() => ++beats % ReadEverySeconds == 0 ? ShowAsync() : Task.CompletedTask);

    protected override async Task RefreshAsync()
    {
        if (id.Value is null || IsDirty || request.IsBusy) return;
        await new PendingRequest().RunAsync(async () =>
        {
            var (asked, before) = (id, stored);
            var found = await FindAsync();
            if ((asked, before) == (id, stored) && !IsDirty && (shown is null || found != stored)) Begin(found);
        });
    }

    protected override async Task OnParametersSetAsync()
    {
        if (id.Value == Name) return;
        (stored, shown) = (null, null);
        if (CalendarId.TryOf(Name, out id)) await request.RunAsync(async () => Begin(await FindAsync()));
        else request.Problem = $"Invalid calendar name: expected {CalendarId.WhyNot(Name)}.";
    }

    protected override async Task OnAfterRenderAsync(bool firstRender)
    {
        if (hasAsked || shown is null || !MayEdit) return;
        hasAsked = true;
        if (await Script.InvokeAsync<JsonElement?>("dcron.kept", KeptAs) is not { ValueKind: JsonValueKind.Object } kept) return;
        draft = JsonSerializer.Deserialize<CalendarDraft>(kept.GetProperty("text").GetString()!)!;
        Check();
        StateHasChanged();
    }

    private Task<CalendarDefinition?> FindAsync() => Client.FindCalendarAsync(id, CancellationToken.None);

    private void Begin(CalendarDefinition? calendar)
    {
        stored = calendar;
        (draft, shown) = (CalendarDraft.Of(Begun), Begun);
        Check();
    }

    private void Check()
    {
        request.Problem = null;
        shown = draft.Read(id, out problems) ?? shown! with { Dates = [.. draft.Dates] };
        var alone = CalendarCatalogue.Of(0, [shown]);
        obeying = [.. Jobs.Current.Jobs.Select(job => job.Definition).Where(job => !alone.AppliedTo(job).IsEmpty).Select(job => job.Name)];
    }

    private void Pick(DateOnly day)
    {
        draft.Toggle(day);
        Check();
    }

    private void Turn(int years) => Navigation.NavigateTo(Navigation.GetUriWithQueryParameter("year", Year + years), replace: true);

    private async Task SaveAsync()
    {
        stored = await FindAsync();
        var (wanted, present) = (shown!, CalendarDocument.ToJson(Begun));
        if (problems.Count > 0)
            request.Problem = $"Calendar not saved: {problems[0]}";
        else if (present != draft.BegunAs)
            (draft.BegunAs, request.Problem) = (present, "Someone else changed this calendar. Save again to overwrite their version.");
        else if (await ChangePrompt.ConfirmAsync(Proposal.EditCalendar(stored, wanted), $"Calendar {id} saved"))
            Begin(wanted);
    }

    private async Task DeleteAsync()
    {
        if (!await ChangePrompt.ConfirmAsync(Proposal.DeleteCalendar(id), $"Calendar {id} deleted")) return;
        Begin(null);
        Navigation.NavigateInScope("calendars");
    }

    private async Task ImportAsync(InputFileChangeEventArgs chosen)
    {
        if (chosen.File.Size > CalendarImport.MaxBytes)
        {
            import = ($"The file is larger than {CalendarImport.MaxBytes >> 20} MiB. Export fewer years.", true);
            return;
        }

        await using var stream = chosen.File.OpenReadStream(CalendarImport.MaxBytes);
        var bytes = new byte[chosen.File.Size];
        await stream.ReadExactlyAsync(bytes);
        try
        {
            var days = CalendarImport.Read(bytes, CalendarImport.DefaultYears, Clock).Days;
            draft.Dates = days.Dates.ToHashSet();
            Check();
            var left = $" Skipped: {Wording.Count(days.Timed, "event")} with a time of day, {days.Cancelled} cancelled.";
            import = ($"Imported {Wording.Count(days.Dates.Count, "day")}, ending {days.Dates.Max:O}.{(days.Timed + days.Cancelled == 0 ? "" : left)}", false);
        }
        catch (RefusalException refusal)
        {
            import = (refusal.Fields.Count == 0 ? refusal.Message : $"Import failed: {refusal.Message}", true);
        }
    }

    private async Task AskAsync(LocationChangingContext change)
    {
        if (!IsDirty || Navigation.ToAbsoluteUri(change.TargetLocation).AbsolutePath == new Uri(Navigation.Uri).AbsolutePath) return;
        var leave = await Dialogs.ShowMessageBoxAsync("Leave without saving?", "Your changes will be lost.", yesText: "Leave", cancelText: "Stay");
        if (leave != true) change.PreventNavigation();
    }
}
