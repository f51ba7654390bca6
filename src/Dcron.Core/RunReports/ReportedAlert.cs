using Dcron.Core.Alerts;
using Dcron.Core.Findings;
using Dcron.Core.Jobs;

namespace Dcron.Core.RunReports;

/// <summary>Alerts of one kind and cause that the outcomes in a run report do not show, such as a missed deadline of a
/// run that succeeded.</summary>
/// <param name="IsFiring">False if the alerts have since resolved.</param>
public sealed record ReportedAlert(AlertKind Kind, ImmutableArray<JobId> Jobs, string Cause, bool IsFiring)
{
    /// <summary>With job names in backticks, as in <see cref="RunReportFormatter"/>.</summary>
    public string SummaryText =>
        $"{(IsFiring ? "Firing" : "Resolved")}: "
        + $"{Headline} ({StoredReason.ToDisplayText(Cause).Replace('`', '\'')}).";

    private string Headline =>
        (IsFiring, Kind) switch
        {
            (false, AlertKind.TooLong) => $"{RunReportFormatter.FormatJobNames(Jobs)} took too long",
            (false, AlertKind.Late) => $"{RunReportFormatter.FormatJobNames(Jobs)} started late",
            _ => AlertFormatter.FormatHeadline(
                new Alert(Kind, "", default, "")
                {
                    Reason = StoredReason.HasSkippedNodes(Cause)
                        ? MissReason.NodesSkipped
                        : StoredReason.Classify(Cause),
                },
                RunReportFormatter.FormatJobNames(Jobs),
                isPlural: Jobs.Length > 1
            ),
        };

    /// <param name="history">Alerts of all jobs and times, latest first.</param>
    /// <param name="groups">Failures and skips in these groups are not reported again.</param>
    public static List<ReportedAlert> CollectForReport(
        IEnumerable<JobView> jobs,
        IEnumerable<Alert> history,
        IEnumerable<RunReportGroup> groups,
        RunReportWindow window
    )
    {
        var explained = groups
            .Where(group => group.NeedsAttention)
            .SelectMany(group => group.RootFailures.Concat(group.DownstreamDueTimes))
            .Where(due => due.IsFailure || due.HasMissedNodes)
            .Select(due => due.Job)
            .ToHashSet();
        var breaches = history
            .Where(alert => alert.Kind.IsSlaBreach() && alert.At >= window.From && alert.At < window.To)
            .ToLookup(alert => alert.Subject);
        List<Alert> firing = [],
            resolved = [];
        var alerted = jobs.Where(job =>
            !job.Alerts.IsEmpty || (breaches.Count > 0 && breaches.Contains(job.Definition.Name.Value))
        );
        foreach (var job in alerted.Where(job => !JobFindings.IsIntentionallyStopped(job)))
        {
            var name = job.Definition.Name;
            var open = job
                .Alerts.Where(alert => alert.At < window.To)
                .Select(a => new Alert(AlertKinds.Parse(a.Kind), name.Value, a.At, a.Cause))
                .ToList();

            // A failed job has usually missed its deadline too, which is not a separate problem.
            bool IsSeparateProblem(Alert alert) =>
                !explained.Contains(name)
                || alert.Kind is AlertKind.Late or AlertKind.TooLong or AlertKind.TooShort or AlertKind.Paused;
            firing.AddRange(open.Where(IsSeparateProblem));
            resolved.AddRange(
                breaches[name.Value]
                    .Where(alert => alert.At >= job.CreatedAt && IsSeparateProblem(alert))
                    .ExceptBy(open.Select(alert => alert.Kind), alert => alert.Kind)
            );
        }

        return [.. GroupByKindAndCause(firing, isFiring: true), .. GroupByKindAndCause(resolved, isFiring: false)];
    }

    private static IEnumerable<ReportedAlert> GroupByKindAndCause(List<Alert> alerts, bool isFiring) =>
        from ofKind in alerts.GroupBy(alert => alert.Kind).OrderBy(ofKind => ofKind.Key)
        from same in AlertFormatter.GroupByReason(ofKind)
        let jobs = same.Select(alert => JobId.Parse(alert.Subject))
        select new ReportedAlert(ofKind.Key, [.. jobs], same[0].Cause, isFiring);
}
