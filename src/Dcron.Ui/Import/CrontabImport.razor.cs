using Dcron.Core.Crontabs;
using Dcron.Ui.Live;
using Dcron.Ui.Parts;
using MudBlazor;

namespace Dcron.Ui.Import;

/// <summary>Previews and imports the lines of a crontab as jobs.</summary>
public sealed partial class CrontabImport
{
    private const int MaxShown = 200;
    private const string ExampleCrontab =
        "*/5 * * * *  /usr/local/bin/invoices\n0 3 * * *    /usr/local/bin/backup --all";

    private string crontabText = "";
    private string sourceTimeZone = "UTC";
    private string jobNamePrefix = "";
    private string? zoneError;
    private bool isZoneSetByUser;
    private bool? hasUserField;
    private Crontab? parsedCrontab;

    [CascadingParameter]
    private Viewer Viewer { get; set; } = Viewer.Default;

    // Picks up multiline text that was pasted into the job editor.
    protected override void OnInitialized()
    {
        sourceTimeZone = Viewer.TimeZoneId;
        if (Navigation.HistoryEntryState is { Length: > 0 } pasted)
            ParseCrontab(pasted);
    }

    protected override async Task OnAfterRenderAsync(bool firstRender)
    {
        var saved = firstRender ? await Script.InvokeAsync<SavedText?>("dcron.kept", "dcron-crontab") : null;
        if (saved is not { Text.Length: > 0 } kept)
            return;
        ParseCrontab(kept.Text);
        StateHasChanged();
    }

    private sealed record SavedText(string Text);

    private void ParseCrontab(string? typed)
    {
        crontabText = typed ?? "";
        zoneError = null;
        try
        {
            var letters = jobNamePrefix.ToLowerInvariant().Where(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_');
            var options = new CrontabOptions(hasUserField, new string([.. letters]))
            {
                JobExists = name => Projection.Current.Find(name) is not null,
            };
            var given = sourceTimeZone.Trim() is "" ? null : sourceTimeZone.Trim();
            // The viewer's time zone is only a default for new jobs. It must not change existing jobs.
            options = isZoneSetByUser ? options with { TimeZone = given } : options with { MachineZone = given };
            parsedCrontab = CrontabReader.Read(crontabText, options);
        }
        catch (ArgumentException)
        {
            parsedCrontab = null;
            zoneError = "Unknown time zone. Use an IANA name such as Europe/Berlin";
        }
    }

    private void SetTimeZone(string? typed)
    {
        sourceTimeZone = typed ?? "";
        isZoneSetByUser = true;
        ParseCrontab(crontabText);
    }

    private void SetPrefix(string? typed)
    {
        jobNamePrefix = typed ?? "";
        ParseCrontab(crontabText);
    }

    private bool UpdatesExistingJob(CrontabJob line) =>
        Projection.Current.Find(line.Definition.Name)?.Definition is { } known
        && !known.Equals(Jobs.BuildImportedDefinition(line, known));

    private void SetHasUserField(bool value)
    {
        hasUserField = value;
        ParseCrontab(crontabText);
    }

    private async Task ImportAsync()
    {
        var run = Jobs.ImportAll(parsedCrontab!.Jobs);
        var parameters = new DialogParameters<ImportDialog> { { d => d.Run, run } };
        // The dialog stays open even when the page behind it changes to the job list.
        var dialog = await Dialogs.ShowAsync<ImportDialog>("Import crontab", parameters);
        await dialog.Result;
        Navigation.NavigateInScope("jobs");
    }
}
