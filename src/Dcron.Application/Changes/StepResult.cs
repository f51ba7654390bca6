using Dcron.Actors.Protocol;
using Dcron.Application.Errors;
using Dcron.Core.Changes;
using Dcron.Core.Jobs;

namespace Dcron.Application.Changes;

/// <summary>What became of a step.</summary>
/// <param name="Taken">With what was there before and is there now; null: nothing was changed, so there is nothing to undo.</param>
/// <param name="Refusal">Null: the thing is as it was wished.</param>
internal sealed record StepResult(ChangeStep? Taken, string? Refusal = null)
{
    public static readonly StepResult Needless = new(Taken: null);

    /// <summary>Nodes that may still start what was handed out before.</summary>
    public IReadOnlyList<string> Unreached { get; init; } = [];

    public bool Unanswered { get; init; }

    // Not by what the answer says was changed: a command that had to be sent again finds its work done.
    public static StepResult Done(ChangeStep? step, IReadOnlyList<string> unreached) =>
        new(step is ChangeStep.Hold hold && hold.Before == hold.After ? null : step) { Unreached = unreached };

    public static StepResult Of(JobReply reply, ChangeStep? step) =>
        JobReplies.WhyNot(reply) is { } why ? new StepResult(null, why) : Done(step, (reply as JobReply.Accepted)?.Unreached ?? []);

    /// <param name="sent">The step whose command may have been carried out when the fault came.</param>
    public static async Task<StepResult> CatchAsync(Func<Task<StepResult>> take, Func<ChangeStep?> sent)
    {
        try
        {
            return await take();
        }
        catch (RefusalException e)
        {
            return new StepResult(e.SignedOut ? sent() : null, e.Message);
        }
        catch (SchedulerUnavailableException e)
        {
            return new StepResult(sent(), $"no response, so the change may or may not have been applied: {e.Message}") { Unanswered = true };
        }
    }
}
