namespace Dcron.Storage.Etcd;

/// <summary>A job's due time with a failure, a manual run or several attempts.</summary>
/// <param name="ChangeCount">An estimate of its number of attempts.</param>
internal sealed record DueTimeDetail(ExecutionId Id, int ChangeCount)
{
    /// <summary>Null until it has been read.</summary>
    public DueTimeContent? Content { get; set; }
}

/// <param name="Executions">Null if the report does not need them, or they would take too much memory.</param>
internal sealed record DueTimeContent(
    int AttemptCount,
    bool IsScheduledSuccess,
    ChartedExecution[] Charted,
    RecordedExecution[]? Executions
)
{
    public static DueTimeContent From(RecordedExecution[] executions, bool mayKeepExecutions)
    {
        var attempts = executions.Sum(one => one.Attempts.Length);
        var isSuccess = executions.All(one =>
            one.Id.Suffix is "" or null && one.Attempts.All(a => a.Result.Outcome == Outcome.Succeeded)
        );
        var keeps = mayKeepExecutions && !isSuccess && attempts <= ExecutionSummaries.MaxListedAttempts;
        return new(attempts, isSuccess, Array.ConvertAll(executions, ChartedExecution.From), keeps ? executions : null);
    }
}
