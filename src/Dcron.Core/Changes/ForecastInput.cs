using Dcron.Core.Definitions;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;

namespace Dcron.Core.Changes;

/// <summary>The cluster state that determines when and where jobs run.</summary>
/// <param name="Jobs">Each job with its own pause. Pauses by rule come from <paramref name="PauseRules"/>.</param>
public sealed record ForecastInput(
    IReadOnlyDictionary<JobId, (JobDefinition Definition, Pause? Pause)> Jobs,
    ImmutableArray<NodeView> Nodes,
    CalendarCatalogue Calendars,
    PauseRules PauseRules
)
{
    public IReadOnlyDictionary<JobId, DateTimeOffset> CooldownEndsByJob { get; init; } =
        ImmutableDictionary<JobId, DateTimeOffset>.Empty;

    public static ForecastInput FromViews(
        IReadOnlyCollection<JobView> jobs,
        ImmutableArray<NodeView> nodes,
        CalendarCatalogue calendars,
        ImmutableArray<PauseRule> pauses
    ) =>
        new(
            jobs.Where(job => job.QuarantineReason is null)
                .ToDictionary(
                    job => job.Definition.Name,
                    job => (job.Definition, job.Pause is { Rule: null } ? job.Pause : null)
                ),
            nodes,
            calendars,
            new PauseRules(0, pauses)
        )
        {
            CooldownEndsByJob = jobs.Where(job => job.CooldownUntil is not null)
                .ToDictionary(job => job.Definition.Name, job => job.CooldownUntil!.Value),
        };

    /// <summary>Simulates the steps. As in a real change, a step is skipped if its job has been modified
    /// since.</summary>
    public ForecastInput WithStepsApplied(IEnumerable<ChangeStep> steps)
    {
        var jobs = Jobs.ToDictionary();
        var nodes = Nodes;
        var calendars = Calendars;
        var pauses = PauseRules;
        foreach (var step in steps)
        {
            switch (step)
            {
                case ChangeStep.Job x
                    when jobs.GetValueOrDefault(x.Name) is var job && Equals(job.Definition, x.Before):
                    if (x.After is null)
                        jobs.Remove(x.Name);
                    else
                        jobs[x.Name] = (x.After, x.Before is null ? x.PauseAtDeletion : job.Pause);
                    break;
                case ChangeStep.JobPause x
                    when jobs.TryGetValue(x.Name, out var job) && (x.Before is null || x.MatchesBefore(job.Pause)):
                    jobs[x.Name] = (job.Definition, x.After);
                    break;
                case ChangeStep.LabelPause x:
                    pauses = x.After is { } held
                        ? pauses.With(new PauseRule(x.Label, held.Reason, held.By, held.At, held.Until))
                        : pauses.Without(x.Id);
                    break;
                case ChangeStep.Calendar x:
                    calendars = calendars.WithChanges(0, x.After is null ? [] : [x.After], [x.Name]);
                    break;
                case ChangeStep.NodeDrain x:
                    var drain = x.After is null ? null : new Drain(x.Node, x.After.Reason, x.After.By, x.After.At);
                    nodes = [.. nodes.Select(node => node.Name == x.Node ? node with { Drain = drain } : node)];
                    break;
            }
        }

        return this with
        {
            Jobs = jobs,
            Nodes = nodes,
            Calendars = calendars,
            PauseRules = pauses,
        };
    }
}
