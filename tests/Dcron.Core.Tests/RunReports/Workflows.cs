using System.Text.Json;
using Dcron.Core.Documents;
using Dcron.Core.History;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;
using Dcron.Core.RunReports;
using Dcron.Core.Schedules;

namespace Dcron.Core.Tests.RunReports;

/// <summary>Builds jobs from a compact notation: <c>a b:a c:a,b</c> is three jobs, with upstream jobs after the
/// colon.</summary>
internal static class Workflows
{
    public const string Diamond = "top left:top right:top join:left,right";

    public static readonly DateTimeOffset Due = DateTimeOffset.Parse("2026-03-02T03:00:00Z");

    public static List<JobView> ParseViews(string text)
    {
        var jobs = text.Split(' ')
            .Select(one => one.Split(':'))
            .Select(parts => Job(parts[0], parts.ElementAtOrDefault(1)?.Split(',')))
            .ToList();
        return jobs.ConvertAll(job =>
            job with
            {
                Dependents = [.. jobs.Where(other => DependsOn(other, job)).Select(other => other.Definition.Name)],
            }
        );
    }

    public static VisibleJobGraph ParseChains(string text, string hidden = "")
    {
        var jobs = ParseViews(text)
            .Where(job => job.Definition.Name.Value != hidden)
            .ToDictionary(job => job.Definition.Name);
        return new VisibleJobGraph(name => jobs.GetValueOrDefault(name));
    }

    public static DueFate Failed(string job, string reason, int day = 0) =>
        CreateFate(job, Fate.Failed, DueTimeOutcome.Failed, reason, day);

    public static DueFate Blocked(string job, string by, int day = 0) =>
        CreateFate(job, Fate.NeverRan, DueTimeOutcome.Skipped, $"after: '{by}' failed, so '{job}' did not run", day);

    private static DueFate CreateFate(string job, Fate fate, DueTimeOutcome outcome, string reason, int day) =>
        new(
            JobId.Parse(job),
            fate,
            new AccountingEntry(
                Due.AddDays(day),
                outcome,
                reason,
                null,
                ExecutionId.Scheduled(JobId.Parse(job), Due.AddDays(day))
            )
        );

    private static bool DependsOn(JobView job, JobView parent) =>
        job.Definition.Schedule is AfterSchedule after && after.Jobs.Contains(parent.Definition.Name);

    private static JobView Job(string name, string[]? parents)
    {
        var after = parents is null ? null : new { jobs = parents };
        var document = new
        {
            schedule = after is null ? "0 3 * * *" : null,
            after,
            work = new { kind = "noop" },
        };
        Assert.True(
            JobDocument.TryRead(
                JsonSerializer.SerializeToElement(document),
                JobId.Parse(name),
                out var job,
                out var wrong
            ),
            string.Join(' ', wrong)
        );
        return new JobView(job, 1, Due.AddDays(-9), Due.AddDays(-9), null, Due, [], [], []);
    }
}
