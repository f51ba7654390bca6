using Dcron.Application.Calendars;
using Dcron.Core.Calendars;
using Dcron.Ui.Access;
using Dcron.Ui.Changes;
using Dcron.Ui.Live;
using Dcron.Ui.Parts;
using Microsoft.AspNetCore.Components.Forms;
using Microsoft.AspNetCore.Components.Routing;
using MudBlazor;

namespace Dcron.Ui.Calendars;

/// <summary>Shows and edits one year of a calendar. For editors, an unknown name starts a new one.</summary>
public sealed partial class CalendarPage
{
    private const string DraftStorageKey = "dcron-calendar";
    private const int PollIntervalSeconds = 3;

    private readonly RequestTracker request = new();
    private CalendarId id;
    private CalendarDefinition? storedCalendar;
    private CalendarDraft draft = new();

    // The last valid version of the draft, or null until the calendar is loaded.
    private CalendarDefinition? displayedCalendar;
    private IReadOnlyList<Problem> problems = [];
    private List<JobId> affectedJobs = [];
    private (string Words, bool IsRefused) importResult = ("", false);
    private bool hasCheckedSavedDraft;
    private int tickCount;

    [Parameter]
    public string Name { get; set; } = "";

    [SupplyParameterFromQuery(Name = "year")]
    private string? YearText { get; set; }

    private bool MayEdit => CallerContext.HasPermission(Right.EditAll);

    private int Year =>
        int.TryParse(YearText, CultureInfo.InvariantCulture, out var year) && year is > 1970 and < 9000
            ? year
            : Clock.GetUtcNow().Year;

    private string TimeZoneId => displayedCalendar?.TimeZone ?? Viewer.TimeZoneId;

    private CalendarDefinition StoredOrEmptyCalendar => storedCalendar ?? new CalendarDefinition { Name = id };

    private bool IsDirty =>
        displayedCalendar is not null && (problems.Count > 0 || displayedCalendar != StoredOrEmptyCalendar);

    // Polls, because calendar changes are not pushed, and an undo can change this calendar.
    protected override IDisposable? Subscribe() =>
        Ticker.Watch(() => ++tickCount % PollIntervalSeconds == 0 ? RerenderAsync() : Task.CompletedTask);

    protected override async Task RefreshAsync()
    {
        if (id.Value is null || IsDirty || request.IsBusy)
            return;
        await new RequestTracker().RunAsync(async () =>
        {
            var asked = id;
            var before = storedCalendar;
            var found = await FetchCalendarAsync();
            var isUntouched = (asked, before) == (id, storedCalendar) && !IsDirty;
            if (isUntouched && (displayedCalendar is null || found != storedCalendar))
                ResetDraft(found);
        });
    }

    protected override async Task OnParametersSetAsync()
    {
        if (id.Value == Name)
            return;
        storedCalendar = null;
        displayedCalendar = null;
        if (CalendarId.TryParse(Name, out id))
            await request.RunAsync(async () => ResetDraft(await FetchCalendarAsync()));
        else
            request.Error = $"Invalid calendar name: expected {CalendarId.DescribeNameError(Name)}.";
    }

    protected override async Task OnAfterRenderAsync(bool firstRender)
    {
        if (hasCheckedSavedDraft || displayedCalendar is null || !MayEdit)
            return;
        hasCheckedSavedDraft = true;
        var saved = await Script.InvokeAsync<JsonElement?>("dcron.takeSavedDraft", DraftStorageKey);
        if (saved is not { ValueKind: JsonValueKind.Object } kept)
            return;
        draft = JsonSerializer.Deserialize<CalendarDraft>(kept.GetProperty("text").GetString()!)!;
        ValidateDraft();
        StateHasChanged();
    }

    private Task<CalendarDefinition?> FetchCalendarAsync() => Client.FindCalendarAsync(id, CancellationToken.None);

