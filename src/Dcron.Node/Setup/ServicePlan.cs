namespace Dcron.Node.Setup;

/// <summary>One step of installing or removing a service. It is safe to repeat.</summary>
internal sealed record ServiceChange(string Description, Func<CancellationToken, Task> ApplyAsync)
{
    public static ServiceChange FromAction(string description, Action make) => new(description, _ =>
        {
            make();
            return Task.CompletedTask;
        });
}

/// <summary>The changes that a command previews and then applies.</summary>
internal sealed record ServicePlan(
    IReadOnlyList<ServiceChange> Changes,
    string ConfirmationNotice,
    Func<string> GetSuccessMessage
)
{
    public async Task PrintAsync(TextWriter output)
    {
        await output.WriteLineAsync("This will:");
        foreach (var (index, change) in Changes.Index())
            await output.WriteLineAsync($"  {index + 1}. {change.Description}");
        await output.WriteLineAsync(ConfirmationNotice);
    }

    /// <exception cref="StartException">A change failed. Earlier changes are not rolled back.</exception>
    public async Task ApplyAsync(TextWriter output, CancellationToken cancel)
    {
        foreach (var (index, change) in Changes.Index())
        {
            try
            {
                await change.ApplyAsync(cancel);
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                throw new StartException(
                    NodeExitCode.InternalError,
                    $"Step {index + 1} failed, and no later step was made: {e.Message.TrimEnd('.')}. Fix that and repeat the command."
                );
            }
        }

        await output.WriteLineAsync($"\n{GetSuccessMessage()}");
    }
}
