using Dcron.Core.Identity;
using Dcron.Core.Jobs;

namespace Dcron.Core.Access;

public static class RequiredRights
{
    /// <summary>A run that overrides anything but inputs requires the edit right, because a variable such as
    /// <c>LD_PRELOAD</c> can execute other code.</summary>
    public static Right ForCommand(JobCommand command) =>
        command switch
        {
            JobCommand.Run { Overrides: var given } when given.SetsOnlyInputs => Right.Operate,
            JobCommand.Pause or JobCommand.Resume or JobCommand.Kill => Right.Operate,
            JobCommand.Backfill or JobCommand.CancelBackfill or JobCommand.MarkSucceeded => Right.Operate,
            JobCommand.ResetClock => Right.Administer,
            _ => Right.Edit,
        };

    /// <param name="id">The ID of a <see cref="PauseRule"/>.</param>
    public static Right ForPause(string id) => id == PauseRule.AllJobsRuleId ? Right.EditAll : Right.Operate;
}
