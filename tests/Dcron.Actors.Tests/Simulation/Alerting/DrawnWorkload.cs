using System.Text.Json;
using Dcron.Actors.Protocol;
using Dcron.Actors.Scheduler;
using Dcron.Actors.Tests.Simulation.Crontabs;
using Dcron.Core.Calendars;
using Dcron.Core.Definitions;
using Dcron.Core.Documents;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;
using Dcron.Core.Schedules;

namespace Dcron.Actors.Tests.Simulation.Alerting;

/// <summary>Random jobs and crontab lines that two healthy machines can keep up with. Every schedule is due at
/// 10:03.</summary>
internal sealed class DrawnWorkload
{
    private static readonly string[] Schedules =
    [
        "*/10 * * * * *",
        "*/20 * * * * *",
        "* * * * *",
        "3 * * * *",
        "3 10 * * *",
        "3 10 2 * *",
        "3 10 2 3 *",
    ];

    private readonly Random random;

    public DrawnWorkload(Random random)
    {
        this.random = random;
        for (var i = 0; i < 6; i++)
            Jobs.Add(DrawJob($"j{i}"));
        Lines = [DrawLine("plain"), DrawLine("once") with { IsOnce = true }];
    }

    public List<JobDefinition> Jobs { get; } = [];

    public Line[] Lines { get; }

    public static JobId? FindParent(JobDefinition job) => (job.Schedule as AfterSchedule)?.Jobs[0];

    public CrontabWorld Start()
    {
        var world = new CrontabWorld();
        foreach (var job in Jobs.Where(job => FindParent(job) is not null))
            world.Dependencies.CommitDependencies(job.Name, 0, [FindParent(job)!.Value]);
        world.FailOver();
        world.Health = new HealthObserver(world.Now);
        world.AddMachine("a", Lines);
        world.AddMachine("b", Lines);
        var window = new CalendarWindow(
            ScheduleParser.Parse("1-59/5 * * * *", null, Jobs[0].Name),
            TimeSpan.FromMinutes(1)
        );
        var calendar = new CalendarDefinition { Name = CalendarId.Parse("breaks"), Windows = [window] };
        world.Scheduler.Tell(
            new CalendarsUpdate(CalendarCatalogue.Create(1, [calendar]), new CallbackActorRef("calendars", _ => { }))
        );
        world.Run(1);
        Jobs.ForEach(job => Assert.IsType<JobReply.Accepted>(world.Ask(new JobCommand.Put(job))));
        return world;
    }

    public override string ToString() =>
        string.Join('\n', Jobs.Select(JobDocument.ToJson).Concat(Lines.Select(line => $"{line}")));

    private T Pick<T>(params T[] items) => items[random.Next(items.Length)];

    private Line DrawLine(string name) =>
        new(name, Pick(Schedules)) { Overlap = Pick(Enum.GetValues<OverlapPolicy>()), Attempts = Pick(1, 2) };

    private JobDefinition DrawJob(string name)
    {
        Dictionary<string, object> job = new()
        {
            ["name"] = name,
            ["work"] = new
            {
                kind = "shell",
                command = "work",
                user = "app",
            },
        };
        // Only a job without limits and dependent jobs keeps up with every second.
        if (Jobs.Count == 5 && random.Next(6) == 0)
            job["schedule"] = "* * * * * *";
        else
        {
            job["overlap"] = Pick("allow", "skip", "queue", "replace");
            job["target"] = new { nodes = Pick<object>(1, 1, 1, "all") };
            job["retry"] = new
            {
                attempts = Pick(1, 1, 3),
                delay = Pick("2s", "1h"),
                otherNode = Pick(false, false, true),
            };
            if (Jobs.Count > 0 && random.Next(3) == 0)
                job["after"] = new { jobs = new[] { Pick([.. Jobs]).Name.Value } };
            else
            {
                job["schedule"] = Pick([.. Schedules, "@at 2026-03-02T10:03:00Z"]);
                job["misfire"] = new { policy = Pick("skip", "latest", "all") };
                AddSometimes("jitter", "3s");
                AddSometimes("calendars", new[] { "breaks" });
                if (job["overlap"] is "skip")
                    AddSometimes("cooldown", "25s");
            }

            if (random.Next(2) == 0)
                job["labels"] = new { pool = "narrow" };
            AddSometimes("pauseAfterFailures", 2);
            AddSometimes("priority", 10);
            AddSometimes("alerts", new { keepFiringFor = "30s" });
        }

        Assert.True(
            JobDocument.TryRead(JsonSerializer.SerializeToElement(job), null, out var read, out var problems),
            string.Join(", ", problems)
        );
        return read;

        void AddSometimes(string field, object value)
        {
            if (random.Next(5) == 0)
                job[field] = value;
        }
    }
}
