using Dcron.Core.Calendars;
using Dcron.Core.Definitions;
using Dcron.Core.Documents;
using Dcron.Core.Identity;

namespace Dcron.Core.Changes;

/// <summary>A bulk change request from the API. Each action accepts only its own members.</summary>
public sealed record ChangeRequest(string Action)
{
    private const int MaxNamedJobs = 50_000;

    private static readonly Dictionary<string, Right> RightsByAction = new()
    {
        ["edit"] = Right.Edit,
        ["pause"] = Right.Operate,
        ["resume"] = Right.Operate,
        ["delete"] = Right.Edit,
        ["spread"] = Right.Edit,
        ["calendar"] = Right.EditAll,
        ["drain"] = Right.Administer,
    };

    public Right RequiredRight => RightsByAction[Action];

    /// <summary>If null, jobs are selected by <see cref="SearchText"/> and <see cref="Label"/>.</summary>
    public ImmutableArray<JobId>? Jobs { get; private init; }

    public string? SearchText { get; private init; }
    public JobLabel? Label { get; private init; }
    public JobEdit? Edit { get; private init; }
    public DateTimeOffset? SpreadHourStart { get; private init; }
    public CalendarDefinition? Calendar { get; private init; }
    public string? NodeToDrain { get; private init; }
    public string Reason { get; private init; } = "";
    public string RequestedBy { get; private init; } = "";
    public DateTimeOffset? PauseExpiresAt { get; private init; }

    /// <summary>If set, the change is applied only if the proposal still has this
    /// <see cref="Proposal.ComputeFingerprint"/>.</summary>
    public string? ExpectedFingerprint { get; private init; }

    public static bool TryRead(
        JsonElement root,
        DateTimeOffset now,
        [NotNullWhen(true)] out ChangeRequest? request,
        out IReadOnlyList<Problem> problems
    )
    {
        const string example = """{"action": "pause", "jobs": ["backup"]}""";
        var read = JsonObjectReader.ReadDocument(root, example, document => Read(document, now), out problems);
        request = problems.Count == 0 ? read : null;
        return request is not null;
    }

    private static ChangeRequest? Read(JsonObjectReader document, DateTimeOffset now)
    {
        var word = new TextRule(256);
        var note = new TextRule(int.MaxValue, AllowsLineBreaks: true, AllowsEmpty: true);
        if (document.ReadString("action", word) is not { } action || !RightsByAction.ContainsKey(action))
        {
            document.AddProblem("action", $"must be one of {string.Join(", ", RightsByAction.Keys)}", "edit");
            return null;
        }

        var request = new ChangeRequest(action)
        {
            RequestedBy = document.ReadString("by", note) ?? "",
            ExpectedFingerprint = document.ReadString("fingerprint", word),
            Reason = action is "pause" or "drain" ? document.ReadString("reason", note) ?? "" : "",
            PauseExpiresAt =
                action is "pause" && document.ReadInstant("until") is { } end
                    ? DateTimeOffset.FromUnixTimeMilliseconds(end.ToUnixTimeMilliseconds())
                    : null,
            Edit =
                HasRequiredMember("edit", "set") && document.ReadObject("set", JobEdit.Example) is { } set
                    ? JobEdit.Read(set)
                    : null,
            SpreadHourStart = HasRequiredMember("spread", "hour") ? document.ReadInstant("hour") : null,
            Calendar = HasRequiredMember("calendar", "calendar") ? ReadCalendar(document) : null,
            NodeToDrain = HasRequiredMember("drain", "node") ? document.ReadString("node", word) : null,
        };
        var operatorNote = new OperatorNote(request.Reason, request.RequestedBy, request.PauseExpiresAt);
        foreach (var problem in operatorNote.Validate(now))
            document.AddProblem(problem.Field, problem.Message, problem.Example);
        const string hourRule = "must be the start of a one-hour period, on a whole minute and within the next year";
        if (
            request.SpreadHourStart is { } hour
            && (hour < now.AddHours(-1) || hour > now.AddYears(1) || hour.Ticks % TimeSpan.TicksPerMinute != 0)
        )
            document.AddProblem("hour", hourRule);
        if (action is not ("calendar" or "drain"))
            request = ReadJobSelection(request, document);
        document.ReportUnknownMembers();
        return request;

        bool HasRequiredMember(string forAction, string member)
        {
            if (action == forAction && !document.HasMember(member))
                document.AddProblem(member, "is missing");
            return action == forAction && document.HasMember(member);
        }
    }

    // The request must select jobs in exactly one way, so that an omitted filter cannot select all jobs by accident.
    private static ChangeRequest ReadJobSelection(ChangeRequest request, JsonObjectReader document)
    {
        const string example = """["backup"]""";
        const string selectionRule = "must be selected in exactly one way: by name, with q and label, or with all";
        bool[] ways =
        [
            document.HasMember("jobs"),
            document.HasMember("q") || document.HasMember("label"),
            document.ReadBoolean("all") == true,
        ];
        if (ways.Count(isUsed => isUsed) != 1)
            document.AddProblem("jobs", selectionRule, example);
        var names = document.ReadStrings("jobs", MaxNamedJobs, new TextRule(4 * JobId.MaxLength, "backup"), example);
        var jobs = ImmutableArray.CreateBuilder<JobId>();
        foreach (var (i, name) in (names ?? []).Index())
        {
            if (JobId.TryParse(name, out var job))
                jobs.Add(job);
            else
                document.AddProblem(
                    $"jobs[{i}]",
                    $"is not a valid job name: expected {JobId.WhyInvalid(name)}",
                    "backup"
                );
        }

        var search = document.ReadString("q", new TextRule(1000, "backup"));
        var text = document.ReadString("label", new TextRule(1200, "team=billing"));
        JobLabel? label = JobLabel.TryParse(text ?? "", out var read) ? read : null;
        if (text is not null && label is null)
            document.AddProblem("label", "must be name=value", "team=billing");
        if (search?.Trim() is "")
            document.AddProblem("q", "must not be blank", "backup");
        return request with { Jobs = names is null ? null : [.. jobs.Distinct()], SearchText = search, Label = label };
    }

    private static CalendarDefinition? ReadCalendar(JsonObjectReader document)
    {
        if (CalendarDocument.TryRead(document.ReadRaw("calendar")!.Value, null, out var calendar, out var problems))
            return calendar;
        foreach (var problem in problems)
            document.AddProblem("calendar", problem.ToString());
        return null;
    }
}
