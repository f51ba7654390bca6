using Dcron.Core.Executions;
using Dcron.Core.Executor;
using Dcron.Core.Primitives;
using Dcron.Core.Work;
using static Dcron.Core.Tests.Executor.SlotsStory;

namespace Dcron.Core.Tests.Executor;

public sealed class SlotSharingSpec
{
    [Theory]
    [InlineData(1, null, null)]
    [InlineData(5, null, null)]
    [InlineData(100, null, null)]
    [InlineData(5, "http://down/", "http://up/")]
    [InlineData(300, "http://down/", "http://up/")]
    [InlineData(300, "http://down:81/", "http://down:82/")]
    [InlineData(5, "http://api/hangs", "http://api/works")]
    [InlineData(50, "http://api/hangs", "http://api/works")]
    public void Starts_a_healthy_job_on_time_while_others_hang(int hung, string? hungUrl, string? healthyUrl)
    {
        var story = new SlotsStory(Shared);

        for (var second = 0; second < 220; second++)
        {
            for (var i = 0; i < hung; i++)
                story.ArmScheduled($"hung-{i}", hungUrl);
            var healthy = story.ArmScheduled("healthy", healthyUrl);
            story.StartDueAttempts();
            Assert.Contains(healthy.Id, story.Running.Select(a => a.Id));
            story.FinishRunning(a => JobOf(a) == "healthy");
            story.Advance();
        }

        Assert.InRange(story.Ledger.AwaitingSlotCount, 1, hung * 62);
    }

    [Fact]
    public void Starts_a_crontab_line_while_the_many_lines_of_another_account_hang()
    {
        var story = new SlotsStory(Default);
        for (var i = 0; i < 1000; i++)
            StartLine($"hung-{i}", "mallory");

        StartLine("healthy", "alice");

        Assert.Equal("healthy", JobOf(story.Running[^1]));
        Assert.Contains("crontab lines of mallory hold 160", story.Ledger.GetWaitReason(JobId.Parse("hung-999"), "n1"));

        void StartLine(string job, string user)
        {
            story.Arm(
                story.CreateAttempt(job, Trigger.Schedule) with
                {
                    Work = new ShellWork { Command = "true", User = user },
                    LineDigest = "digest",
                }
            );
            story.StartDueAttempts();
        }
    }

    [Fact]
    public void Lets_a_healthy_job_overlap_itself_while_another_hangs()
    {
        var story = new SlotsStory(Default);
        story.ArmAndStart("hung", 300);

        story.ArmAndStart("healthy", 5);

        Assert.Equal(5, story.Running.Count(a => JobOf(a) == "healthy"));
    }

    [Theory]
    [InlineData(200, false, null, null, 160)]
    [InlineData(200, true, null, null, 200)]
    [InlineData(200, true, null, "http://api/", 200)]
    [InlineData(1, true, null, null, 1)]
    [InlineData(200, false, 0, null, 200)]
    [InlineData(50, true, 10, null, 40)]
    [InlineData(10, true, 1000, null, 3)]
    public void Gives_one_job_all_of_a_configured_limit_unless_a_reserve_is_set(
        int limit,
        bool configured,
        int? reserved,
        string? url,
        int expected
    )
    {
        var story = new SlotsStory(ExecutorCapacity.Create(limit, configured, reserved));

        story.ArmAndStart("backfill", 300, url);

        Assert.Equal(expected, story.Running.Count);
    }

    [Fact]
    public void Gives_a_released_slot_to_the_job_that_holds_the_fewest()
    {
        var story = new SlotsStory(ExecutorCapacity.Create(3, isConfigured: true, reserved: null));
        story.ArmAndStart("big", 10);
        story.Advance();
        story.ArmAndStart("small", 1);

        var first = story.Running[0];
        story.FinishRunning(a => a.Id == first.Id);

        Assert.Equal(["big", "big", "small"], story.Running.Select(JobOf));
    }

    [Fact]
    public void Explains_why_a_job_is_waiting_for_a_slot()
    {
        var full = new SlotsStory(Default);
        var job = new SlotsStory(Default);
        var host = new SlotsStory(Shared);
        for (var i = 0; i <= 200; i++)
            full.ArmAndStart($"j{i}", 1);
        job.ArmAndStart("j200", 200);
        for (var i = 0; i <= 200; i++)
            host.ArmAndStart($"j{i}", 1, $"https://ada:secret@API.example:8443/{i}");

        Assert.Equal("waiting for a free slot on n1, 200 of 200 in use", Reason(full));
        Assert.Equal(
            "waiting for a free slot on n1, 160 of 200 in use; this job holds 160, and the rest is reserved for other jobs",
            Reason(job)
        );
        Assert.EndsWith(
            "160 of 200 in use; requests to api.example:8443 hold 160, and the rest is reserved for other work",
            Reason(host)
        );
        Assert.Null(full.Ledger.GetWaitReason(JobId.Parse("j0"), "n1"));

        static string? Reason(SlotsStory story) => story.Ledger.GetWaitReason(JobId.Parse("j200"), "n1");
    }

