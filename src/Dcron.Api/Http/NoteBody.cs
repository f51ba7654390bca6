namespace Dcron.Api.Http;

/// <summary>The optional body of a request that carries an <see cref="OperatorNote"/>.</summary>
/// <param name="OtherFields">Gives access to the request's other fields.</param>
internal sealed record NoteBody(OperatorNote Note, StringFieldsBody OtherFields)
{
    /// <param name="fields">All fields that the request accepts.</param>
    /// <exception cref="RefusalException">The body is invalid. The exception lists every error.</exception>
    public static async Task<NoteBody> ReadAsync(HttpRequest request, params string[] fields)
    {
        var body = await StringFieldsBody.ReadAsync(request, fields);
        if (body.Error is { } refusal)
            throw new RefusalException(refusal.Kind, refusal.Detail) { FieldErrors = refusal.FieldErrors };
        var problems = new List<Problem>();
        var note = new OperatorNote(
            body["reason"] ?? "",
            body["by"] ?? "",
            body["until"] is { } until ? ParseUntilField(until, problems) : null
        );
        RefusalException.ThrowIfAny([
            .. note.Validate(request.HttpContext.RequestServices.GetRequiredService<TimeProvider>().GetUtcNow()),
            .. problems,
        ]);
        return new NoteBody(note, body);
    }

    private static DateTimeOffset? ParseUntilField(string text, List<Problem> problems)
    {
        // Truncate to milliseconds, the journal's precision.
        if (Instants.TryParseInSafeRange(text, out var until))
            return until.AddTicks(-(until.Ticks % TimeSpan.TicksPerMillisecond));
        problems.Add(
            new Problem(
                "until",
                $"must be an RFC 3339 time, not '{Excerpt.TruncateForErrorMessage(text)}'",
                "2026-11-24T18:00:00Z"
            )
        );
        return null;
    }
}
