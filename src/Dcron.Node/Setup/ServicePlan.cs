namespace Dcron.Node.Setup;

/// <summary>One step of installing or removing a service. It is safe to repeat.</summary>
internal sealed record ServiceChange(string Description, Func<CancellationToken, Task> MakeAsync)
{
    public static ServiceChange Of(string description, Action make) => new(description, _ =>
    {
        make();
        return Task.CompletedTask;
    });
}

/// <summary>The changes that a command shows, and then makes.</summary>
/// <param name="Caveat">What to know before agreeing.</param>
/// <param name="Result">What to tell afterwards.</param>
internal sealed record ServicePlan(IReadOnlyList<ServiceChange> Changes, string Caveat, string Result)
{
    public async Task ShowAsync(TextWriter output)
    {
        await output.WriteLineAsync("This will:");
        foreach (var (index, change) in Changes.Index()) await output.WriteLineAsync($"  {index + 1}. {change.Description}");
        await output.WriteLineAsync(Caveat);
    }

    /// <exception cref="StartException">A change failed. The earlier ones stay.</exception>
    public async Task ApplyAsync(TextWriter output, CancellationToken cancel)
    {
        foreach (var (index, change) in Changes.Index())
        {
            try
            {
                await change.MakeAsync(cancel);
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                throw new StartException(
                    NodeExitCode.Internal, $"Step {index + 1} failed, and no later step was made: {e.Message.TrimEnd('.')}. Fix that and repeat the command.");
            }
        }

        await output.WriteLineAsync($"\n{Result}");
    }
}
