using System.Globalization;
using System.Text.Json;
using Dcron.Application.Calendars;
using Dcron.Core.Calendars;
using Dcron.Core.Changes;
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

/// <summary>Shows and edits one year of a calendar. For editors, an unknown name starts a new one.</summary>
public sealed partial class CalendarPage
{
    private const string DraftStorageKey = "dcron-calendar";
    private const int PollIntervalSeconds = 3;

    private readonly PendingRequest request = new();
    private CalendarId id;
    private CalendarDefinition? stored;
    private CalendarDraft draft = new();

    // The last valid version of the draft, or null until the calendar is loaded.
    private CalendarDefinition? shown;
    private IReadOnlyList<Problem> problems = [];
    private List<JobId> affectedJobs = [];
    private (string Words, bool IsRefused) import = ("", false);
    private bool hasCheckedSavedDraft;
    private int ticks;

    [Parameter]
    public string Name { get; set; } = "";

    [SupplyParameterFromQuery(Name = "year")]
    private string? YearText { get; set; }

    private bool MayEdit => CallerContext.May(Right.EditAll);

    private int Year =>
        int.TryParse(YearText, CultureInfo.InvariantCulture, out var year) && year is > 1970 and < 9000
            ? year
            : Clock.GetUtcNow().Year;

    private string Zone => shown?.TimeZone ?? Viewer.Zone;

    private CalendarDefinition Baseline => stored ?? new CalendarDefinition { Name = id };

    private bool IsDirty => shown is not null && (problems.Count > 0 || shown != Baseline);

    // Polls, because calendar changes are not pushed, and an undo can change this calendar.
    protected override IDisposable? Subscribe() =>
        Ticker.Watch(() => ++ticks % PollIntervalSeconds == 0 ? RerenderAsync() : Task.CompletedTask);

    protected override async Task RefreshAsync()
    {
        if (id.Value is null || IsDirty || request.IsBusy)
            return;
        await new PendingRequest().RunAsync(async () =>
        {
            var asked = id;
            var before = stored;
            var found = await FindAsync();
            if ((asked, before) == (id, stored) && !IsDirty && (shown is null || found != stored))
                ResetDraft(found);
        });
    }

    protected override async Task OnParametersSetAsync()
    {
        if (id.Value == Name)
            return;
        stored = null;
        shown = null;
        if (CalendarId.TryOf(Name, out id))
            await request.RunAsync(async () => ResetDraft(await FindAsync()));
        else
            request.Problem = $"Invalid calendar name: expected {CalendarId.WhyNot(Name)}.";
    }

    protected override async Task OnAfterRenderAsync(bool firstRender)
    {
        if (hasCheckedSavedDraft || shown is null || !MayEdit)
            return;
        hasCheckedSavedDraft = true;
        if (
            await Script.InvokeAsync<JsonElement?>("dcron.kept", DraftStorageKey)
            is not { ValueKind: JsonValueKind.Object } kept
        )
            return;
        draft = JsonSerializer.Deserialize<CalendarDraft>(kept.GetProperty("text").GetString()!)!;
        ValidateDraft();
        StateHasChanged();
    }

    private Task<CalendarDefinition?> FindAsync() => Client.FindCalendarAsync(id, CancellationToken.None);

    private void ResetDraft(CalendarDefinition? calendar)
    {
        stored = calendar;
        draft = CalendarDraft.From(Baseline);
        shown = Baseline;
        ValidateDraft();
    }

    private void ValidateDraft()
    {
        request.Problem = null;
        shown = draft.ToDefinition(id, out problems) ?? shown! with { Dates = [.. draft.Dates] };
        var alone = CalendarCatalogue.Create(0, [shown]);
        affectedJobs =
        [
            .. Jobs
                .Current.Jobs.Select(job => job.Definition)
                .Where(job => !alone.GetApplicable(job).IsEmpty)
                .Select(job => job.Name),
        ];
    }

    private void ToggleDay(DateOnly day)
    {
        draft.Toggle(day);
        ValidateDraft();
    }

    private void ShiftYear(int years) =>
        Navigation.NavigateTo(Navigation.GetUriWithQueryParameter("year", Year + years), replace: true);

    private async Task SaveAsync()
    {
        stored = await FindAsync();
        var wanted = shown!;
        var present = CalendarDocument.ToJson(Baseline);
        if (problems.Count > 0)
            request.Problem = $"Calendar not saved: {problems[0]}";
        else if (present != draft.BegunAs)
        {
            draft.BegunAs = present;
            request.Problem = "Someone else changed this calendar. Save again to overwrite their version.";
        }
        else if (await ChangePrompt.ConfirmAsync(Proposal.EditCalendar(stored, wanted), $"Calendar {id} saved"))
            ResetDraft(wanted);
    }

    private async Task DeleteAsync()
    {
        if (!await ChangePrompt.ConfirmAsync(Proposal.DeleteCalendar(id), $"Calendar {id} deleted"))
            return;
        ResetDraft(null);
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
            ValidateDraft();
            var left =
                $" Skipped: {Wording.Count(days.Timed, "event")} with a time of day, {days.Cancelled} cancelled.";
            import = (
                $"Imported {Wording.Count(days.Dates.Count, "day")}, ending {days.Dates.Max:O}.{(days.Timed + days.Cancelled == 0 ? "" : left)}",
                false
            );
        }
        catch (RefusalException refusal)
        {
            import = (refusal.Fields.Count == 0 ? refusal.Message : $"Import failed: {refusal.Message}", true);
        }
    }

    private async Task ConfirmLeaveAsync(LocationChangingContext change)
    {
        if (
            !IsDirty
            || Navigation.ToAbsoluteUri(change.TargetLocation).AbsolutePath == new Uri(Navigation.Uri).AbsolutePath
        )
            return;
        var leave = await Dialogs.ShowMessageBoxAsync(
            "Leave without saving?",
            "Your changes will be lost.",
            yesText: "Leave",
            cancelText: "Stay"
        );
        if (leave != true)
            change.PreventNavigation();
    }
}
