namespace Dcron.Core.Primitives;

/// <summary>The numeric values are part of the wire and storage format: append only.</summary>
public enum AlertKind
{
    Failed = 1,
    Lost = 2,
    NoNode = 3,
    Skipped = 4,
    Overdue = 5,
    Late = 6,
    TooLong = 7,
    TooShort = 8,
    NodeGone = 9,
    NoScheduler = 10,
    StoreTrouble = 11,
    Recovered = 12,
    Test = 13,
    Stalled = 14,
    Paused = 15,
    Degraded = 16,
}

public static class AlertKinds
{
    /// <summary>The kinds that can fire and resolve.</summary>
    public static readonly ImmutableArray<AlertKind> Incidents =
    [
        .. Enum.GetValues<AlertKind>().Except([AlertKind.Recovered, AlertKind.Test]),
    ];

    private static readonly Dictionary<string, AlertKind> KindsByName = Incidents.ToDictionary(ToName);

    /// <summary>The kebab-case name, such as <c>too-long</c>.</summary>
    public static string ToName(this AlertKind kind) => JsonNamingPolicy.KebabCaseLower.ConvertName(kind.ToString());

    /// <summary>The inverse of <see cref="ToName(AlertKind)"/>. A kind from a later release is treated as a
    /// failure.</summary>
    public static AlertKind Parse(string word) => KindsByName.GetValueOrDefault(word, AlertKind.Failed);

    /// <summary>Whether the kind concerns the timing of runs rather than their outcome.</summary>
    public static bool IsSlaBreach(this AlertKind kind) =>
        kind is AlertKind.Overdue or AlertKind.Late or AlertKind.TooLong or AlertKind.TooShort;

    /// <summary>Whether a node sends the alert itself, because the scheduler or its store cannot.</summary>
    public static bool IsOutage(this AlertKind kind) => kind is AlertKind.NoScheduler or AlertKind.StoreTrouble;
}
