using Dcron.Core.Primitives;
using Dcron.Core.Work;
using Dcron.Runners.Attempts;
using Dcron.Runners.Output;

namespace Dcron.SystemTests.Adoption;

/// <summary>A command that a <see cref="ShimClient"/> has started or adopted.</summary>
internal sealed class FollowedCommand
{
    private readonly Task<RunEnd> ending;

    public FollowedCommand(Run run, Func<Run, CancellationToken, Task<RunEnd>> perform)
    {
        Output = run.Output;
        ending = perform(
            run with
            {
                KillToken = Stop.KillToken,
                GetStopReason = () => Stop.Reason,
                OnResourceUsage = used => Usage = used,
            },
            Stop.StopToken
        );
    }

    public AttemptStopController Stop { get; } = new();

    public OutputBuffer Output { get; }

    public ResourceUsage? Usage { get; private set; }

    public bool HasEnded => ending.IsCompleted;

    public Task<RunEnd> WaitForEndAsync() => ending.WaitAsync(Until.Patience, TimeProvider.System);

    public async Task<(Outcome Outcome, int? ExitCode, string Output)> ResultAsync()
    {
        var end = await WaitForEndAsync();
        return (end.Outcome, end.ExitCode, Output.ToText());
    }

    public async Task<(Outcome Outcome, string Reason)> ReasonAsync()
    {
        var end = await WaitForEndAsync();
        return (end.Outcome, end.Reason);
    }

    public Task UntilOutputAsync(string text) =>
        Until.SeenAsync($"the output '{text}'", () => Task.FromResult(Output.ToText()), seen => seen == text);
}
