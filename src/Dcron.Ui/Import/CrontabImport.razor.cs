using Dcron.Core.Crontabs;
using Dcron.Ui.Parts;
using MudBlazor;

namespace Dcron.Ui.Import;

/// <summary>Previews and imports the lines of a crontab as jobs.</summary>
public sealed partial class CrontabImport
{
    private const int MaxShown = 200;
    private const int MaxPrefixLength = 64;
    private const string ExampleCrontab =
        "*/5 * * * *  /usr/local/bin/invoices\n0 3 * * *    /usr/local/bin/backup --all";

    private string crontabText = "";
    private string sourceTimeZone = "";
    private string runAsUser = "";
    private string jobNamePrefix = "";
    private bool? hasUserField;
    private Crontab? parsedCrontab;

    // The user is part of a job's name, so an earlier import without one has created these jobs instead.
    private Dictionary<int, JobId> namesWithoutUser = [];

    private bool IsSystemFormat => hasUserField ?? parsedCrontab?.Format == CrontabFormat.System;

    private string? ValidZone =>
        sourceTimeZone.Trim() is { Length: > 0 } zone
        && ScheduleParser.TryParse("@daily", zone, JobId.Parse("any"), out _, out _)
            ? zone
            : null;

    private string? ZoneError =>
        ValidZone is null && (sourceTimeZone.Trim().Length > 0 || parsedCrontab?.Jobs.Any(NeedsTimeZone) == true)
            ? "Enter the zone that timedatectl shows there, such as UTC or Europe/Berlin"
            : null;

    private bool CanImport => parsedCrontab is { Jobs.Length: > 0 } && ZoneError is null;

    // Picks up multiline text that was pasted into the job editor.
    protected override void OnInitialized()
    {
        crontabText = Navigation.HistoryEntryState ?? "";
        ParseCrontab();
    }

    protected override async Task OnAfterRenderAsync(bool firstRender)
    {
        var saved = firstRender ? await Script.InvokeAsync<SavedText?>("dcron.takeSavedDraft", "dcron-crontab") : null;
        if (saved is not { Text.Length: > 0 } kept)
            return;
        crontabText = kept.Text;
        ParseCrontab();
        StateHasChanged();
    }

    private sealed record SavedText(string Text);

    private void ParseCrontab()
    {
        var letters = jobNamePrefix.ToLowerInvariant().Where(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_');
        var options = new CrontabOptions(hasUserField, new string([.. letters.Take(MaxPrefixLength)]), ValidZone)
        {
            JobExists = name => FindJob(name) is not null,
        };
        // Read without the user first, because a user turns off the detection of the format.
        parsedCrontab = CrontabReader.Read(crontabText, options);
        namesWithoutUser = parsedCrontab.Jobs.ToDictionary(line => line.LineNumber, line => line.Definition.Name);
        if (!IsSystemFormat && runAsUser.Trim() is { Length: > 0 } user)
            parsedCrontab = CrontabReader.Read(crontabText, options with { RunAsUser = user });
    }

    private JobDefinition? FindJob(JobId name) => Projection.Current.Find(name)?.Definition;

    private JobDefinition GetResult(CrontabJob line) =>
        Jobs.BuildImportedDefinition(line, FindJob(line.Definition.Name));

    // Neither the browser's zone nor the node's says where the crontab ran. An existing job keeps its zone.
    private bool NeedsTimeZone(CrontabJob line) => !line.HasExplicitTimeZone && FindJob(line.Definition.Name) is null;

    private IEnumerable<string> GetNotes(CrontabJob line)
    {
        foreach (var note in parsedCrontab!.Notes.Where(note => note.LineNumber == line.LineNumber))
            yield return note.Message;
        var name = line.Definition.Name;
        if (FindJob(name) is { } known && !known.Equals(GetResult(line)))
            yield return "Updates the existing job with this name, and keeps its other settings";
        if (namesWithoutUser.TryGetValue(line.LineNumber, out var other) && other != name && FindJob(other) is not null)
            yield return $"Already imported without a user, as {other}. Delete that job, or the line runs twice";
    }

    // An existing job keeps its labels, because it may belong to another team.
    private CrontabJob AddSelectedLabel(CrontabJob line)
    {
        var job = line.Definition;
        if (Navigation.GetSelectedLabel() is not { } label || FindJob(job.Name) is not null)
            return line;
        return line with { Definition = job with { Labels = job.Labels.SetItem(label.Name, label.Value) } };
    }

    private void SetHasUserField(bool value)
    {
        hasUserField = value;
        ParseCrontab();
    }

    private async Task ImportAsync()
    {
        if (!CanImport)
            return;
        var run = Jobs.ImportAll([.. parsedCrontab!.Jobs.Select(AddSelectedLabel)]);
        var parameters = new DialogParameters<ImportDialog> { { d => d.Run, run } };
        // The dialog stays open even when the page behind it changes to the job list.
        var dialog = await Dialogs.ShowAsync<ImportDialog>("Import crontab", parameters);
        await dialog.Result;
        Navigation.NavigateInScope("jobs");
    }
}
