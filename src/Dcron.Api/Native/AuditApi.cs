using System.Text;
using System.Text.Json;
using Dcron.Actors.Client;
using Dcron.Api.Description;
using Dcron.Api.Http;
using Dcron.Api.Native.Bulk;
using Dcron.Application.Audit;
using Dcron.Core.Audit;

namespace Dcron.Api.Native;

/// <summary>Endpoints that list and export the audit log.</summary>
internal static class AuditApi
{
    private const string CursorScope = "audit",
        CsvMediaType = "text/csv";

    private static readonly string[] ExportFormats = ["jsonl", "csv"];

    private static readonly Parameter[] FilterParameters =
    [
        Parameter.FreeText("who", "Filter by caller name or token id.", "deploy"),
        Parameter.FreeText(
            "action",
            "Filter by action, such as `job.put`. `job` matches every action that starts with `job.`.",
            "job"
        ),
        Parameter.FreeText("thing", "Filter by resource, such as `job/backup` or `node/host2`.", "job/backup"),
        Parameter.Choice("outcome", "Filter by outcome.", Enum.GetNames<AuditOutcome>()),
        Parameter.Time("from", "Start of the time range, inclusive.", "2026-11-23T00:00:00Z"),
        Parameter.Time("to", "End of the time range, exclusive.", "2026-11-25T00:00:00Z"),
    ];

    private static readonly ApiProblem AuditDisabledProblem = new(
        ProblemKind.ClusterRefused,
        "The audit log is disabled on this node. Start it with dcron.audit.mode = on."
    );

    public static void Map(IEndpointRouteBuilder api)
    {
        api.MapGet("/audit", ListAsync)
            .Needs(Right.Administer)
            .Describe(
                "listAudit",
                "Lists audit log entries, newest first. A page may have fewer than `limit` items; continue until `next` is null."
            )
            .WithParameters([.. FilterParameters, Parameter.Limit, Parameter.Cursor])
            .ReturnsList("AuditEntry")
            .ReturnsProblems(ProblemKind.ClusterRefused);
        api.MapGet("/audit:export", ExportAsync)
            .Needs(Right.Administer)
            .Describe(
                "exportAudit",
                "Exports all matching entries, one per line, newest first. The connection is aborted if the store fails midway."
            )
            .WithParameters([
                .. FilterParameters,
                Parameter.Choice("format", "The output format. Defaults to `jsonl`.", ExportFormats),
            ])
            .Returns(200, "AuditEntry", type: JobsBulkApi.NdjsonMediaType)
            .Returns(200, "AuditCsv", type: CsvMediaType)
            .ReturnsProblems(ProblemKind.ClusterRefused);
        api.MapGet("/jobs/{name}/audit", ListForJobAsync)
            .Needs(Right.See)
            .Describe(
                "listJobAudit",
                "Lists the job's audit log entries, newest first. Only administrators see addresses, token ids and denied requests."
            )
            .WithParameters(Parameter.Limit, Parameter.Cursor)
            .ReturnsList("AuditEntry")
            .ReturnsProblems(ProblemKind.JobNotFound, ProblemKind.ClusterRefused);
    }

    private static async Task<IResult> ListAsync(HttpContext http, AuditReader audit)
    {
        var (query, wanted) = ReadFilters(http, "limit", "cursor");
        var position = query.GetCursorPosition(CursorScope);
        var limit = query.GetNumber("limit", Parameter.DefaultLimit, 1, Parameter.MaxLimit);
        return ValidateQueryAndAuditEnabled(query, audit)
            ?? ToListResponse(http, await audit.ListAsync(wanted, position, limit, http.RequestAborted));
    }

