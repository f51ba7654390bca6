namespace Dcron.Api.Http;

/// <summary>Reads query parameters. The values are valid only if <see cref="ValidationError"/> is null.</summary>
internal sealed class QueryReader
{
    private readonly HttpContext http;
    private readonly IQueryCollection query;
    private readonly List<Problem> problems = [];

    public QueryReader(HttpRequest request, params string[] known)
        : this(request, [], known) { }

    /// <param name="repeatable">Additional known parameters, which may be repeated.</param>
    public QueryReader(HttpRequest request, IReadOnlyCollection<string> repeatable, params string[] known)
    {
        http = request.HttpContext;
        query = request.Query;
        known = [.. repeatable, .. known];
        foreach (var (name, values) in query)
        {
            if (!known.Contains(name))
                problems.Add(CreateUnknownParameterProblem(name, known));
            else if (values.Count > 1 && !repeatable.Contains(name))
                problems.Add(new Problem(name, "is given more than once"));
        }
    }

    public ApiProblem? ValidationError => problems.Count == 0 ? null : ApiProblem.InvalidQuery(problems);

    public static ApiProblem? ValidateNoParameters(HttpRequest request) =>
        request.QueryString.HasValue ? new QueryReader(request).ValidationError : null;

    public string? GetText(string name) => query.TryGetValue(name, out var values) ? values[0] ?? "" : null;

    public string GetRequiredText(string name, string example)
    {
        if (GetText(name) is { Length: > 0 } text)
            return text;
        AddError(name, "is missing", example);
        return "";
    }

    public int GetNumber(string name, int otherwise, int least, int most)
    {
        if (GetText(name) is not { } text)
            return otherwise;
        var isNumber = int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number);
        if (isNumber && number >= least && number <= most)
            return number;
        var example = otherwise.ToString(CultureInfo.InvariantCulture);
        AddValueError(name, $"a whole number from {least} to {most}", text, example);
        return otherwise;
    }

    /// <summary>Defaults to false.</summary>
    public bool GetFlag(string name)
    {
        if (GetText(name) is not { } text || text == "false")
            return false;
        if (text != "true")
            AddValueError(name, "true or false", text, "true");
        return true;
    }

    /// <summary>Defaults to zero.</summary>
    public TimeSpan GetDurationUpTo(string name, TimeSpan longest)
    {
        if (GetText(name) is not { } text)
            return TimeSpan.Zero;
        if (DurationText.TryParse(text, out var duration) && duration <= longest)
            return duration;
        var expected = $"a duration of at most {DurationText.Format(longest)} ({DurationText.FormatDescription})";
        AddValueError(name, expected, text, "10m");
        return TimeSpan.Zero;
    }

    /// <summary>Returns one of <paramref name="words"/>, ignoring case, or null if the parameter is absent.</summary>
    public string? GetChoice(string name, IReadOnlyList<string> words)
    {
        if (GetText(name) is not { } text)
            return null;
        if (words.FirstOrDefault(word => word.Equals(text, StringComparison.OrdinalIgnoreCase)) is { } known)
            return known;
        AddValueError(name, $"one of {string.Join(", ", words)}", text, example: null);
        return null;
    }

    public DateTimeOffset? GetTime(string name)
    {
        if (GetText(name) is not { } text)
            return null;
        // An unescaped '+' is decoded as a space.
        if (text is [.., ' ', _, _, ':', _, _])
            text = $"{text[..^6]}+{text[^5..]}";
        if (Instants.TryParseInSafeRange(text, out var time))
            return time;
        AddValueError(name, "an RFC 3339 time between 1970 and 9000", text, "2026-11-24T07:00:00Z");
        return null;
    }

    public TimeSpan GetDuration(string name, TimeSpan otherwise, TimeSpan least)
    {
        if (GetText(name) is not { } text)
            return otherwise;
        var isDuration = DurationText.TryParse(text, out var duration);
        if (isDuration && duration >= least && duration.Ticks % TimeSpan.TicksPerSecond == 0)
            return duration;
        var expected = $"a duration of whole seconds, at least {DurationText.Format(least)}";
        AddValueError(name, expected, text, DurationText.Format(otherwise));
        return otherwise;
    }

    public JobId? GetJobId(string name)
    {
        if (GetText(name) is not { } text)
            return null;
        if (JobId.TryParse(text, out var job))
            return job;
        var message = $"'{Excerpt.TruncateForErrorMessage(text)}' is not a valid job name: {JobId.WhyInvalid(text)}";
        AddError(name, message, "nightly-backup");
        return null;
    }

    /// <summary>Like <see cref="GetChoice"/>, for a repeatable parameter.</summary>
    public List<string> GetChoices(string name, IReadOnlyList<string> words)
    {
        var found = new List<string>();
        foreach (var text in query[name])
        {
            if (words.FirstOrDefault(w => w.Equals(text, StringComparison.OrdinalIgnoreCase)) is { } word)
                found.Add(word);
            else
                AddValueError(name, $"one of {string.Join(", ", words)}", text ?? "", words[0]);
        }

        return found;
    }

    /// <summary>Decodes the cursor of <paramref name="list"/>. Null means the first page.</summary>
    public string? GetCursorPosition(string list)
    {
        if (GetText("cursor") is not { } text)
            return null;
        if (Cursor.TryDecode(list, text, out var place))
            return place;
        if (Cursor.Decrypt(http, list, text) is { } decrypted)
            return decrypted;
        var message =
            "must be the 'next' value from a previous page of the same list; omit it to start from the first page";
        AddError("cursor", message);
        return null;
    }

    public void AddError(string name, string message, string? example = null) =>
        problems.Add(new Problem(name, message, example));

    private void AddValueError(string name, string expected, string text, string? example) =>
        AddError(name, $"must be {expected}, not '{Excerpt.TruncateForErrorMessage(text)}'", example);

    private static Problem CreateUnknownParameterProblem(string name, string[] known)
    {
        var remedy =
            NearestWord.Find(name, known) is { } near ? $"did you mean '{near}'?"
            : known.Length == 0 ? "this request takes no parameters"
            : "valid parameters: " + string.Join(", ", known);
        return new Problem(Excerpt.TruncateForErrorMessage(name), "is not a known parameter; " + remedy);
    }
}