    [Theory]
    [InlineData(1500, 1024, 383, 171)]
    [InlineData(200, 1024, 1000, 1)]
    [InlineData(200, 4096, 383, 200)]
    public void Has_only_as_many_slots_as_the_open_file_limit_allows(
        int maxRunning,
        long limit,
        long open,
        int expected
    )
    {
        var capacity = ExecutorCapacity.Create(
            maxRunning,
            isConfigured: true,
            reserved: null,
            new OpenFiles(limit, open)
        );

        Assert.Equal(
            (expected, expected < maxRunning ? limit : (long?)null),
            (capacity.SlotLimit, capacity.OpenFileLimit)
        );
    }

    [Fact]
    public void Starts_noop_attempts_without_allocating_memory_even_while_a_job_hangs()
    {
        var story = new SlotsStory(Default);
        story.ArmAndStart("hung", 200);
        for (var i = 0; i < 1100; i++)
            story.Arm(story.CreateAttempt($"n{i}", Trigger.Schedule) with { Work = new NoopWork() });
        for (var i = 0; i < 100; i++)
            story.Ledger.StartNextDue(story.Now);

        var allocated = Allocations.Measure(() =>
        {
            for (var i = 0; i < 1000; i++)
                story.Ledger.StartNextDue(story.Now);
        });

        Assert.Equal(160 + 1100, story.Ledger.RunningCount);
        Assert.InRange(allocated, 0, 999);
    }

    [Fact]
    public void Random_operations_never_exceed_the_limit_starve_a_job_or_lose_attempts()
    {
        for (var seed = 0; seed < 200; seed++)
            RunRandomScenario(seed);
    }

    private static void RunRandomScenario(int seed)
    {
        var random = new Random(seed);
        var isConfigured = seed % 2 == 0;
        var story = new SlotsStory(Capacity());
        var armed = new List<ArmedAttempt>();
        var disarmed = new HashSet<AttemptId>();
        for (var step = 0; step < 300; step++)
        {
            var before = story.Running.Count - story.Ledger.RequestSlotsInUse;
            var requestsBefore = story.Ledger.RequestSlotsInUse;
            var job = $"j{random.Next(8)}";
            switch (random.Next(12))
            {
                case 0:
                    story.Advance(random.Next(1, 50));
                    break;
                case 1:
                    story.FinishRunning(_ => random.Next(4) == 0);
                    break;
                case 2 when armed.Count > 0:
                    Disarm(armed[random.Next(armed.Count)].Id);
                    break;
                case 3 when random.Next(8) == 0:
                    story.Ledger.Capacity = Capacity();
                    break;
                case 4:
                    armed.Add(story.Arm(story.CreateAttempt(job, Trigger.Manual) with { Work = new NoopWork() }));
                    break;
                case 5:
                    armed.Add(story.Arm(story.CreateAttempt(job, Trigger.Manual, Url())));
                    break;
                default:
                    armed.Add(
                        story.Arm(
                            story.CreateAttempt(job, Trigger.Schedule, Url()) with
                            {
                                StartBy = story.Now.AddSeconds(random.Next(60, 63)),
                            }
                        )
                    );
                    break;
            }

            story.StartDueAttempts();
            var capacity = story.Ledger.Capacity;
            var requests = isConfigured ? 0 : story.Running.Count(a => a.Work is HttpWork);
            Assert.True(
                story.Running.Count - requests <= Math.Max(before, capacity.SlotLimit),
                $"seed {seed}: over the limit"
            );
            Assert.True(
                requests <= Math.Max(requestsBefore, capacity.RequestPoolCapacity?.SlotLimit ?? 0),
                $"seed {seed}: over the limit of requests"
            );
            Assert.True(
                story.Running.Count == story.Ledger.SlotsInUse
                    && story.Ledger.ArmedCount == story.Ledger.AwaitingSlotCount,
                $"seed {seed}: wrong count"
            );
            var reason = story.Ledger.GetWaitReason(JobId.Parse(job), "n1") ?? "";
            Assert.False(reason.Contains("this job holds 0", StringComparison.Ordinal), $"seed {seed}: {reason}");
        }

        for (var round = 0; round < 1000 && story.Ledger.ArmedCount + story.Running.Count > 0; round++)
        {
            story.FinishRunning(_ => true);
            story.Advance();
        }

        var settled = story
            .Started.Select(s => s.Attempt.Id)
            .Concat(story.Skipped.Select(s => s.Attempt.Id))
            .Concat(disarmed)
            .ToList();
        Assert.True(
            settled.Count == armed.Count && settled.ToHashSet().SetEquals(armed.Select(a => a.Id)),
            $"seed {seed}: lost or doubled"
        );
        Assert.True(
            story.Skipped.TrueForAll(s => s.Attempt.Trigger == Trigger.Schedule),
            $"seed {seed}: a manual run was skipped"
        );

        ExecutorCapacity Capacity() =>
            Pool() with
            {
                RequestPoolCapacity = isConfigured ? null : Pool() with { MaxRecentStarts = random.Next(1, 10) },
            };

        ExecutorCapacity Pool() =>
            ExecutorCapacity.Create(
                random.Next(1, 60),
                random.Next(2) == 0,
                random.Next(3) == 0 ? random.Next(20) : null
            );

        string? Url() => random.Next(2) == 0 ? null : $"http://h{random.Next(3)}/";

        void Disarm(AttemptId id)
        {
            if (story.Ledger.FindArmed(id) is not null && story.Ledger.Disarm(id, 1) is Report.Disarmed)
                disarmed.Add(id);
        }
    }
}
