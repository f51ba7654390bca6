namespace Dcron.Contracts.Responses;

[Description("The predicted effect of a change on the next 24 hours.")]
public sealed record ForecastResponse(
    string Title,
    [Description("The number of items that would change.")] int Steps,
    [OmitEmpty, Description("The jobs, calendar or node that would change, sorted by name.")]
        IReadOnlyList<string>? Names,
    [OmitEmpty] string? Fingerprint,
    [OmitEmpty, Description("For an undo: the `id` of the change that it reverts.")] string? Undoes,
    [Description("Sorted by severity, most severe first.")] IReadOnlyList<ForecastImpact> Impacts,
    [Schema("Remarks")] IReadOnlyList<ChangeRemark> LeftOut,
    [OmitEmpty, Description("For `spread`: running jobs in each of 120 minutes from `hour`.")]
        IReadOnlyList<int>? CurveBefore,
    [OmitEmpty] IReadOnlyList<int>? CurveAfter
);

public sealed record ForecastImpact(
    [AllowedValues(
        "loses-node",
        "repeated",
        "missed",
        "dropped",
        "fewer-nodes",
        "gains-node",
        "added",
        "more-nodes",
        "moved",
        "other-node",
        "altered",
        "later",
        "uncounted"
    )]
        string Kind,
    string Text,
    [Description("True if runs would be missed or duplicated.")] bool Harm,
    int Jobs,
    long Runs,
    [Description("The first 100 jobs, each with its first affected run.")] IReadOnlyList<ForecastJob> Named
);

public sealed record ForecastJob(string Name, DateTimeOffset? Before, DateTimeOffset? After);

public sealed record ChangeRemark(string Name, string Reason);

[Description("A change. Once an undo has begun, `steps`, `done`, `refused` and `unreached` describe the undo.")]
public sealed record MadeChangeResponse(
    string Id,
    string Title,
    DateTimeOffset At,
    string By,
    [AllowedValues("doing", "done", "partly done", "not done", "undoing", "undone", "partly undone", "not undone")]
        string State,
    int Steps,
    int Done,
    bool CanUndo,
    [Schema("Remarks")] IReadOnlyList<ChangeRemark> Refused,
    [Schema("Remarks")] IReadOnlyList<ChangeRemark> LeftOut,
    [Schema("Unreached")] IReadOnlyList<string> Unreached
);
