using Dcron.Core.Identity;
using Dcron.Core.Jobs;

namespace Dcron.Application.Access;

// Reads what the configured restrictions depend on. With the default settings it sends no request.
public sealed partial class GuardedClient
{
    private async Task<string?> WhyRestrictedAsync(Caller caller, JobCommand command, CancellationToken cancel)
    {
        var rules = access.Restrictions;
        return command switch
        {
            // A job comes back from the trash as it was.
            JobCommand.Put { Restores: null } put when rules.WhyNotPut(caller, put.Definition, stored: null) is not null =>
                rules.WhyNotPut(caller, put.Definition, (await FindJobAsync(put.Job, cancel))?.Definition),
            JobCommand.Pause or JobCommand.Resume when rules.ConcernPauses(caller) =>
                rules.WhyNotChange(caller, (await FindJobAsync(command.Job, cancel))?.Pause),
            JobCommand.Run or JobCommand.MarkSucceeded when rules.ConcernPauses(caller) && await FindJobAsync(command.Job, cancel) is { } job =>
                rules.WhyNotRun(caller, job, await whole.ListPausesAsync(cancel)),
            _ => null,
        };
    }
}
