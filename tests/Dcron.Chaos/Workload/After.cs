namespace Dcron.Chaos.Workload;

/// <summary>The upstream jobs that trigger a dependent job, instead of a schedule.</summary>
/// <param name="Second">Null if there is only one upstream job.</param>
/// <param name="On">success, failure or done.</param>
/// <param name="All">Whether every upstream job must end with the required outcome. Otherwise one is enough.</param>
internal sealed record After(string First, string? Second = null, string On = "success", bool All = true)
{
    public IReadOnlyList<string> Parents => Second is null ? [First] : [First, Second];

    public object Document =>
        new
        {
            jobs = Parents,
            on = On,
            join = All ? "all" : "any",
        };

    public bool IsTriggeredBy(string outcome) =>
        On switch
        {
            "success" => outcome == "Succeeded",
            "failure" => outcome is "Failed" or "TimedOut" or "Lost",
            _ => outcome != "Skipped",
        };

    /// <summary>Whether the upstream outcomes trigger the job. A null outcome means that an upstream job has none
    /// yet.</summary>
    public bool IsReady(IReadOnlyCollection<string?> outcomes) =>
        outcomes.Count(o => o is not null && IsTriggeredBy(o)) >= (All ? Parents.Count : 1);
}
