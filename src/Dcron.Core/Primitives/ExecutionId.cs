namespace Dcron.Core.Primitives;

/// <summary>Identifies an execution before it starts: the job, the due time and, for unscheduled runs, a suffix that
/// distinguishes runs in the same second. Examples: <c>backup.20261124T070000Z</c>,
/// <c>backup.20261124T070003Z.m4f1d09ab</c>.</summary>
public readonly record struct ExecutionId(JobId Job, DateTimeOffset Due, string Suffix)
{
    private const string DueTimeFormat = "yyyyMMdd'T'HHmmss'Z'";

    // The due time is stored as ticks, which take half the space of a DateTimeOffset. That matters because a dozen
    // objects per execution hold this ID.
    private readonly long dueTicks = Due.UtcTicks;

    public DateTimeOffset Due
    {
        get => new(dueTicks, TimeSpan.Zero);
        init => dueTicks = value.UtcTicks;
    }

    // Most comparisons search one job's executions, so the due time comes first.
    public bool Equals(ExecutionId other) => dueTicks == other.dueTicks && Suffix == other.Suffix && Job == other.Job;

    public override int GetHashCode() => HashCode.Combine(dueTicks, Suffix, Job);

    public static ExecutionId Scheduled(JobId job, DateTimeOffset due) => new(job, due, "");

    public static bool TryParse([NotNullWhen(true)] string? text, out ExecutionId id)
    {
        id = default;
        var parts = text?.Split('.') ?? [];
        if (parts.Length is < 2 or > 3 || !JobId.TryParse(parts[0], out var job))
            return false;
        const DateTimeStyles Utc = DateTimeStyles.AssumeUniversal | DateTimeStyles.AdjustToUniversal;
        if (!DateTimeOffset.TryParseExact(parts[1], DueTimeFormat, CultureInfo.InvariantCulture, Utc, out var due))
            return false;
        // .NET accepts 24:00, which would give an execution at midnight a second ID.
        if (parts[1].Contains("T24", StringComparison.Ordinal))
            return false;
        if (parts.Length == 3 && (parts[2].Length is 0 or > 40 || !parts[2].All(char.IsAsciiLetterOrDigit)))
            return false;
        id = new ExecutionId(job, due, parts.Length == 3 ? parts[2] : "");
        return true;
    }

    /// <exception cref="FormatException">The text is not an execution ID.</exception>
    public static ExecutionId Parse(string text) =>
        TryParse(text, out var id)
            ? id
            : throw new FormatException($"'{text}' is not an execution id such as backup.20261124T070000Z.");

    public override string ToString()
    {
        var due = Due.UtcDateTime.ToString(DueTimeFormat, CultureInfo.InvariantCulture);
        return Suffix is null or "" ? $"{Job}.{due}" : $"{Job}.{due}.{Suffix}";
    }
}

/// <summary>Identifies one attempt of an execution on one node, numbered from 1 per execution and node.</summary>
public readonly record struct AttemptId(ExecutionId Execution, string Node, int Number)
{
    /// <summary>Parses the format of <see cref="ToString"/>.</summary>
    public static bool TryParse([NotNullWhen(true)] string? text, out AttemptId id)
    {
        id = default;
        if (text?.Split('/') is not [var execution, var node, var count] || node.Length == 0)
            return false;
        if (!ExecutionId.TryParse(execution, out var of))
            return false;
        if (!int.TryParse(count, NumberStyles.None, CultureInfo.InvariantCulture, out var number))
            return false;
        id = new AttemptId(of, node, number);
        return true;
    }

    public override string ToString() => $"{Execution}/{Node}/{Number}";
}
