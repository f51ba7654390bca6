using Dcron.Core.Alerts;
using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Findings;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;
using Dcron.Core.Tests.Rules;

namespace Dcron.Core.Tests.Alerts;

/// <summary>Jobs fail, recover and flap, and are paused, edited, silenced and deleted, while the receiver has outages
/// and the scheduler fails over. The channel has the default rate limit.</summary>
public sealed class NotificationSimulationSpec
{
    private const int JobCount = 30,
        FlappingJobCount = 2,
        StormSeconds = 600,
        CalmSeconds = 2100;

    // The notification deadline is one rate limit interval, plus the one-second step in which the simulation sends.
    private const int DeadlineSeconds = 61;

    private static readonly HashSet<string> NoneInFlight = [];

    private readonly Dictionary<string, JobAlertFacts> jobs = [];
    private readonly Dictionary<string, int> failingSince = [],
        silencedUntil = [];
    private readonly HashSet<string> firingAtReceiver = [];
    private AlertState state = new("test");

    public static TheoryData<string, bool, int> Scenarios =>
        new(
            from type in new[] { "webhook", "http" }
            from seed in Enumerable.Range(1, TestDepth.Scale(10))
            select (type, type == "webhook" && seed % 2 == 0, seed)
        );

    [Theory]
    [MemberData(nameof(Scenarios))]
    public void Every_lasting_failure_is_notified_in_time_and_the_last_message_matches_the_job_state(
        string type,
        bool groups,
        int seed
    )
    {
        var random = new Random(seed);
        var channel = new AlertChannel("c", type, 60)
        {
            GroupsAlerts = groups,
            ReminderInterval = TimeSpan.FromMinutes(seed % 3 == 0 ? 7 : 0),
        };
        var policy = new AlertPolicy([channel], TimeSpan.FromSeconds(5), TimeSpan.FromDays(1), TimeSpan.Zero, 0);
        var upAt = 0;
        for (var second = 1; second <= StormSeconds + CalmSeconds; second++)
        {
            var now = Story.Noon.AddSeconds(second);
            if (second <= StormSeconds)
            {
                for (var job = 0; job < JobCount; job++)
                    ApplyRandomChanges($"j{job}", random.Next(job < FlappingJobCount ? 6 : 300) == 0, random, second);
                if (random.Next(300) == 0)
                    upAt = second + random.Next(120);
            }

            state.Apply(Routing.RouteAlerts(state, Evaluate(now), policy, now));
            state.Apply(Reminders.EnqueueDueNotifications(state, policy, now));
            state.Apply(NotificationQueue.ConsolidatePendingDeliveries(state, policy, NoneInFlight, now));
            var due = DeliveryScheduler.StartDueDeliveries(state, policy, NoneInFlight, now);
            state.Apply(due);
            foreach (var delivery in due.Deliveries)
            {
                if (second >= upAt)
                    Receive(state.GetMessage(delivery));
                var receipt = new DeliveryResult(second >= upAt ? DeliveryState.Delivered : DeliveryState.Sending, "");
                state.Apply(DeliveryScheduler.RecordDeliveryResult(state, delivery, receipt, policy, now));
            }

            if (random.Next(50) == 0)
                FailOver();

            // After an outage, allow time for the pending retry, which is sent first.
            var countsFrom = upAt == 0 ? 0 : upAt + 300;
            var overdue = failingSince.Where(job =>
                second - new[] { job.Value, countsFrom, silencedUntil.GetValueOrDefault(job.Key) }.Max()
                > DeadlineSeconds
            );
            Assert.Empty(overdue.Select(job => job.Key).Except(firingAtReceiver));
        }

        Assert.Equal(failingSince.Keys.Order(), firingAtReceiver.Order());
        var attempted = state.Deliveries.Values.Count(delivery =>
            delivery.FirstTriedAt <= Story.Noon.AddSeconds(StormSeconds)
        );
        Assert.InRange(attempted, 1, 10 + (StormSeconds / 60));
    }

    private void ApplyRandomChanges(string name, bool toggles, Random random, int second)
    {
        var now = Story.Noon.AddSeconds(second);
        var job = jobs.GetValueOrDefault(name)
            ?? new JobAlertFacts(Story.Definition("* * * * * *") with { Name = JobId.Parse(name) }, now, now, []);
        if (toggles && !job.IsPaused)
        {
            var fails = failingSince.TryAdd(name, second) || !failingSince.Remove(name);
            var end = new LastOutcome(
                ExecutionId.Scheduled(job.Name, now),
                fails ? Outcome.Failed : Outcome.Succeeded,
                "",
                now
            );
            job = job with { LastOutcomes = [end, .. job.LastOutcomes.Take(JobState.MaxLastOutcomes - 1)] };
        }

        jobs[name] = job;
        switch (random.Next(1500))
        {
            case 0 or 1:
                jobs[name] = job with { IsPaused = !job.IsPaused };
                break;
            case 2 or 3:
                var alerts = new AlertOptions { KeepFiringFor = TimeSpan.FromSeconds(random.Next(3) * 45) };
                jobs[name] = job with { UpdatedAt = now, Definition = job.Definition with { Alerts = alerts } };
                break;
            case 4:
                jobs.Remove(name);
                failingSince.Remove(name);
                break;
            case 5:
                silencedUntil[name] = second + random.Next(1, 200);
                state.Apply(
                    new AlertEntry
                    {
                        Silences =
                        [
                            new Silence(name, now, Story.Noon.AddSeconds(silencedUntil[name]), "", "")
                            {
                                Jobs = [name],
                            },
                        ],
                    }
                );
                break;
        }
    }

    private AlertEntry Evaluate(DateTimeOffset now) =>
        AlertEntry.Merge([
            .. jobs.Select(job =>
                JobAlerts.Evaluate(job.Value, state.StatesBySubject.GetValueOrDefault(job.Key), Story.Noon, now)
            ),
            .. state
                .StatesBySubject.Values.Where(watch => !jobs.ContainsKey(watch.Key))
                .Select(watch => JobAlerts.CloseForDeletedJob(watch, now)),
        ]);

    private void Receive(AlertMessage message)
    {
        foreach (var alert in message.Alerts)
        {
            if (alert.Kind == AlertKind.Failed)
            {
                firingAtReceiver.Add(alert.Subject);
                continue;
            }

            Assert.DoesNotContain(alert.Subject, failingSince.Keys);
            firingAtReceiver.Remove(alert.Subject);
        }
    }

    private void FailOver()
    {
        var whole = state.Snapshot;
        state = new AlertState("test");
        state.Apply(whole);
    }
}
