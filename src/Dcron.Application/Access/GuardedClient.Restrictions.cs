namespace Dcron.Application.Access;

// Enforces the configured restrictions. With the default settings, this sends no requests.
public sealed partial class GuardedClient
{
    private async Task<string?> WhyRestrictedAsync(Caller caller, JobCommand command, CancellationToken cancel)
    {
        var rules = access.Restrictions;
        return command switch
        {
            // A job is restored from the trash unchanged, so restores are exempt.
            JobCommand.Put { Restores: null } put
                when rules.WhyNotPut(caller, put.Definition, stored: null) is not null => rules.WhyNotPut(
                caller,
                put.Definition,
                (await FindJobAsync(put.Job, cancel))?.Definition
            ),
            JobCommand.Pause or JobCommand.Resume when rules.PausesCanRestrict(caller) => rules.WhyNotChangePause(
                caller,
                (await FindJobAsync(command.Job, cancel))?.Pause
            ),
            JobCommand.Run
            or JobCommand.MarkSucceeded
                when rules.PausesCanRestrict(caller) && await FindJobAsync(command.Job, cancel) is { } job =>
                rules.WhyNotRun(caller, job, await unguarded.ListPausesAsync(cancel)),
            _ => null,
        };
    }
}
