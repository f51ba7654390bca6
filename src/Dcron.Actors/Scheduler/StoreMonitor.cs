using Dcron.Actors.ClusterState;
using Dcron.Actors.Primitives;
using Dcron.Actors.Stores;
using Dcron.Core.Health;

namespace Dcron.Actors.Scheduler;

/// <summary>To the scheduler: the last entry of its own stream, as the store has it.</summary>
internal sealed record StreamEndRead(long SequenceNr) : INoSerializationVerificationNeeded, IDeadLetterSuppression;

/// <summary>Finds a store rollback or a later term while no actor writes; one child of the scheduler per term. A store
/// loses its latest writes first, so each check reads the stream written last and one other in rotation, and also the
/// scheduler's stream, where terms begin. It has no stored state.</summary>
/// <param name="forbidGaps">Makes the journal fail a write that follows a gap, which reveals a rollback at once.</param>
internal sealed class StoreMonitor(IActorRef scheduler, TimeSpan interval, Func<Task> forbidGaps, TimeProvider clock)
    : UntypedActor
{
    private static readonly TimeSpan SharedStoreInterval = TimeSpan.FromSeconds(2),
        LongInterval = TimeSpan.FromMinutes(1);

    private readonly StoreMemory memory = StoreMemory.For(Context.System);
    private readonly JournalReader reader = new(Context.System);
    private readonly WakeTimer timer = new(clock, Context.Self);
    private readonly ILoggingAdapter log = Context.GetLogger();
    private (Task Done, long StartedAt) preparation = (Task.Run(forbidGaps), clock.GetTimestamp());
    private SchedulerProblem? problem;
    private int rotation;

    public static SchedulerFeature CreateFeature(Func<Task> forbidGaps) => new("store", term =>
        {
            // SQLite does not fail over, and an idle node should not wake for it.
            var interval = term.Settings.UsesMembershipTable ? SharedStoreInterval : LongInterval;
            return Props.Create(() => new StoreMonitor(term.Scheduler, interval, forbidGaps, term.Clock));
        });

    protected override void PreStart() => timer.WakeAfter(interval);

    protected override void PostStop() => timer.Dispose();

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case Wake:
                RetryPreparationIfDue();
                ReadPositions(memory.Witness!);
                break;
            case PositionsRead m:
                foreach (var (stream, stored) in m.Positions)
                    memory.Guard!.VerifyPosition(stream, m.Witness!.GetPosition(stream), stored);
                if (m.Positions.TryGetValue(StoredStreams.Scheduler, out var end))
                    scheduler.Tell(new StreamEndRead(end));
                timer.WakeAfter(interval);
                break;
            default:
                Unhandled(message);
                break;
        }
    }

    // Other checks report a store that does not answer.
    private void ReadPositions(StoreWitness seen)
    {
        rotation = (rotation + 1) % Math.Max(1, seen.Positions.Length);
        var streams = seen.Positions.Where(
            (one, i) =>
                i == rotation || one.Stream == StoredStreams.Scheduler || one.Stream == memory.Guard!.LastWrittenStream
        );
        _ = reader
            .ReadPositionsAsync(streams)
            .PipeTo(Self, success: read => new PositionsRead(seen, read), failure: _ => new PositionsRead(seen, []));
    }

    private void RetryPreparationIfDue()
    {
        if (!preparation.Done.IsCompleted)
            return;
        var failure = preparation.Done.Exception;
        var latest =
            failure is null || StreamProblems.IsOutage(failure) ? null : StreamProblems.ForMissingGapCheck(failure);
        if (latest != problem)
        {
            problem = latest;
            Context.System.EventStream.Publish(
                StatusPart.ForProblems("gap-check", () => latest is null ? [] : [latest])
            );
            if (latest is not null)
                log.Warning("{0}. {1}", latest.Cause, latest.Remedy);
        }

        if (failure is not null && clock.GetElapsedTime(preparation.StartedAt) >= LongInterval)
            preparation = (Task.Run(forbidGaps), clock.GetTimestamp());
    }
}
