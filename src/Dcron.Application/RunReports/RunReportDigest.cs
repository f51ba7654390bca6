using System.Text.Encodings.Web;
using Dcron.Actors.Audit;
using Dcron.Application.Audit;

namespace Dcron.Application.RunReports;

/// <summary>The run report as an email digest.</summary>
public sealed record RunReportDigest(string Subject, string Text, string Html, bool IsAllClear)
{
    /// <summary>
    /// Works on a node of any role. The content is masked as for a viewer, so no variable or header value is emailed.
    /// </summary>
    /// <param name="audit">If null, the authors of edits are not named.</param>
    /// <param name="site">The cluster's public URL. If null, the digest has no links.</param>
    public static async Task<RunReportDigest> CreateAsync(
        IDcronClient client,
        IAudit? audit,
        IAlertClient? alerts,
        RunReportQuery question,
        Uri? site,
        TimeProvider clock,
        CancellationToken cancel
    )
    {
        var jobs = new List<JobView>();
        for (var more = true; more; )
        {
            var page = await client.ListJobsAsync(jobs.LastOrDefault()?.Definition.Name, 1000, cancel);
            jobs.AddRange(page.Items);
            more = page is { Next: not null, Items.IsEmpty: false };
        }

        JobAuditSource? edits = audit is null
            ? null
            : (job, cursor, limit, stop) =>
                audit.ListAsync(
                    new AuditQuery { Thing = AuditObserver.JobResourcePrefix + job.Value },
                    cursor,
                    limit,
                    stop
                );
        var reader = new RunReportReader(client, edits, clock)
        {
            DueTimeCountTimeout = TimeSpan.FromMinutes(2),
            MaskSecrets = true,
            AlertClient = alerts,
        };
        var readModel = JobReadModel.Create(jobs, 0, complete: true, staleSince: null);
        var report = await reader.ReadAsync(question, readModel, cancel);
        var subject = RunReportText.FormatSubject(report);
        return new(subject, RunReportText.Render(report, site), RunReportHtml.Render(report, site), report.IsAllClear);
    }

    public static string GetPermalink(Uri site, RunReportQuery question) =>
        $"{site.AbsoluteUri.TrimEnd('/')}/{GetPagePath(question.Window.UtcRangeText, question.Label?.ToString(), question.Owner)}";

    public static string GetPagePath(string? when, string? label, string? owner)
    {
        KeyValuePair<string, string?>[] parts = [new("when", when), new("label", label), new("owner", owner)];
        var given = parts
            .Where(part => !string.IsNullOrWhiteSpace(part.Value))
            .Select(part => $"{part.Key}={UrlEncoder.Default.Encode(part.Value!)}");
        return $"night?{string.Join('&', given)}".TrimEnd('?');
    }
}
