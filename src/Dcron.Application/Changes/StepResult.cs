using Dcron.Actors.Protocol;
using Dcron.Application.Errors;
using Dcron.Core.Jobs;

namespace Dcron.Application.Changes;

/// <summary>What became of a step.</summary>
/// <param name="Refusal">Null: the thing is as it was wished.</param>
internal sealed record StepResult(string? Refusal)
{
    public static readonly StepResult Done = new(Refusal: null);

    /// <summary>Nodes that may still start what was handed out before.</summary>
    public IReadOnlyList<string> Unreached { get; init; } = [];

    public bool Unanswered { get; init; }

    /// <summary>The refusal concerns some fields only.</summary>
    public bool IsPartial { get; init; }

    public static StepResult Of(JobReply reply) => new(JobReplies.WhyNot(reply)) { Unreached = (reply as JobReply.Accepted)?.Unreached ?? [] };

    public static async Task<StepResult> CatchAsync(Func<Task<StepResult>> take)
    {
        try
        {
            return await take();
        }
        catch (RefusalException e)
        {
            return new StepResult(e.Message);
        }
        catch (SchedulerUnavailableException e)
        {
            return new StepResult($"no response, so the change may or may not have been applied: {e.Message}") { Unanswered = true };
        }
    }
}
