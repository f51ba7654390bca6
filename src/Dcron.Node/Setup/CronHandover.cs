using Dcron.Runners.Crontabs;

namespace Dcron.Node.Setup;

/// <summary>Passes cron's lock between cron's unit and the running node, in the middle of a minute. If the receiver
/// does not take the lock, the other one continues.</summary>
[SupportedOSPlatform("linux")]
internal sealed class CronHandover(SystemdMachine machine)
{
    // On a busy machine, this leaves time for the last minute's lines to start, and for the receiver to get ready.
    private const int FirstSafeSecond = 10,
        LastSafeSecond = 35;
    private const int LockTimeoutSeconds = 15;

    private readonly string lockFile = machine.ResolvePath(SystemCron.Detect(machine.FileSystemRoot).Flavor.LockFile);
    private readonly string requestFile = machine.ResolvePath(CronHandoverFiles.CronReturns);

    // cron writes its pid into the file, and the node empties it. Probing the lock itself could make cron's start fail.
    private long? LockFileSize => FileStatus.ForPath(lockFile)?.Size;

    public async Task StopCronAsync(string unit, CancellationToken cancel)
    {
        var state = await GetStateAsync(unit);
        if (state == "active")
            await WaitForSafeSecondAsync(cancel);
        if (state != "inactive")
            await machine.RunSystemctlAsync(cancel, ["stop", unit]);
        try
        {
            await EnsureNodeHasLockAsync(cancel);
        }
        catch (IOException) when (state == "active")
        {
            await machine.RunSystemctlAsync(cancel, ["start", unit]);
            throw;
        }

        // A masked unit loses its KillMode=process, so stopping it afterwards would kill everything that cron started.
        await machine.RunSystemctlAsync(cancel, ["mask", unit]);
    }

    public async Task EnsureNodeHasLockAsync(CancellationToken cancel)
    {
        if (!await machine.WaitUntilAsync(() => LockFileSize == 0, LockTimeoutSeconds, cancel))
            throw new IOException(
                $"The node did not get cron's lock, {lockFile}. Stop any other cron daemon, and check 'journalctl -u dcrond'."
            );
    }

    public async Task StartCronAsync(string unit, CancellationToken cancel)
    {
        await machine.RunSystemctlAsync(cancel, ["unmask", unit]);
        if ((await machine.GetUnitPropertiesAsync(unit))["LoadState"].Contains("not-found"))
            throw new IOException($"{unit} is not installed, so nothing would run the crontabs. Install cron again.");
        var state = await GetStateAsync(unit);
        if (state == "active")
            return;
        if (state == "failed")
            await machine.RunSystemctlAsync(cancel, ["reset-failed", unit]);
        await WaitForSafeSecondAsync(cancel);
        try
        {
            await File.WriteAllTextAsync(requestFile, "", cancel);
            // A node that hangs, or is older than 0.5.0, releases the lock only when it stops.
            if (!await machine.WaitUntilAsync(IsLockFree, LockTimeoutSeconds, cancel))
                await machine.RunSystemctlAsync(cancel, ["stop", ServiceUnit.Name]);
            await machine.RunSystemctlAsync(cancel, ["start", unit]);
            if (!await machine.WaitUntilAsync(() => LockFileSize > 0, LockTimeoutSeconds, cancel))
                throw new IOException($"{unit} did not start. Check 'journalctl -u {unit}'.");
        }
        catch
        {
            File.Delete(requestFile);
            await machine.RunSystemctlAsync(CancellationToken.None, ["start", "--no-block", ServiceUnit.Name]);
            throw;
        }
    }

    /// <summary>Stops the node, which leaves its per-node lines running and waits for its other attempts.</summary>
    public async Task StopNodeAsync(CancellationToken cancel)
    {
        string[] requests = [requestFile, machine.ResolvePath(CronHandoverFiles.Uninstalling)];
        foreach (var request in requests)
            await File.WriteAllTextAsync(request, "", cancel);
        // A signal has no timeout, unlike 'systemctl stop'. A node that still has the lock hangs, and would ignore it.
        if (
            await GetStateAsync(ServiceUnit.Name) == "active"
            && await machine.WaitUntilAsync(() => LockFileSize > 0 || IsLockFree(), LockTimeoutSeconds, cancel)
        )
        {
            await machine.RunSystemctlAsync(cancel, ["kill", "--kill-who=main", ServiceUnit.Name]);
            while (await GetStateAsync(ServiceUnit.Name) == "active")
                await machine.WaitOneSecondAsync(cancel);
        }

        await machine.RunSystemctlAsync(cancel, ["stop", ServiceUnit.Name]);
        Array.ForEach(requests, File.Delete);
    }

    private async Task<string?> GetStateAsync(string unit) =>
        (await machine.GetUnitPropertiesAsync(unit))["ActiveState"].FirstOrDefault();

    private Task<bool> WaitForSafeSecondAsync(CancellationToken cancel) =>
        machine.WaitUntilAsync(
            () => machine.Now.Second is >= FirstSafeSecond and <= LastSafeSecond,
            int.MaxValue,
            cancel
        );

    private bool IsLockFree()
    {
        try
        {
            // The runtime implements FileShare.None with flock.
            File.OpenHandle(lockFile, FileMode.Open, FileAccess.ReadWrite, FileShare.None).Dispose();
            return true;
        }
        catch (IOException e)
        {
            return e is FileNotFoundException;
        }
    }
}
