namespace Dcron.Api.Native;

/// <summary>A backfill request body. Its values are valid only if there are no problems.</summary>
internal sealed record BackfillRequest(
    DateTimeOffset From,
    DateTimeOffset To,
    int MaxParallel,
    bool DryRun,
    IReadOnlyList<Problem> Problems
)
{
    private static readonly string[] KnownFields = ["from", "to", "maxParallel", "dryRun"];

    public static BackfillRequest Read(JsonElement root)
    {
        var body = JsonObjectReader.OpenFlatRequest(root, KnownFields, SuggestField);
        var from = ReadTime(body, "from");
        var to = ReadTime(body, "to");
        if (body.Problems.Count == 0 && from > to)
            body.AddProblem("from", "must not be after 'to'");
        var maxParallel = body.ReadInteger("maxParallel", 1, Backfill.MaxParallelExecutions, 1) ?? 1;
        var dryRun = body.ReadRaw("dryRun")?.ValueKind;
        if (dryRun is not (null or JsonValueKind.True or JsonValueKind.False))
            body.AddProblem("dryRun", "must be true or false", "true");
        return new BackfillRequest(from, to, maxParallel, dryRun == JsonValueKind.True, body.Problems);
    }

    private static DateTimeOffset ReadTime(JsonObjectReader body, string name)
    {
        const string example = "2026-11-24T07:00:00Z";
        if (body.ReadRaw(name) is not { } value)
            body.AddProblem(name, "is missing", example);
        else if (Instants.TryParseInSafeRange(JsonText.DecodeString(value) ?? "", out var time))
            return time;
        else
            body.AddProblem(name, "must be an RFC 3339 time between 1970 and 9000", example);
        return default;
    }

    private static string SuggestField(string name) =>
        NearestWord.Find(name, KnownFields) is { } near
            ? $"did you mean '{near}'?"
            : $"valid fields: {string.Join(", ", KnownFields)}";
}
