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
        var until = body["until"] is { } text ? ParseUntilField(text, problems) : null;
        var note = new OperatorNote(body["reason"] ?? "", body["by"] ?? "", until);
        var now = request.HttpContext.RequestServices.GetRequiredService<TimeProvider>().GetUtcNow();
        RefusalException.ThrowIfAny([.. note.Validate(now), .. problems]);
        return new NoteBody(note, body);
    }

    private static DateTimeOffset? ParseUntilField(string text, List<Problem> problems)
    {
        // Truncate to milliseconds, the journal's precision.
        if (Instants.TryParseInSafeRange(text, out var until))
            return until.AddTicks(-(until.Ticks % TimeSpan.TicksPerMillisecond));
        var message = $"must be an RFC 3339 time, not '{Excerpt.TruncateForErrorMessage(text)}'";
        problems.Add(new Problem("until", message, "2026-11-24T18:00:00Z"));
        return null;
    }
}
