using Dcron.Application.Changes;
using Dcron.Application.Jobs;
using Dcron.Ui.Live;
using Dcron.Ui.Parts;
using MudBlazor;

namespace Dcron.Ui.Runs;

/// <summary>Starts a manual run with optional inputs and overrides, then opens the execution.</summary>
public sealed partial class RunDialog
{
    // The suffix stays the same while the dialog is open, so that a retry after a timeout does not start a second run.
    private readonly string executionSuffix = RunSuffix.CreateForManualRun();
    private readonly Dictionary<string, string> inputs = [];
    private string environmentText = "";
    private string argumentsText = "";
    private ImmutableArray<string> maskedVariableNames = [];
    private string? errorMessage;
    private bool showsOverrideFields;
    private bool ignoresOverlapPolicy;
    private bool useOriginalDueTime;
    private bool isStarting;

    // A job that allows overlap needs forcing only after a refusal, such as by the runaway guard.
    private bool wasRefused;

    [CascadingParameter]
    private IMudDialogInstance Dialog { get; set; } = null!;

    [CascadingParameter]
    private Viewer Viewer { get; set; } = Viewer.Default;

    [Parameter, EditorRequired]
    public JobView Job { get; set; } = null!;

    [Parameter]
    public RunOverrides InitialOverrides { get; set; } = RunOverrides.None;

    /// <summary>The execution to rerun, whose due time the new run can reuse. Null if this is not a rerun.</summary>
    [Parameter]
    public ExecutionId? ExecutionToRerun { get; set; }

    private bool MaySetOverrides =>
        Job.Definition is { Work: ShellWork, Crontab: null } && CallerContext.HasPermission(Right.Edit);

    private string OverlapEffect =>
        (ignoresOverlapPolicy ? OverlapPolicy.Allow : Job.Definition.Overlap) switch
        {
            OverlapPolicy.Allow => "another copy starts alongside it",
            OverlapPolicy.Skip => "this run is refused (overlap: skip)",
            OverlapPolicy.Replace => "it is killed, and this run replaces it (overlap: replace)",
            _ => "this run waits for it to finish (overlap: queue)",
        };

    protected override void OnInitialized()
    {
        useOriginalDueTime = ExecutionToRerun is not null && !Job.Definition.IsLocal;
        foreach (var input in Job.Definition.Inputs)
        {
            var value = InitialOverrides.Environment.GetValueOrDefault(input.Variable, input.Default ?? "");
            inputs[input.Variable] = value is SecretNames.Mask ? "" : value;
        }
        if (!MaySetOverrides)
            return;
        showsOverrideFields = inputs.Count == 0 || !InitialOverrides.SetsOnlyInputs;
        var others = InitialOverrides.Environment.Where(v => !JobInput.IsInputVariableName(v.Key)).ToList();
        var unmasked = others.Where(v => v.Value != SecretNames.Mask);
        environmentText = string.Join('\n', unmasked.Select(v => $"{v.Key}={v.Value}"));
        maskedVariableNames = [.. others.Where(v => v.Value == SecretNames.Mask).Select(v => v.Key)];
        argumentsText = string.Join('\n', InitialOverrides.Arguments);
    }

    private async Task SubmitAsync()
    {
        var variables = ImmutableSortedDictionary.CreateBuilder<string, string>(StringComparer.Ordinal);
        variables.AddRange(inputs);
        // If the user cannot see an input's secret default, an empty field selects that default.
        var secretInputs = Job.Definition.Inputs.Where(i => i.Default == SecretNames.Mask).Select(i => i.Variable);
        variables.RemoveRange(secretInputs.Where(name => inputs[name].Length == 0));
        foreach (var line in SplitLines(environmentText))
        {
            var at = line.IndexOf('=', StringComparison.Ordinal);
            if (at <= 0)
            {
                errorMessage = $"'{line}' is not a valid variable. Use NAME=VALUE.";
                return;
            }

            variables[line[..at]] = line[(at + 1)..];
        }

        await SendRunCommandAsync(new RunOverrides(variables.ToImmutable(), [.. SplitLines(argumentsText)]));
    }

    private async Task SendRunCommandAsync(RunOverrides overrides)
    {
        isStarting = true;
        errorMessage = null;
        try
        {
            var run = new JobCommand.Run(Job.Definition.Name, executionSuffix)
            {
                Force = ignoresOverlapPolicy,
                Overrides = overrides with { Nodes = InitialOverrides.Nodes },
                InPlaceOf = useOriginalDueTime ? ExecutionToRerun : null,
                By = Viewer.Name,
            };
            var reply = await Client.SendAsync(run, CancellationToken.None);
            errorMessage = JobReplies.GetError(reply);
            wasRefused |= reply is JobReply.Refused;
            if (reply is not JobReply.RunAccepted accepted)
                return;
            Dialog.Close();
            Navigation.NavigateInScope("executions/" + Uri.EscapeDataString(accepted.Execution.ToString()));
        }
        catch (Exception e) when (e is SchedulerUnavailableException or RefusalException)
        {
            errorMessage = e.Message;
        }
        finally
        {
            isStarting = false;
        }
    }

    private static IEnumerable<string> SplitLines(string text) =>
        text.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
}
