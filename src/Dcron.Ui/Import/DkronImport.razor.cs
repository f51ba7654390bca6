using Dcron.Application.Dkron;
using Dcron.Application.Migration;
using Dcron.Ui.Parts;
using MudBlazor;

namespace Dcron.Ui.Import;

/// <summary>Previews and copies the jobs of a running Dkron server.</summary>
public sealed partial class DkronImport
{
    private const int MaxShown = 200;

    private string dkronUrl = "";
    private string? error;
    private bool isLoading;
    private bool pauseImportedJobs = true;
    private IReadOnlyList<DkronImporter.JobPreview>? previewedJobs;

    private IReadOnlyList<DkronJob> ImportableJobs =>
        [.. (previewedJobs ?? []).Where(j => j.RejectionReason is null).Select(j => j.Job)];

    private async Task LoadPreviewAsync()
    {
        error = null;
        previewedJobs = null;
        isLoading = true;
        try
        {
            previewedJobs = await Dkron.PreviewAsync(dkronUrl, CancellationToken.None);
        }
        catch (Exception e) when (e is RefusalException or SchedulerUnavailableException)
        {
            error = e.Message;
        }

        isLoading = false;
    }

    private async Task ImportJobsAsync()
    {
        var run = Dkron.ImportAll(ImportableJobs, pauseImportedJobs);
        var parameters = new DialogParameters<ImportDialog> { { d => d.Run, run } };
        var dialog = await Dialogs.ShowAsync<ImportDialog>("Copy jobs", parameters);
        await dialog.Result;
        // The copies have their own labels, so the selected label could hide them.
        Navigation.NavigateTo("jobs");
    }
}