    private static async Task<IResult> ListForJobAsync(
        HttpContext http,
        string name,
        AuditReader audit,
        IDcronClient client
    )
    {
        var query = new QueryReader(http.Request, "limit", "cursor");
        var position = query.GetCursorPosition(CursorScope);
        var limit = query.GetNumber("limit", Parameter.DefaultLimit, 1, Parameter.MaxLimit);
        if ((PathNames.Validate(name, out JobId job) ?? ValidateQueryAndAuditEnabled(query, audit)) is { } refusal)
            return refusal;
        if (await client.FindJobAsync(job, http.RequestAborted) is null)
            return ApiProblem.NotFound(job);
        return ToListResponse(http, await audit.ListForJobAsync(job, position, limit, http.RequestAborted));
    }

    private static async Task<IResult> ExportAsync(HttpContext http, AuditReader audit)
    {
        var (query, wanted) = ReadFilters(http, "format");
        var format = query.GetChoice("format", ExportFormats) ?? ExportFormats[0];
        if (ValidateQueryAndAuditEnabled(query, audit) is { } refusal)
            return refusal;

        // Read a page first, so that a store outage returns an error instead of an empty file.
        var cancel = http.RequestAborted;
        var csv = format == "csv";
        var page = await audit.ListAsync(wanted, null, Parameter.MaxLimit, cancel);
        var contentType = csv ? CsvMediaType + "; charset=utf-8" : JobsBulkApi.NdjsonMediaType;
        return Results.Stream(WriteAsync, contentType, "audit." + format);

        async Task WriteAsync(Stream body)
        {
            for (var head = csv ? AuditCsv.HeaderLine : ""; ; head = "")
            {
                var lines = page.Items.Select(entry =>
                    csv
                        ? AuditCsv.FormatLine(entry)
                        : JsonSerializer.Serialize(ToResponse(entry), ApiJson.Writer<AuditEntryResponse>()) + "\n"
                );
                await body.WriteAsync(Encoding.UTF8.GetBytes(head + string.Concat(lines)), cancel);
                if (page.Next is null)
                    return;
                page = await audit.ListAsync(wanted, page.Next, Parameter.MaxLimit, cancel);
            }
        }
    }

    private static (QueryReader Query, AuditQuery Wanted) ReadFilters(HttpContext http, params string[] more)
    {
        var query = new QueryReader(http.Request, [.. FilterParameters.Select(filter => filter.Name), .. more]);
        var wanted = new AuditQuery
        {
            Who = GetNonEmpty("who"),
            Action = GetNonEmpty("action"),
            Thing = GetNonEmpty("thing"),
            Outcome = query.GetChoice("outcome", Enum.GetNames<AuditOutcome>()) is { } outcome
                ? Enum.Parse<AuditOutcome>(outcome)
                : null,
            From = query.GetTime("from"),
            To = query.GetTime("to"),
        };
        if (wanted.From > wanted.To)
            query.AddError("from", "must not be after 'to'");
        return (query, wanted);

        string? GetNonEmpty(string name) => query.GetText(name) is { Length: > 0 } text ? text : null;
    }

    private static ApiProblem? ValidateQueryAndAuditEnabled(QueryReader query, AuditReader audit) =>
        query.ValidationError ?? (audit.IsEnabled ? null : AuditDisabledProblem);

    private static IResult ToListResponse(HttpContext http, Page<AuditEntry> page) =>
        JsonReply.CreateList(
            page.Items.Select(ToResponse),
            page.Next is null ? null : Cursor.EncodeForFilteredList(http, CursorScope, page.Next)
        );

    private static AuditEntryResponse ToResponse(AuditEntry entry) =>
        new(
            entry.Id,
            entry.At.UtcDateTime,
            entry.Who.Name,
            entry.Who.Kind,
            entry.Who.TokenId,
            entry.Who.From,
            entry.Who.Door,
            entry.Node,
            entry.Action,
            entry.Thing,
            entry.Outcome.ToString(),
            entry.Detail,
            entry.Count,
            entry.Labels,
            entry.RevisionBefore,
            entry.RevisionAfter,
            entry.Before is null ? null : JsonElement.Parse(entry.Before),
            entry.After is null ? null : JsonElement.Parse(entry.After)
        );
}
