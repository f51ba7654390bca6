using Dcron.Application.Changes;
using Dcron.Application.Jobs;
using Dcron.Core.Work;
using Dcron.Ui.Live;
using Dcron.Ui.Parts;
using Microsoft.AspNetCore.Components;
using MudBlazor;

namespace Dcron.Ui.Runs;

/// <summary>Starts a manual run with optional inputs and overrides, then opens the execution.</summary>
public sealed partial class RunDialog
{
    // Fixed while the dialog is open, so that a retry after a timeout does not start a second run.
    private readonly string suffix = RunSuffix.Manual();
    private readonly Dictionary<string, string> inputs = [];
    private string environment = "";
    private string arguments = "";
    private ImmutableArray<string> secrets = [];
    private string? problem;
    private bool overriding;
    private bool force;
    private bool useOriginalDueTime;
    private bool sending;

    [CascadingParameter]
    private IMudDialogInstance Dialog { get; set; } = null!;

    [CascadingParameter]
    private Viewer Viewer { get; set; } = Viewer.Unknown;

    [Parameter, EditorRequired]
    public JobView Job { get; set; } = null!;

    [Parameter]
    public RunOverrides Given { get; set; } = RunOverrides.None;

    /// <summary>Its due time can be reused. Null for a new run.</summary>
    [Parameter]
    public ExecutionId? Again { get; set; }

    private bool MayOverride => Job.Definition is { Work: ShellWork, Crontab: null } && CallerContext.May(Right.Edit);

    protected override void OnInitialized()
    {
        useOriginalDueTime = Again is not null && !Job.Definition.IsLocal;
        foreach (var input in Job.Definition.Inputs)
            inputs[input.Variable] = Given.Environment.GetValueOrDefault(input.Variable, input.Default ?? "")
                is not SecretNames.Mask
                    and var kept
                ? kept
                : "";
        if (!MayOverride)
            return;
        overriding = inputs.Count == 0 || Given != Given.OnlyInputs();
        var others = Given.Environment.Where(v => !JobInput.IsVariable(v.Key)).ToList();
        environment = string.Join(
            '\n',
            others.Where(v => v.Value != SecretNames.Mask).Select(v => $"{v.Key}={v.Value}")
        );
        secrets = [.. others.Where(v => v.Value == SecretNames.Mask).Select(v => v.Key)];
        arguments = string.Join('\n', Given.Arguments);
    }

    private async Task RunAsync()
    {
        var variables = ImmutableSortedDictionary.CreateBuilder<string, string>(StringComparer.Ordinal);
        variables.AddRange(inputs);
        // If the user cannot see an input's secret default, an empty field selects that default.
        variables.RemoveRange(
            Job.Definition.Inputs.Where(i => i.Default == SecretNames.Mask && inputs[i.Variable].Length == 0)
                .Select(i => i.Variable)
        );
        foreach (var line in SplitLines(environment))
        {
            var at = line.IndexOf('=', StringComparison.Ordinal);
            if (at <= 0)
            {
                problem = $"'{line}' is not a valid variable. Use NAME=VALUE.";
                return;
            }

            variables[line[..at]] = line[(at + 1)..];
        }

        await SendAsync(new RunOverrides(variables.ToImmutable(), [.. SplitLines(arguments)]));
    }

    private async Task SendAsync(RunOverrides overrides)
    {
        sending = true;
        problem = null;
        try
        {
            var run = new JobCommand.Run(Job.Definition.Name, suffix)
            {
                Force = force,
                Overrides = overrides,
                InPlaceOf = useOriginalDueTime ? Again : null,
                By = Viewer.Name,
            };
            var reply = await Client.SendAsync(run, CancellationToken.None);
            problem = JobReplies.GetError(reply);
            if (reply is not JobReply.RunAccepted accepted)
                return;
            Dialog.Close();
            Navigation.NavigateInScope("executions/" + Uri.EscapeDataString(accepted.Execution.ToString()));
        }
        catch (Exception e) when (e is SchedulerUnavailableException or RefusalException)
        {
            problem = e.Message;
        }
        finally
        {
            sending = false;
        }
    }

    private static IEnumerable<string> SplitLines(string text) =>
        text.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
}
