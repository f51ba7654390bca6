using System.Text;
using System.Text.Json;
using Dcron.Actors.Client;
using Dcron.Api.Description;
using Dcron.Api.Http;
using Dcron.Api.Native.Bulk;
using Dcron.Application.Audit;
using Dcron.Contracts.Errors;
using Dcron.Contracts.Responses;
using Dcron.Core.Audit;
using Dcron.Core.Identity;

namespace Dcron.Api.Native;

/// <summary>Endpoints that list and export the audit log.</summary>
internal static class AuditApi
{
    private const string List = "audit", CsvType = "text/csv";

    private static readonly string[] Formats = ["jsonl", "csv"];

    private static readonly Parameter[] Filters =
    [
        Parameter.OfText("who", "Filter by caller name or token id.", "deploy"),
        Parameter.OfText("action", "Filter by action, such as `job.put`. `job` matches every action that starts with `job.`.", "job"),
        Parameter.OfText("thing", "Filter by resource, such as `job/backup` or `node/host2`.", "job/backup"),
        Parameter.Word("outcome", "Filter by outcome.", Enum.GetNames<AuditOutcome>()),
        Parameter.Time("from", "Start of the time range, inclusive.", "2026-11-23T00:00:00Z"),
        Parameter.Time("to", "End of the time range, exclusive.", "2026-11-25T00:00:00Z"),
    ];

    private static readonly ApiProblem Off = new(ProblemKind.ClusterRefused, "The audit log is disabled on this node. Start it with dcron.audit.mode = on.");

    public static void Map(IEndpointRouteBuilder api)
    {
        api.MapGet("/audit", ListAsync).Needs(Right.Administer)
            .Describe("listAudit", "Lists audit log entries, newest first. A page may have fewer than `limit` items; continue until `next` is null.")
            .Takes([.. Filters, Parameter.Limit, Parameter.Cursor])
            .AnswersList("AuditEntry")
            .Refuses(ProblemKind.ClusterRefused);
        api.MapGet("/audit:export", ExportAsync).Needs(Right.Administer)
            .Describe("exportAudit", "Exports all matching entries, one per line, newest first. The connection is aborted if the store fails midway.")
            .Takes([.. Filters, Parameter.Word("format", "The output format. Defaults to `jsonl`.", Formats)])
            .Answers(200, "AuditEntry", type: JobsBulkApi.LinesType)
            .Answers(200, "AuditCsv", type: CsvType)
            .Refuses(ProblemKind.ClusterRefused);
        api.MapGet("/jobs/{name}/audit", ListOfJobAsync).Needs(Right.See)
            .Describe("listJobAudit", "Lists the job's audit log entries, newest first. Only administrators see addresses, token ids and denied requests.")
            .Takes(Parameter.Limit, Parameter.Cursor)
            .AnswersList("AuditEntry")
            .Refuses(ProblemKind.JobNotFound, ProblemKind.ClusterRefused);
    }

    private static async Task<IResult> ListAsync(HttpContext http, AuditReader audit)
    {
        var (query, wanted) = Read(http, "limit", "cursor");
        var (place, limit) = (query.Place(List), query.Number("limit", Parameter.DefaultLimit, 1, Parameter.MaxLimit));
        return Refusal(query, audit) ?? Answer(http, await audit.ListAsync(wanted, place, limit, http.RequestAborted));
    }

    private static async Task<IResult> ListOfJobAsync(HttpContext http, string name, AuditReader audit, IDcronClient client)
    {
        var query = new QueryReader(http.Request, "limit", "cursor");
        var (place, limit) = (query.Place(List), query.Number("limit", Parameter.DefaultLimit, 1, Parameter.MaxLimit));
        if ((PathNames.Refuse(name, out JobId job) ?? Refusal(query, audit)) is { } refusal) return refusal;
        if (await client.FindJobAsync(job, http.RequestAborted) is null) return ApiProblem.NotFound(job);
        return Answer(http, await audit.ListOfJobAsync(job, place, limit, http.RequestAborted));
    }

    private static async Task<IResult> ExportAsync(HttpContext http, AuditReader audit)
    {
        var (query, wanted) = Read(http, "format");
        var format = query.Word("format", Formats) ?? Formats[0];
        if (Refusal(query, audit) is { } refusal) return refusal;

        // Read the first page before responding, so that a store outage returns an error instead of an empty file.
        var (cancel, csv) = (http.RequestAborted, format == "csv");
        var page = await audit.ListAsync(wanted, null, Parameter.MaxLimit, cancel);
        return Results.Stream(WriteAsync, csv ? CsvType + "; charset=utf-8" : JobsBulkApi.LinesType, "audit." + format);

        async Task WriteAsync(Stream body)
        {
            for (var head = csv ? AuditCsv.Head : ""; ; head = "")
            {
                var lines = page.Items.Select(entry =>
                    csv ? AuditCsv.Line(entry) : JsonSerializer.Serialize(ToResponse(entry), ApiJson.Writer<AuditEntryResponse>()) + "\n");
                await body.WriteAsync(Encoding.UTF8.GetBytes(head + string.Concat(lines)), cancel);
                if (page.Next is null) return;
                page = await audit.ListAsync(wanted, page.Next, Parameter.MaxLimit, cancel);
            }
        }
    }

    private static (QueryReader Query, AuditQuery Wanted) Read(HttpContext http, params string[] more)
    {
        var query = new QueryReader(http.Request, [.. Filters.Select(filter => filter.Name), .. more]);
        var wanted = new AuditQuery
        {
            Who = Given("who"),
            Action = Given("action"),
            Thing = Given("thing"),
            Outcome = query.Word("outcome", Enum.GetNames<AuditOutcome>()) is { } outcome ? Enum.Parse<AuditOutcome>(outcome) : null,
            From = query.Time("from"),
            To = query.Time("to"),
        };
        if (wanted.From > wanted.To) query.Wrong("from", "must not be after 'to'");
        return (query, wanted);

        string? Given(string name) => query.Text(name) is { Length: > 0 } text ? text : null;
    }

    private static ApiProblem? Refusal(QueryReader query, AuditReader audit) => query.Refusal ?? (audit.IsOn ? null : Off);

    private static IResult Answer(HttpContext http, Page<AuditEntry> page) =>
        JsonAnswer.List(page.Items.Select(ToResponse), page.Next is null ? null : Cursor.WriteFiltered(http, List, page.Next));

    private static AuditEntryResponse ToResponse(AuditEntry entry) => new(
        entry.Id, entry.At.UtcDateTime, entry.Who.Name, entry.Who.Kind, entry.Who.TokenId, entry.Who.From, entry.Who.Door, entry.Node, entry.Action,
        entry.Thing, entry.Outcome.ToString(), entry.Detail, entry.Count, entry.Labels, entry.RevisionBefore, entry.RevisionAfter,
        entry.Before is null ? null : JsonElement.Parse(entry.Before), entry.After is null ? null : JsonElement.Parse(entry.After));
}
