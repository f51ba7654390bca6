using System.Runtime.Versioning;
using Dcron.Node.Setup;
using Dcron.Runners.Crontabs;
using Microsoft.Extensions.Time.Testing;

namespace Dcron.Node.Tests.Setup;

/// <summary>Simulates a slow systemd with cron and a node. It fails the test if a call would kill cron's jobs, or swaps
/// the daemons near the start of a minute.</summary>
[SupportedOSPlatform("linux")]
internal sealed class FakeSystemdMachine(string root, FakeTimeProvider clock) : SystemdMachine(clock, root)
{
    private readonly FakeTimeProvider time = clock;

    /// <summary>Overrides the output of <c>systemctl show</c>.</summary>
    public Dictionary<string, string> Units { get; } = [];

    public int CallsUntilFailure { get; set; } = -1;

    public bool IsCronRunning { get; set; } = true;

    public bool IsCronMasked { get; private set; }

    public bool IsNodeRunning { get; private set; }

    public bool IsNodeHung { get; set; }

    public bool RunsCrontabs => IsCronRunning || NodeWantsLock;

    private bool NodeWantsLock =>
        IsNodeRunning && !IsNodeHung && !File.Exists(ResolvePath(CronHandoverFiles.CronReturns));

    public override Task<string> RunCommandAsync(string[] command, CancellationToken cancel)
    {
        if (command[1] == "show")
            return Task.FromResult(Units.GetValueOrDefault(command[^1]) ?? Show(command[^1]));
        if (CallsUntilFailure-- == 0)
            throw new IOException("it failed");
        Apply(command[1], command[^1]);
        return Task.FromResult("");
    }

    public override Task WaitOneSecondAsync(CancellationToken cancel)
    {
        time.Advance(TimeSpan.FromSeconds(1));
        return Task.CompletedTask;
    }

    private string Show(string unit) =>
        unit is "cron.service" or "crond.service"
            ? $"Id=crond.service\nLoadState={(IsCronMasked ? "masked" : "loaded")}\nActiveState={(IsCronRunning ? "active" : "inactive")}"
            : "LoadState=not-found\nFragmentPath=";

    private void Apply(string verb, string unit)
    {
        time.Advance(TimeSpan.FromSeconds(7));
        switch (verb, unit)
        {
            case ("start" or "stop", "crond.service"):
                Assert.False(IsCronMasked);
                Assert.True(IsNodeHung || Now.Second is > 10 and < 50, "The swap is too close to a minute.");
                IsCronRunning = verb == "start" && !NodeWantsLock;
                break;
            case ("mask" or "unmask", _):
                IsCronMasked = verb == "mask";
                Assert.False(IsCronMasked && IsCronRunning, "Stopping a masked unit kills its jobs.");
                break;
            case ("start" or "restart" or "stop" or "disable", _):
                IsNodeRunning = verb is "start" or "restart";
                break;
        }

        if (RunsCrontabs)
            File.WriteAllText(ResolvePath("run/crond.pid"), IsCronRunning ? "1" : "");
    }
}
