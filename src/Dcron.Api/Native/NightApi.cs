using System.Text.Json;
using System.Text.Json.Serialization;
using Dcron.Actors.Alerts;
using Dcron.Actors.Client;
using Dcron.Actors.Projection;
using Dcron.Api.Description;
using Dcron.Api.Http;
using Dcron.Api.Views;
using Dcron.Application.Access;
using Dcron.Application.Audit;
using Dcron.Application.Night;
using Dcron.Core.Definitions;
using Dcron.Core.Identity;
using Dcron.Core.Night;
using Dcron.Core.Schedules;

namespace Dcron.Api.Native;

/// <summary>Endpoints for the run report and for reruns of its failed due times.</summary>
internal static class NightApi
{
    public static readonly Parameter Label = Parameter.OfText("label", "Filter jobs by label, as `name=value`.", "team=billing");

    private const string Example = "backup.20261124T070000Z";

    private static readonly string[] Formats = ["json", "text", "html"];
    private static readonly JsonSerializerOptions Strict = new(JsonSerializerDefaults.Web) { UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow };

    public static void Map(IEndpointRouteBuilder api)
    {
        api.MapGet("/night", ShowAsync).Needs(Right.See)
            .Describe("showNight", "Returns the run report: the outcomes of all due times in a time window, with failures grouped by root cause.")
            .Takes(
                Parameter.OfText("when", $"The time window, such as {NightWindow.Examples}. Defaults to last night, 18:00 to 09:00.", "since friday"),
                Parameter.OfText("timezone", "The IANA time zone for `when`. Defaults to UTC.", "Europe/Berlin"),
                Label,
                Parameter.OfText("owner", "Filter jobs by the owner's name or email address.", "ada@example.org"),
                Parameter.Word("format", "The output format. `text` and `html` are the two versions of the email digest.", Formats))
            .Answers(200, "Night")
            .Answers(200, "NightLetter", type: "text/plain")
            .Answers(200, "NightLetter", type: "text/html");
        api.MapPost("/night:rerun", RerunAsync).Needs(Right.Operate)
            .Describe("rerunDueTimes",
                "Reruns due times that failed or did not run, followed by their skipped dependent jobs. Each is accepted or rejected separately.")
            .Body("RerunRequest")
            .AnswersList("Rerun");
    }

    public static JobLabel? ReadLabel(QueryReader query)
    {
        if (query.Text("label") is not { } text) return null;
        if (JobLabel.TryParse(text, out var label)) return label;
        query.Wrong("label", $"must be name=value, not '{Excerpt.Of(text)}'", Label.Example);
        return null;
    }

    private static async Task<IResult> ShowAsync(
        HttpContext http, IDcronClient client, IJobProjection jobs, AuditReader audit, CallerContext access, ApiSettings settings, TimeProvider clock,
        IAlertClient alerts)
    {
        var query = new QueryReader(http.Request, "when", "timezone", "label", "owner", "format");
        var (label, format, name) = (ReadLabel(query), query.Word("format", Formats), query.Text("timezone") ?? "UTC");
        var zone = name.Length < 100 && name.All(c => char.IsAsciiLetterOrDigit(c) || c is '/' or '_' or '-' or '+') ? TimeZones.Find(name) : null;
        if (zone is null) query.Wrong("timezone", $"must be an IANA time zone, not '{Excerpt.Of(name)}'", "Europe/Berlin");
        if (!NightWindow.TryParse(query.Text("when") ?? "", clock.GetUtcNow(), zone ?? TimeZoneInfo.Utc, out var window, out var problem))
            query.Wrong("when", problem);
        if (query.Refusal is { } refusal) return refusal;

        var question = new NightQuestion(window!) { Label = label, Owner = query.Text("owner") is { Length: > 0 } owner ? owner : null };
        var cancel = http.RequestAborted;
        var reader = new NightReader(client, audit.ListOfJobAsync, clock) { IsLimited = access.Caller is { IsLimited: true }, Alerts = alerts };
        var report = await reader.ReadAsync(question, await jobs.LatestAsync(cancel), cancel);
        return format switch
        {
            "text" => Results.Text(NightText.Of(report, settings.PublicUrl), "text/plain; charset=utf-8"),
            "html" => Results.Text(NightHtml.Of(report, settings.PublicUrl), "text/html; charset=utf-8"),
            _ => JsonAnswer.Of(report.ToResponse()),
        };
    }

    private static async Task<IResult> RerunAsync(HttpContext http, NightRepair repair)
    {
        if (QueryReader.RefuseAny(http.Request) is { } refusal) return refusal;
        using var body = await JsonBody.ReadAsync(http.Request);
        if (body.Refusal is { } badBody) return badBody;

        var problems = new List<Problem>();
        var (dueTimes, by) = Read(body.Root, problems);
        if (problems.Count > 0) return ApiProblem.InvalidDocument(problems);
        return JsonAnswer.List((await repair.RunAsync(dueTimes, by, http.RequestAborted)).Select(rerun => rerun.ToResponse()));
    }

    private static (List<ExecutionId> DueTimes, string By) Read(JsonElement body, List<Problem> problems)
    {
        try
        {
            var (asked, found) = (body.Deserialize<RerunRequest>(Strict), new List<ExecutionId>());
            if (asked?.DueTimes?.Length is not (> 0 and <= NightGroup.MaxReruns))
                problems.Add(new Problem("dueTimes", $"must list 1 to {NightGroup.MaxReruns} due times", $"[\"{Example}\"]"));
            foreach (var (i, text) in (asked?.DueTimes ?? []).Take(NightGroup.MaxReruns).Index())
            {
                if (ExecutionId.TryParse(text, out var id)) found.Add(id);
                else problems.Add(new Problem($"dueTimes[{i}]", "must be a job name and a due time", Example));
            }

            problems.AddRange(OperatorNote.LineProblems("by", asked?.By ?? "", OperatorNote.LongestBy, "ada@example.org"));
            return (found, asked?.By ?? "");
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            var field = Excerpt.Of((e as JsonException)?.Path?.TrimStart('$', '.') ?? "");
            problems.Add(new Problem(
                field, "is not valid; the body must have 'dueTimes', a list of strings, and may have 'by'", $"{{\"dueTimes\": [\"{Example}\"]}}"));
            return ([], "");
        }
    }

    private sealed record RerunRequest(string?[]? DueTimes, string? By);
}
