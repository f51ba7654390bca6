using Dcron.Application.Errors;

namespace Dcron.Application.Changes;

/// <summary>The result of one step of a change.</summary>
/// <param name="RejectionReason">Null if the resource is in the requested state.</param>
internal sealed record StepResult(string? RejectionReason)
{
    public static readonly StepResult Success = new(RejectionReason: null);

    /// <summary>Nodes that may still start attempts that were armed earlier.</summary>
    public IReadOnlyList<string> UnconfirmedNodes { get; init; } = [];

    public bool HasTimedOut { get; init; }

    /// <summary>Whether only some fields were rejected.</summary>
    public bool IsPartiallyRejected { get; init; }

    public static StepResult FromReply(JobReply reply) =>
        new(JobReplies.GetError(reply)) { UnconfirmedNodes = (reply as JobReply.Accepted)?.Unreached ?? [] };

    public static async Task<StepResult> RunCatchingErrorsAsync(Func<Task<StepResult>> execute)
    {
        try
        {
            return await execute();
        }
        catch (RefusalException e)
        {
            return new StepResult(e.Message);
        }
        catch (SchedulerUnavailableException e)
        {
            return new StepResult($"no response, so the change may or may not have been applied: {e.Message}")
            {
                HasTimedOut = true,
            };
        }
    }
}
