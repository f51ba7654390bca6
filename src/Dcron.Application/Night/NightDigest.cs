using System.Text.Encodings.Web;
using Dcron.Actors.Alerts;
using Dcron.Actors.Audit;
using Dcron.Actors.Client;
using Dcron.Actors.Projection;
using Dcron.Application.Audit;
using Dcron.Core.Audit;
using Dcron.Core.Jobs;
using Dcron.Core.Night;

namespace Dcron.Application.Night;

/// <summary>The report as a mail.</summary>
/// <param name="IsQuiet">Nothing in it needs a look.</param>
public sealed record NightDigest(string Subject, string Text, string Html, bool IsQuiet)
{
    /// <summary>For a node of any role. It tells what a viewer sees: no value of a variable or header goes into a mail.</summary>
    /// <param name="audit">Null: authors of edits are not named.</param>
    /// <param name="site">Where browsers reach the cluster; null: the letter has no links.</param>
    public static async Task<NightDigest> WriteAsync(
        IDcronClient client, IAudit? audit, IAlertClient? alerts, NightQuestion question, Uri? site, TimeProvider clock, CancellationToken cancel)
    {
        var jobs = new List<JobView>();
        for (var more = true; more;)
        {
            var page = await client.ListJobsAsync(jobs.LastOrDefault()?.Definition.Name, 1000, cancel);
            jobs.AddRange(page.Items);
            more = page is { Next: not null, Items.IsEmpty: false };
        }

        AuditOfJob? edits = audit is null
            ? null
            : (job, cursor, limit, stop) => audit.ListAsync(new AuditQuery { Thing = AuditObserver.JobPrefix + job.Value }, cursor, limit, stop);
        var reader = new NightReader(client, edits, clock) { Patience = TimeSpan.FromMinutes(2), Masks = true, Alerts = alerts };
        var report = await reader.ReadAsync(question, JobReadModel.Of(jobs, 0, complete: true, staleSince: null), cancel);
        return new NightDigest(NightText.Subject(report), NightText.Of(report, site), NightHtml.Of(report, site), report.IsQuiet);
    }

    /// <summary>The page of the same report, on whatever day the link is followed.</summary>
    public static string Link(Uri site, NightQuestion question) =>
        $"{site.AbsoluteUri.TrimEnd('/')}/{Address(question.Window.Exact, question.Label?.ToString(), question.Owner)}";

    public static string Address(string? when, string? label, string? owner)
    {
        KeyValuePair<string, string?>[] parts = [new("when", when), new("label", label), new("owner", owner)];
        var given = parts.Where(part => !string.IsNullOrWhiteSpace(part.Value)).Select(part => $"{part.Key}={UrlEncoder.Default.Encode(part.Value!)}");
        return $"night?{string.Join('&', given)}".TrimEnd('?');
    }
}
