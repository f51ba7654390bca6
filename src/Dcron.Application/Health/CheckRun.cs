namespace Dcron.Application.Health;

/// <summary>Runs health checks concurrently, with one timeout.</summary>
internal sealed class CheckRun(TimeSpan timeout, TimeProvider clock, CancellationToken cancel) : IDisposable
{
    private readonly CancellationTokenSource timer = new(timeout, clock);
    private readonly List<Task<IEnumerable<Finding>>> checks = [];
    private CancellationTokenSource? either;

    public CancellationToken Token =>
        (either ??= CancellationTokenSource.CreateLinkedTokenSource(timer.Token, cancel)).Token;

    public void Add(string name, Func<Task<IEnumerable<Finding>>> read) => checks.Add(RunAsync(name, read));

    /// <summary>The findings of the checks that were added since the last call.</summary>
    public async Task<List<Finding>> CollectAsync()
    {
        var results = await Task.WhenAll(checks);
        checks.Clear();
        return [.. results.SelectMany(found => found)];
    }

    public void Dispose()
    {
        either?.Dispose();
        timer.Dispose();
    }

    private async Task<IEnumerable<Finding>> RunAsync(string name, Func<Task<IEnumerable<Finding>>> read)
    {
        try
        {
            return await read();
        }
        catch (Exception e) when (e is SchedulerUnavailableException or OperationCanceledException)
        {
            var why = e is OperationCanceledException ? $"No response within {timeout.TotalSeconds} s" : e.Message;
            return [ClusterChecks.CreateNoResponseFinding(name, why)];
        }
    }
}
