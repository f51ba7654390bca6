using Dcron.Core.Crontabs;
using Dcron.Core.Definitions;
using Dcron.Core.Primitives;
using Dcron.Core.Schedules;
using Dcron.Core.Work;

namespace Dcron.Actors.Tests.Simulation.Crontabs;

/// <summary>A named crontab line. The command <c>fail</c> fails, <c>hang</c> runs until it is killed,
/// <c>slow</c> takes 25 s, and any other 700 ms.</summary>
internal sealed record Line(string Name, string Schedule = "*/2 * * * * *", string Command = "work")
{
    public const string File = "/etc/cron.d/app";

    public bool IsOnce { get; init; }

    public int Attempts { get; init; } = 1;

    public OverlapPolicy Overlap { get; init; }

    public string? Zone { get; init; }

    public JobId IdOn(string node) => ToWatchedLine(node).Job.Name;

    public WatchedLine ToWatchedLine(string node)
    {
        var digest = $"{StableHash.Compute(ToString())}";
        var source = new CrontabSource
        {
            File = File,
            Line = 1,
            Key = Name,
            Digest = digest,
            Nodes = [node],
            IsLocal = !IsOnce,
        };
        var id = WatchedNames.Create(Name, source, "root");
        var job = new JobDefinition
        {
            Name = id,
            Crontab = source,
            Schedule = ScheduleParser.Parse(Schedule, Zone, id).WithCronDaylightSaving(),
            Work = new ShellWork
            {
                Command = Command,
                User = "root",
                Stdin = "password",
            },
            Misfire = MisfirePolicy.Default with { Policy = CatchUp.Skip },
            Retry = RetryPolicy.None with { Attempts = Attempts, Delay = TimeSpan.FromSeconds(3) },
            Overlap = Overlap,
        };
        return new WatchedLine(job, new CronLaunch());
    }
}
