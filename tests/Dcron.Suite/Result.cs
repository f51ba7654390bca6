namespace Dcron.Suite;

/// <summary>The result of one test project or other step.</summary>
internal sealed record Result(string Name, int Passed, int Failed, TimeSpan Duration)
{
    public const int MaxFailureLines = 16;

    /// <summary>Failure messages. The first line of each names the failed test or step.</summary>
    public IReadOnlyList<string> Failures { get; init; } = [];

    /// <summary>The reason of each skipped test.</summary>
    public IReadOnlyList<string> Skips { get; init; } = [];

    /// <summary>The summed time of each spec's tests.</summary>
    public IReadOnlyList<(string Name, double Seconds)> Specs { get; init; } = [];

    public static Result Failure(string message) => new("arguments", 0, 1, TimeSpan.Zero) { Failures = [message] };
}
