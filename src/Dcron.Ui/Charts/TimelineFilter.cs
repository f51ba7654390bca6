using Microsoft.AspNetCore.WebUtilities;

namespace Dcron.Ui.Charts;

/// <summary>Selects the executions that the timeline shows. A null criterion matches everything.</summary>
public sealed record TimelineFilter(JobId? Job = null, JobLabel? Label = null, Outcome? Outcome = null)
{
    /// <summary>The history stores no labels, so a label filter needs one query per job.</summary>
    public const int MaxJobsPerLabel = 200;

    public static readonly TimelineFilter None = new();

    /// <param name="error">Describes the first invalid value, or null if all are valid. Invalid values are
    /// ignored.</param>
    public static TimelineFilter Parse(string? job, string? label, string? outcome, out string? error)
    {
        var read = new TimelineFilter(
            JobId.TryParse(job, out var name) ? name : null,
            JobLabel.TryParse(label ?? "", out var pair) ? pair : null,
            Enum.TryParse<Outcome>(outcome, ignoreCase: true, out var end) && Enum.IsDefined(end) ? end : null
        );
        error =
            job is { Length: > 0 } && read.Job is null ? $"'{job}' is not a valid job name"
            : label is { Length: > 0 } && read.Label is null ? $"'{label}' is not a valid label (example: team=billing)"
            : outcome is { Length: > 0 } && read.Outcome is null ? $"'{outcome}' is not a valid outcome"
            : null;
        return read;
    }

    /// <summary>The jobs to query one by one. A null entry means all jobs.</summary>
    public IReadOnlyList<JobId?> GetJobsToQuery(JobReadModel readModel)
    {
        if (Label is not { } label)
            return [Job];
        var labelled = readModel.Jobs.Select(job => job.Definition).Where(job => label.IsSetOn(job));
        return [.. labelled.Where(job => Job is null || job.Name == Job).Select(job => job.Name)];
    }

    public TimelineStep FilterByOutcome(TimelineStep step)
    {
        if (Outcome is not { } only)
            return step;
        var outcomes = step.PastExecutions.Outcomes;
        var others = outcomes.Keys.Where(other => other != only);
        return new TimelineStep(step.PastExecutions with { Outcomes = outcomes.RemoveRange(others) }, 0);
    }

    public string AddToUrl(string address) =>
        QueryHelpers.AddQueryString(
            address,
            new Dictionary<string, string?>
            {
                ["job"] = Job?.Value,
                ["label"] = Label?.ToString(),
                ["outcome"] = Outcome?.ToString().ToLowerInvariant(),
            }
        );
}
