using Akka.Actor;
using Akka.Event;
using Akka.Persistence;
using Dcron.Actors.Access;
using Dcron.Actors.Alerts;
using Dcron.Actors.ClusterState;
using Dcron.Actors.Primitives;
using Dcron.Actors.Protocol;
using Dcron.Core.Alerts;
using Dcron.Core.Backups;
using Dcron.Core.Links;
using Dcron.Core.Membership;

namespace Dcron.Actors.Tests.Scheduler;

/// <summary>Pluggable features, which the scheduler hosts without depending on their code.</summary>
public sealed class SchedulerFeaturesSpec(ITestOutputHelper output) : SingleNodeTest(output)
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_new_feature_gets_its_messages_and_starts_again_in_each_term()
    {
        Features.Add(
            new SchedulerFeature(
                "new",
                term => Props.Create(() => new FactsActor(term.Number, term.Scheduler)),
                message => message is string
            )
        );
        await JoinAsync();

        foreach (var term in new[] { 1, 2 })
        {
            var scheduler = StartScheduler();
            Assert.Equal(term, (await scheduler.Ask<Answer>("facts?", Until.Patience, Cancel)).Term);
            await StopAsync(scheduler);
        }
    }

    [Fact]
    public async Task A_feature_receives_membership_and_executor_changes_before_its_next_message()
    {
        Features.Add(
            new SchedulerFeature(
                "new",
                term => Props.Create(() => new FactsActor(term.Number, term.Scheduler)),
                message => message is string
            )
        );
        await JoinAsync();
        var scheduler = StartScheduler();
        Assert.Equal(
            new SchedulerFacts(null, ExecutorRegistry.Empty, null) { DepartedExecutors = [] },
            await FactsAsync()
        );

        var members = new MemberList("id", "payroll", 3, [], []);
        scheduler.Tell(members, TestActor);
        Assert.Same(members, (await FactsAsync()).Members);

        var executors = ExecutorRegistry.Empty.WithChange(new RegistryChange(0, 7, [], [], []));
        scheduler.Tell(new RegistryPersisted(executors, []), TestActor);
        Assert.Same(executors, (await FactsAsync()).Executors);

        async Task<SchedulerFacts> FactsAsync() =>
            (await scheduler.Ask<Answer>("facts?", Until.Patience, Cancel)).Facts;
    }

    [Fact]
    public async Task A_feature_actor_stashes_messages_in_order_until_it_has_the_scheduler_state()
    {
        var scheduler = CreateTestProbe();
        var facts = new SchedulerFacts(null, ExecutorRegistry.Empty, null);
        var actor = Sys.ActorOf(Props.Create(() => new FactsActor(1, scheduler.Ref)));
        actor.Tell("during recovery", TestActor);
        await scheduler.ExpectMsgAsync<SubscribeToFacts>(cancellationToken: Cancel);
        actor.Tell("before the facts", TestActor);

        actor.Tell(facts, scheduler.Ref);
        actor.Tell("after them", TestActor);

        foreach (var question in new[] { "during recovery", "before the facts", "after them" })
            Assert.Equal(new Answer(question, 1, facts), await ExpectMsgAsync<Answer>(cancellationToken: Cancel));
    }

    [Fact]
    public async Task The_scheduler_and_its_features_warn_when_old_data_stays_in_the_store()
    {
        await JoinAsync();
        var scheduler = StartScheduler();
        var feature = Sys.ActorOf(Props.Create(() => new FactsActor(1, scheduler)));
        Sys.EventStream.Subscribe(TestActor, typeof(Warning));
        var cause = new IOException("The disk is full.");
        (object Message, string Subject)[] failures =
        [
            (new DeleteMessagesFailure(cause, 1), "old journal entries"),
            (new DeleteSnapshotsFailure(SnapshotSelectionCriteria.Latest, cause), "old snapshots"),
        ];

        foreach (var actor in new[] { feature, scheduler })
        foreach (var (message, subject) in failures)
        {
            actor.Tell(message, TestActor);
            var warning = await FishForMessageAsync<Warning>(w => w.Cause == cause, cancellationToken: Cancel);
            Assert.Contains(subject, warning.Message.ToString());
        }
    }

    [Fact]
    public async Task Starts_no_token_actor_if_there_are_no_tokens()
    {
        var silent = new Reloadable<AlertPolicy>(new AlertPolicy([], TimeSpan.Zero, TimeSpan.Zero, TimeSpan.Zero, 0));
        var alerting = new AlertDependencies(
            silent,
            () => throw new InvalidOperationException("no channel"),
            () => throw new InvalidOperationException("no channel"),
            _ => throw new InvalidOperationException("no stall report")
        );
        Features.AddRange([TokenActor.Feature, AlertActor.CreateFeature(alerting)]);
        await JoinAsync();
        var scheduler = StartScheduler();

        Assert.Empty(
            (await scheduler.Ask<BackupPage>(new ReadBackup(BackupPart.Troubles), Until.Patience, Cancel)).Troubles
        );

        Assert.Null(
            (
                await Sys.ActorSelection(scheduler.Path / "tokens")
                    .Ask<ActorIdentity>(new Identify(null), Until.Patience, Cancel)
            ).Subject
        );
    }

    private sealed record Answer(string Question, long Term, SchedulerFacts Facts);

    private sealed class FactsActor(long term, IActorRef scheduler)
        : ClusterStateActor("facts", term, TimeProvider.System, schedulerFactsSource: scheduler)
    {
        protected override void OnTermEntered() { }

        protected override bool TryApplyStoredEntry(object entry) => false;

        protected override bool TryHandleMessage(object message)
        {
            Sender.Tell(new Answer((string)message, Term, Facts));
            return true;
        }
    }
}