    private void ResetDraft(CalendarDefinition? calendar)
    {
        storedCalendar = calendar;
        draft = CalendarDraft.From(StoredOrEmptyCalendar);
        displayedCalendar = StoredOrEmptyCalendar;
        ValidateDraft();
    }

    private void ValidateDraft()
    {
        request.Error = null;
        var valid = draft.ToDefinition(id, out problems);
        displayedCalendar = valid ?? displayedCalendar! with { Dates = [.. draft.Dates] };
        var alone = CalendarCatalogue.Create(0, [displayedCalendar]);
        var definitions = Jobs.Current.Jobs.Select(job => job.Definition);
        affectedJobs = [.. definitions.Where(job => !alone.GetApplicable(job).IsEmpty).Select(job => job.Name)];
    }

    private void ToggleDay(DateOnly day)
    {
        draft.ToggleDate(day);
        ValidateDraft();
    }

    private void ShiftYear(int years) =>
        Navigation.NavigateTo(Navigation.GetUriWithQueryParameter("year", Year + years), replace: true);

    private async Task SaveAsync()
    {
        storedCalendar = await FetchCalendarAsync();
        var wanted = displayedCalendar!;
        var present = CalendarDocument.ToJson(StoredOrEmptyCalendar);
        if (problems.Count > 0)
            request.Error = $"Calendar not saved: {problems[0]}";
        else if (present != draft.BegunAs)
        {
            draft.BegunAs = present;
            request.Error = "Someone else changed this calendar. Save again to overwrite their version.";
        }
        else
        {
            var edit = Proposal.EditCalendar(storedCalendar, wanted);
            if (await ChangePrompt.ConfirmAndApplyAsync(edit, $"Calendar {id} saved"))
                ResetDraft(wanted);
        }
    }

    private async Task DeleteAsync()
    {
        if (!await ChangePrompt.ConfirmAndApplyAsync(Proposal.DeleteCalendar(id), $"Calendar {id} deleted"))
            return;
        ResetDraft(null);
        Navigation.NavigateInScope("calendars");
    }

    private async Task ImportAsync(InputFileChangeEventArgs chosen)
    {
        if (chosen.File.Size > CalendarImport.MaxBytes)
        {
            importResult = ($"The file is larger than {CalendarImport.MaxBytes >> 20} MiB. Export fewer years.", true);
            return;
        }

        await using var stream = chosen.File.OpenReadStream(CalendarImport.MaxBytes);
        var bytes = new byte[chosen.File.Size];
        await stream.ReadExactlyAsync(bytes);
        try
        {
            var days = CalendarImport.Read(bytes, CalendarImport.DefaultYears, Clock).ParsedDates;
            draft.Dates = days.Dates.ToHashSet();
            ValidateDraft();
            var left =
                $" Skipped: {EnglishText.FormatCount(days.TimedEventCount, "event")} with a time of day, {days.CancelledEventCount} cancelled.";
            var imported = $"Imported {EnglishText.FormatCount(days.Dates.Count, "day")}, ending {days.Dates.Max:O}.";
            importResult = (days.TimedEventCount + days.CancelledEventCount == 0 ? imported : imported + left, false);
        }
        catch (RefusalException refusal)
        {
            var message = refusal.FieldErrors.Count == 0 ? refusal.Message : $"Import failed: {refusal.Message}";
            importResult = (message, true);
        }
    }

    private async Task ConfirmLeaveAsync(LocationChangingContext change)
    {
        if (
            !IsDirty
            || Navigation.ToAbsoluteUri(change.TargetLocation).AbsolutePath == new Uri(Navigation.Uri).AbsolutePath
        )
            return;
        const string title = "Leave without saving?";
        const string warning = "Your changes will be lost.";
        if (await Dialogs.ShowMessageBoxAsync(title, warning, yesText: "Leave", cancelText: "Stay") != true)
            change.PreventNavigation();
    }
}
