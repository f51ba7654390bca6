using System.Text.Json;

namespace Dcron.Api.Native;

/// <summary>The body of a backfill request.</summary>
/// <param name="Problems">Validation errors. If there are any, the other values are meaningless.</param>
internal sealed record BackfillRequest(
    DateTimeOffset From,
    DateTimeOffset To,
    int MaxParallel,
    bool DryRun,
    IReadOnlyList<Problem> Problems
)
{
    private const int MaxProblems = 20;
    private static readonly string[] KnownFields = ["from", "to", "maxParallel", "dryRun"];

    public static BackfillRequest Read(JsonElement root)
    {
        var problems = new List<Problem>();
        Dictionary<string, JsonElement> members = [];
        foreach (var member in root.EnumerateObject())
        {
            if (GetNameOrNull(member) is not { } name)
                problems.Add(new Problem("", "contains invalid Unicode"));
            else if (!KnownFields.Contains(name))
                problems.Add(new Problem(Excerpt.Shorten(name), "is not a known field; " + SuggestField(name)));
            else if (!members.TryAdd(name, member.Value))
                problems.Add(new Problem(name, "is specified twice; remove one"));
            if (problems.Count == MaxProblems)
                break;
        }

        var from = ReadTime(members, "from", problems);
        var to = ReadTime(members, "to", problems);
        if (problems.Count == 0 && from > to)
            problems.Add(new Problem("from", "must not be after 'to'"));
        return new BackfillRequest(
            from,
            to,
            ReadMaxParallel(members, problems),
            ReadDryRun(members, problems),
            problems
        );
    }

    private static DateTimeOffset ReadTime(Dictionary<string, JsonElement> members, string name, List<Problem> problems)
    {
        const string example = "2026-11-24T07:00:00Z";
        if (!members.TryGetValue(name, out var value) || value.ValueKind == JsonValueKind.Null)
            problems.Add(new Problem(name, "is missing", example));
        else if (
            value.ValueKind == JsonValueKind.String
            && Instants.TryParseInSafeRange(GetStringOrEmpty(value), out var time)
        )
            return time;
        else
            problems.Add(new Problem(name, "must be an RFC 3339 time between 1970 and 9000", example));
        return default;
    }

    private static int ReadMaxParallel(Dictionary<string, JsonElement> members, List<Problem> problems)
    {
        if (!members.TryGetValue("maxParallel", out var value) || value.ValueKind == JsonValueKind.Null)
            return 1;
        if (
            value.ValueKind == JsonValueKind.Number
            && value.TryGetInt32(out var number)
            && number is >= 1 and <= Backfill.ParallelLimit
        )
            return number;
        problems.Add(new Problem("maxParallel", $"must be a whole number from 1 to {Backfill.ParallelLimit}", "1"));
        return 1;
    }

    private static bool ReadDryRun(Dictionary<string, JsonElement> members, List<Problem> problems)
    {
        if (
            !members.TryGetValue("dryRun", out var value)
            || value.ValueKind is JsonValueKind.Null or JsonValueKind.False
        )
            return false;
        if (value.ValueKind == JsonValueKind.True)
            return true;
        problems.Add(new Problem("dryRun", "must be true or false", "true"));
        return false;
    }

    private static string SuggestField(string name) =>
        NearestWord.Find(name, KnownFields) is { } near
            ? $"did you mean '{near}'?"
            : $"valid fields: {string.Join(", ", KnownFields)}";

    // An unpaired surrogate is detected only when the string is decoded.
    private static string GetStringOrEmpty(JsonElement value)
    {
        try
        {
            return value.GetString() ?? "";
        }
        catch (InvalidOperationException)
        {
            return "";
        }
    }

    private static string? GetNameOrNull(JsonProperty member)
    {
        try
        {
            return member.Name;
        }
        catch (InvalidOperationException)
        {
            return null;
        }
    }
}
