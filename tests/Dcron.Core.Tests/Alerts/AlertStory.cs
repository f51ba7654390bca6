using Dcron.Core.Alerts;
using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Findings;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;
using Dcron.Core.Tests.Rules;

namespace Dcron.Core.Tests.Alerts;

/// <summary>Simulates alerting for one job, minute by minute, and records the messages that its channels
/// receive.</summary>
internal sealed class AlertStory(params AlertChannel[] channels)
{
    private static readonly HashSet<string> NoneInFlight = [];

    private int failures;

    public AlertState State { get; private set; } = new("test");

    public AlertPolicy Policy { get; set; } = new([.. channels], TimeSpan.Zero, TimeSpan.FromDays(1), TimeSpan.Zero, 0);

    /// <summary>Null if the job was deleted.</summary>
    public JobAlertFacts? Job { get; set; } = new(Story.Definition("* * * * *"), Story.Noon, Story.Noon, []);

    public DateTimeOffset Now { get; private set; } = Story.Noon;

    public string Reason { get; set; } = "exit code 1";

    public string Output { get; set; } = "";

    public int FailedNodes { get; set; } = 1;

    public string SuccessReason { get; set; } = "";

    /// <summary>Set for a job on several nodes.</summary>
    public ExecutionView? Run { get; set; }

    public List<AlertMessage> Messages { get; } = [];

    /// <summary>The sent messages, each formatted as <c>minute channel: title</c>.</summary>
    public IEnumerable<string> Sent =>
        Messages.Select(message =>
            $"{(message.Delivery.ChangedAt - Story.Noon).TotalMinutes} {message.Delivery.Channel}: {message.Delivery.Title}"
        );

    public static AlertChannel Channel(string name, int repeat = 0) =>
        new(name, "webhook", 3600) { ReminderInterval = TimeSpan.FromMinutes(repeat) };

    public AlertStory Edit(Func<JobDefinition, JobDefinition> edit)
    {
        Job = Job! with { Definition = edit(Job.Definition) };
        return this;
    }

    /// <summary>Advances one minute per character: F is a failed run, S a successful one, K a killed one, and a dot no
    /// run.</summary>
    public AlertStory Play(string minutes)
    {
        foreach (var letter in minutes)
        {
            Now = Now.AddMinutes(1);
            if (letter != '.')
                FinishRun(
                    letter switch
                    {
                        'F' => Outcome.Failed,
                        'S' => Outcome.Succeeded,
                        _ => Outcome.Cancelled,
                    }
                );
            Store(Routing.RouteAlerts(State, Evaluate(), Policy, Now));
            Assert.True(Evaluate().IsEmpty, "A new scheduler would notify again.");
            Store(Reminders.EnqueueDueNotifications(State, Policy, Now));
            while (SendNext()) { }
        }

        return this;
    }

    public AlertEntry Evaluate()
    {
        var watch = State.StatesBySubject.GetValueOrDefault("j");
        if (Job is not null)
            return JobAlerts.Evaluate(Job, watch, Story.Noon, Now, (alert, _) =>
                Run is not null
                    ? AlertFormatter.WithSummary(alert, Run, quotesOutput: true)
                    : AlertFormatter.WithOutput(alert with { NodeCount = FailedNodes }, Output, 10, findsCause: true)
            );

        return watch is null ? new AlertEntry() : JobAlerts.CloseForDeletedJob(watch, Now);
    }

    /// <summary>Applies the entry, then simulates a failover by rebuilding the state from a snapshot.</summary>
    public void Store(AlertEntry entry)
    {
        State.Apply(entry);
        var whole = State.Snapshot;
        State = new AlertState("test");
        State.Apply(whole);
    }

    private void FinishRun(Outcome outcome)
    {
        failures = FailureStreak.ApplyOutcome(failures, outcome);
        Job = Job! with
        {
            LastOutcomes =
            [
                new LastOutcome(
                    ExecutionId.Scheduled(Job.Name, Now),
                    outcome,
                    outcome == Outcome.Succeeded ? SuccessReason : Reason,
                    Now
                ),
                .. Job.LastOutcomes.Take(JobState.MaxLastOutcomes - 1),
            ],
            HasReachedFailureThreshold = failures >= (Job.Definition.Alerts.AfterFailures ?? 1),
        };
    }

    private bool SendNext()
    {
        Store(NotificationQueue.ConsolidatePendingDeliveries(State, Policy, NoneInFlight, Now));
        var due = DeliveryScheduler.StartDueDeliveries(State, Policy, NoneInFlight, Now);
        Store(due);
        foreach (var delivery in due.Deliveries)
        {
            Messages.Add(State.GetMessage(delivery));
            Store(
                DeliveryScheduler.RecordDeliveryResult(
                    State,
                    delivery,
                    new DeliveryResult(DeliveryState.Delivered, ""),
                    Policy,
                    Now
                )
            );
        }

        return !due.IsEmpty;
    }
}
