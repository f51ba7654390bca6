using System.Globalization;

namespace Dcron.Api.Http;

/// <summary>Reads a request's query parameters and collects all errors. The values are valid only if <see cref="Refusal"/> is null.</summary>
internal sealed class QueryReader
{
    private readonly HttpContext http;
    private readonly IQueryCollection query;
    private readonly List<Problem> problems = [];

    public QueryReader(HttpRequest request, params string[] known) : this(request, [], known)
    {
    }

    /// <param name="repeatable">Additional known parameters, which may be repeated.</param>
    public QueryReader(HttpRequest request, IReadOnlyCollection<string> repeatable, params string[] known)
    {
        (http, query) = (request.HttpContext, request.Query);
        known = [.. repeatable, .. known];
        foreach (var (name, values) in query)
        {
            if (!known.Contains(name)) problems.Add(Unknown(name, known));
            else if (values.Count > 1 && !repeatable.Contains(name)) problems.Add(new Problem(name, "is given more than once"));
        }
    }

    public ApiProblem? Refusal => problems.Count == 0 ? null : ApiProblem.InvalidQuery(problems);

    public static ApiProblem? RefuseAny(HttpRequest request) => request.QueryString.HasValue ? new QueryReader(request).Refusal : null;

    public string? Text(string name) => query.TryGetValue(name, out var values) ? values[0] ?? "" : null;

    public string RequiredText(string name, string example)
    {
        if (Text(name) is { Length: > 0 } text) return text;
        Wrong(name, "is missing", example);
        return "";
    }

    public int Number(string name, int otherwise, int least, int most)
    {
        if (Text(name) is not { } text) return otherwise;
        if (int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) && number >= least && number <= most) return number;
        Wrong(name, $"must be a whole number from {least} to {most}, not '{Excerpt.Of(text)}'", otherwise.ToString(CultureInfo.InvariantCulture));
        return otherwise;
    }

    /// <summary>Defaults to false.</summary>
    public bool Flag(string name)
    {
        if (Text(name) is not { } text || text == "false") return false;
        if (text != "true") Wrong(name, $"must be true or false, not '{Excerpt.Of(text)}'", "true");
        return true;
    }

    /// <summary>Defaults to zero.</summary>
    public TimeSpan DurationUpTo(string name, TimeSpan longest)
    {
        if (Text(name) is not { } text) return TimeSpan.Zero;
        if (DurationText.TryParse(text, out var duration) && duration <= longest) return duration;
        Wrong(name, $"must be a duration of at most {DurationText.Format(longest)} ({DurationText.Rule}), not '{Excerpt.Of(text)}'", "10m");
        return TimeSpan.Zero;
    }

    /// <summary>Returns one of <paramref name="words"/>, ignoring case, or null if the parameter is absent.</summary>
    public string? Word(string name, IReadOnlyList<string> words)
    {
        if (Text(name) is not { } text) return null;
        if (words.FirstOrDefault(word => word.Equals(text, StringComparison.OrdinalIgnoreCase)) is { } known) return known;
        Wrong(name, $"must be one of {string.Join(", ", words)}, not '{Excerpt.Of(text)}'");
        return null;
    }

    public DateTimeOffset? Time(string name)
    {
        if (Text(name) is not { } text) return null;
        // An unescaped '+' is decoded as a space.
        if (text is [.., ' ', _, _, ':', _, _]) text = $"{text[..^6]}+{text[^5..]}";
        if (Instants.TryParseNear(text, out var time)) return time;
        Wrong(name, $"must be an RFC 3339 time between 1970 and 9000, not '{Excerpt.Of(text)}'", "2026-11-24T07:00:00Z");
        return null;
    }

    public TimeSpan Duration(string name, TimeSpan otherwise, TimeSpan least)
    {
        if (Text(name) is not { } text) return otherwise;
        if (DurationText.TryParse(text, out var duration) && duration >= least && duration.Ticks % TimeSpan.TicksPerSecond == 0) return duration;
        Wrong(name, $"must be a duration of whole seconds, at least {DurationText.Format(least)}, not '{Excerpt.Of(text)}'", DurationText.Format(otherwise));
        return otherwise;
    }

    public JobId? Job(string name)
    {
        if (Text(name) is not { } text) return null;
        if (JobId.TryOf(text, out var job)) return job;
        Wrong(name, $"'{Excerpt.Of(text)}' is not a valid job name: {JobId.WhyNot(text)}", "nightly-backup");
        return null;
    }

    /// <summary>Like <see cref="Word"/>, for a repeatable parameter.</summary>
    public List<string> Words(string name, IReadOnlyList<string> words)
    {
        var found = new List<string>();
        foreach (var text in query[name])
        {
            if (words.FirstOrDefault(w => w.Equals(text, StringComparison.OrdinalIgnoreCase)) is { } word) found.Add(word);
            else Wrong(name, $"must be one of {string.Join(", ", words)}, not '{Excerpt.Of(text ?? "")}'", words[0]);
        }

        return found;
    }

    /// <summary>Decodes the cursor of <paramref name="list"/>. Null means the first page.</summary>
    public string? Place(string list)
    {
        if (Text("cursor") is not { } text) return null;
        if (Cursor.TryRead(list, text, out var place)) return place;
        if (Cursor.Decrypt(http, list, text) is { } decrypted) return decrypted;
        Wrong("cursor", "must be the 'next' value from a previous page of the same list; omit it to start from the first page");
        return null;
    }

    public void Wrong(string name, string message, string? example = null) => problems.Add(new Problem(name, message, example));

    private static Problem Unknown(string name, string[] known)
    {
        var remedy = NearestWord.Of(name, known) is { } near ? $"did you mean '{near}'?"
            : known.Length == 0 ? "this request takes no parameters"
            : "valid parameters: " + string.Join(", ", known);
        return new Problem(Excerpt.Of(name), "is not a known parameter; " + remedy);
    }
}
