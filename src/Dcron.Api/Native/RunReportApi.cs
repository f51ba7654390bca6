using System.Text.Json.Serialization;
using Dcron.Actors.Alerts;
using Dcron.Api.Description;
using Dcron.Api.Http;
using Dcron.Api.Views;
using Dcron.Application.Audit;
using Dcron.Application.RunReports;
using Dcron.Core.RunReports;
using Dcron.Core.Schedules;

namespace Dcron.Api.Native;

/// <summary>Endpoints for the run report and for reruns of its failed due times.</summary>
internal static class RunReportApi
{
    public static readonly Parameter LabelParameter = Parameter.FreeText(
        "label",
        "Filter jobs by label, as `name=value`.",
        "team=billing"
    );

    private const string ExampleDueTime = "backup.20261124T070000Z";

    private static readonly string[] OutputFormats = ["json", "text", "html"];
    private static readonly JsonSerializerOptions StrictJsonOptions = new(JsonSerializerDefaults.Web)
    {
        UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,
    };

    public static void Map(IEndpointRouteBuilder api)
    {
        api.MapGet("/night", ShowAsync)
            .Needs(Right.See)
            .Describe(
                "showNight",
                "Returns the run report: the outcomes of all due times in a time window, with failures grouped by root cause."
            )
            .WithParameters(
                Parameter.FreeText(
                    "when",
                    $"The time window, such as {RunReportWindow.ExampleRangesText}. Defaults to last night, 18:00 to 09:00.",
                    "since friday"
                ),
                Parameter.FreeText("timezone", "The IANA time zone for `when`. Defaults to UTC.", "Europe/Berlin"),
                LabelParameter,
                Parameter.FreeText("owner", "Filter jobs by the owner's name or email address.", "ada@example.org"),
                Parameter.Choice(
                    "format",
                    "The output format. `text` and `html` are the two versions of the email digest.",
                    OutputFormats
                )
            )
            .Returns(200, "Night")
            .Returns(200, "NightLetter", type: "text/plain")
            .Returns(200, "NightLetter", type: "text/html");
        api.MapPost("/night:rerun", RerunAsync)
            .Needs(Right.Operate)
            .Describe(
                "rerunDueTimes",
                "Reruns due times that failed or did not run, followed by their skipped dependent jobs. Each is accepted or rejected separately."
            )
            .WithBody("RerunRequest")
            .ReturnsList("Rerun");
    }

    public static JobLabel? ReadLabel(QueryReader query)
    {
        if (query.GetText("label") is not { } text)
            return null;
        if (JobLabel.TryParse(text, out var label))
            return label;
        var message = $"must be name=value, not '{Excerpt.TruncateForErrorMessage(text)}'";
        query.AddError("label", message, LabelParameter.Example);
        return null;
    }

    private static async Task<IResult> ShowAsync(
        HttpContext http,
        IDcronClient client,
        IJobProjection jobs,
        AuditReader audit,
        CallerContext access,
        ApiSettings settings,
        TimeProvider clock,
        IAlertClient alerts
    )
    {
        var query = new QueryReader(http.Request, "when", "timezone", "label", "owner", "format");
        var label = ReadLabel(query);
        var format = query.GetChoice("format", OutputFormats);
        var name = query.GetText("timezone") ?? "UTC";
        var isSafe = name.Length < 100 && name.All(c => char.IsAsciiLetterOrDigit(c) || c is '/' or '_' or '-' or '+');
        var zone = isSafe ? TimeZones.FindForDisplay(name) : null;
        if (zone is null)
            query.AddError(
                "timezone",
                $"must be an IANA time zone, not '{Excerpt.TruncateForErrorMessage(name)}'",
                "Europe/Berlin"
            );
        var windowText = query.GetText("when") ?? "";
        var now = clock.GetUtcNow();
        if (!RunReportWindow.TryParse(windowText, now, zone ?? ZoneClock.Utc, out var window, out var problem))
            query.AddError("when", problem);
        if (query.ValidationError is { } refusal)
            return refusal;

        var question = new RunReportQuery(window!)
        {
            Label = label,
            Owner = query.GetText("owner") is { Length: > 0 } owner ? owner : null,
        };
        var cancel = http.RequestAborted;
        var reader = new RunReportReader(client, audit.ListForJobAsync, clock) { AlertClient = alerts };
        var report = await reader.ReadAsync(question, await jobs.GetSyncedWithSchedulerAsync(cancel), cancel);
        return format switch
        {
            "text" => Results.Text(RunReportText.Render(report, settings.PublicUrl), "text/plain; charset=utf-8"),
            "html" => Results.Text(RunReportHtml.Render(report, settings.PublicUrl), "text/html; charset=utf-8"),
            _ => JsonReply.Create(report.ToResponse()),
        };
    }

    private static async Task<IResult> RerunAsync(HttpContext http, RerunService repair)
    {
        if (QueryReader.ValidateNoParameters(http.Request) is { } refusal)
            return refusal;
        using var body = await JsonBody.ReadAsync(http.Request);
        if (body.Error is { } badBody)
            return badBody;

        var problems = new List<Problem>();
        var (dueTimes, by) = ReadRerunRequest(body.Root, problems);
        if (problems.Count > 0)
            return ApiProblem.InvalidDocument(problems);
        var reruns = await repair.RunAsync(dueTimes, by, http.RequestAborted);
        return JsonReply.CreateList(reruns.Select(rerun => rerun.ToResponse()));
    }

    private static (List<ExecutionId> DueTimes, string By) ReadRerunRequest(JsonElement body, List<Problem> problems)
    {
        try
        {
            var asked = body.Deserialize<RerunRequest>(StrictJsonOptions);
            var found = new List<ExecutionId>();
            if (asked?.DueTimes?.Length is not (> 0 and <= RunReportGroup.MaxRerunTargets))
            {
                var message = $"must list 1 to {RunReportGroup.MaxRerunTargets} due times";
                problems.Add(new Problem("dueTimes", message, $"[\"{ExampleDueTime}\"]"));
            }
            foreach (var (i, text) in (asked?.DueTimes ?? []).Take(RunReportGroup.MaxRerunTargets).Index())
            {
                if (ExecutionId.TryParse(text, out var id))
                    found.Add(id);
                else
                    problems.Add(new Problem($"dueTimes[{i}]", "must be a job name and a due time", ExampleDueTime));
            }

            var by = asked?.By ?? "";
            problems.AddRange(OperatorNote.ValidateLine("by", by, OperatorNote.MaxAuthorLength, "ada@example.org"));
            return (found, by);
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            var field = Excerpt.TruncateForErrorMessage((e as JsonException)?.Path?.TrimStart('$', '.') ?? "");
            var message = "is not valid; the body must have 'dueTimes', a list of strings, and may have 'by'";
            problems.Add(new Problem(field, message, $"{{\"dueTimes\": [\"{ExampleDueTime}\"]}}"));
            return ([], "");
        }
    }

    private sealed record RerunRequest(string?[]? DueTimes, string? By);
}
