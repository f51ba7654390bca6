using System.Reflection;
using System.Text.Json;
using Dcron.Actors.Protocol;
using Dcron.Actors.Upgrades;
using Dcron.Actors.Wire;
using Dcron.Actors.Wire.Journal;
using Dcron.Core.Definitions;
using Dcron.Core.Documents;
using Dcron.Core.Executions;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;
using Dcron.Core.Schedules;
using Dcron.Core.Work;
using Google.Protobuf;
using Microsoft.Extensions.Logging.Abstractions;

namespace Dcron.Actors.Tests.Wire;

/// <summary>A busy partition compresses its journal entries and snapshots without loss.</summary>
public sealed class PartitionEntriesSpec
{
    private static readonly DateTimeOffset Noon = new(2026, 11, 24, 12, 0, 0, TimeSpan.Zero);
    private static readonly WireType Entries = WireTable.ByManifest["pe"];
    private static readonly WireType Snapshots = WireTable.ByManifest["ps"];

    [Fact]
    public void A_small_entry_stays_uncompressed_so_that_the_first_release_can_read_it()
    {
        var entry = Entry(PartitionEntries.MinEventsToCompress - 1);

        Assert.Equal(entry.ToProto().ToByteArray(), Entries.Serialize(entry));
    }

    [Fact]
    public void A_large_entry_is_compressed_and_round_trips()
    {
        var entry = Entry(3000);

        var bytes = Entries.Serialize(entry);

        Assert.InRange(bytes.Length, 1, entry.ToProto().CalculateSize() / 2);
        Assert.Equal(entry.ToProto(), ((PartitionEvents)Entries.Deserialize(bytes)).ToProto());
    }

    [Fact]
    public void A_compressed_entry_is_rejected_by_the_first_release_or_if_truncated()
    {
        var bytes = Entries.Serialize(Entry(PartitionEntries.MinEventsToCompress));

        Assert.Throws<InvalidProtocolBufferException>(() =>
            Dcron.Actors.Wire.Proto.PartitionEvents.Parser.ParseFrom(bytes)
        );
        Assert.All([1, 6, bytes.Length - 1], length =>
            Assert.Throws<InvalidDataException>(() => Entries.Deserialize(bytes[..length]))
        );
    }

    [Fact]
    public void A_snapshot_with_many_armed_attempts_is_compressed_and_round_trips()
    {
        var planned = Entry(3 * PartitionEntries.MinOpenExecutionsToCompress)
            .Events.OfType<JobEvent.ExecutionPlanned>();
        var snapshot = new PartitionSnapshot([.. planned.Chunk(4).Select(JobWithArmedAttempts)], [], []) { Term = 4 };

        var bytes = Snapshots.Serialize(snapshot);

        Assert.InRange(bytes.Length, 1, snapshot.ToProto().CalculateSize() / 2);
        Assert.Equal(snapshot.ToProto(), ((PartitionSnapshot)Snapshots.Deserialize(bytes)).ToProto());
    }

    [Fact]
    public void Ordinary_jobs_share_their_rare_fields_after_a_run_and_after_recovery()
    {
        var events = ExecutionEvents(0);
        var document = JsonElement.Parse(
            """{"name": "j0", "schedule": "@hourly", "work": {"kind": "shell", "command": "true"}}"""
        );
        Assert.True(JobDocument.TryRead(document, null, out var definition, out _));
        var hasRun = events
            .Prepend(new JobEvent.Put(definition.Name, Noon, definition, 1))
            .Aggregate((JobState?)null, JobState.Apply)!;
        var bytes = Snapshots.Serialize(new PartitionSnapshot([hasRun], [], []));
        var recovered = Assert.Single(((PartitionSnapshot)Snapshots.Deserialize(bytes)).Jobs);
        var other = NewJobState(JobId.Parse("other"))!;

        Assert.All([hasRun, recovered], job =>
        {
            Assert.Same(GetRareFields(other), GetRareFields(job));
            Assert.Same(GetRareFields(other.Definition), GetRareFields(job.Definition));
        });

        static object? GetRareFields(object job) =>
            job.GetType().GetField("rare", BindingFlags.Instance | BindingFlags.NonPublic)!.GetValue(job);
    }

    [Fact]
    public async Task Compresses_only_after_all_scheduler_nodes_agree_and_the_store_is_upgraded()
    {
        var entry = Entry(3 * PartitionEntries.MinOpenExecutionsToCompress);
        var snapshot = new PartitionSnapshot(
            [.. entry.Events.OfType<JobEvent.ExecutionPlanned>().Chunk(4).Select(JobWithArmedAttempts)],
            [],
            []
        );
        var mark = new BlockingFormatMarker();
        var old = new HashSet<string> { "scheduler", "name:old" };
        List<HashSet<string>> members =
        [
            ["scheduler", "setting:formats-2=on"],
            ["executor"],
            old,
        ];
        var gate = new FormatGate(mark, () => members, NullLogger.Instance, TimeProvider.System);

        AssertCompressed(false);
        Assert.Equal(["old"], gate.GetBlockingNodes(StoreFormat.V2));
        members.Remove(old);
        AssertCompressed(false);
        mark.Written.SetResult();
        await Task.Run(
            () => Assert.True(SpinWait.SpinUntil(() => gate.TryEnable(StoreFormat.V2), TimeSpan.FromMinutes(2))),
            TestContext.Current.CancellationToken
        );
        AssertCompressed(true);
        members.Add(old);
        AssertCompressed(false);

        void AssertCompressed(bool both) =>
            Assert.Equal(
                (both, both),
                (
                    Entries.Serialize(entry.WithCompressionIfAllowed(gate))[0] == 0,
                    Snapshots.Serialize(snapshot.WithCompressionIfAllowed(gate))[0] == 0
                )
            );
    }

    private static JobState JobWithArmedAttempts(JobEvent.ExecutionPlanned[] planned) =>
        planned
            .Select(e =>
                e with
                {
                    Execution = e.Execution with { Job = planned[0].Job },
                    Attempts = [e.Attempts[0] with { Number = 1 }],
                }
            )
            .Aggregate(NewJobState(planned[0].Job), JobState.Apply)!;

    private static JobState? NewJobState(JobId job) =>
        JobState.Apply(
            null,
            new JobEvent.Put(
                job,
                Noon,
                new JobDefinition
                {
                    Name = job,
                    Schedule = ScheduleParser.Parse("@every 1s", null, job),
                    Work = new NoopWork(),
                },
                1
            )
        );

    private static PartitionEvents Entry(int events) =>
        new([.. Enumerable.Range(0, events).SelectMany(ExecutionEvents).Take(events)]) { NeedsNotification = true };

    // Consecutive executions differ in as many fields as possible.
    private static JobEvent[] ExecutionEvents(int i)
    {
        var job = JobId.Parse($"j{i}");
        var at = Noon.AddMilliseconds(i);
        var outcome = i % 7 == 6 ? Outcome.Failed : Outcome.Succeeded;
        var id = new AttemptId(
            new ExecutionId(job, Noon.AddSeconds(i % 5), i % 11 == 10 ? "m1" : ""),
            $"n{i % 3}",
            1 + (i % 2)
        );
        return
        [
            new JobEvent.ExecutionPlanned(
                job,
                at,
                id.Execution,
                Trigger.Schedule,
                [new PlannedAttempt(id.Node, new Incarnation(i % 3), id.Number, at)]
            ),
            new JobEvent.AttemptFinished(
                job,
                at,
                id,
                new AttemptResult(outcome, i % 3 == 0 ? null : 100 * (i % 5), "", at, at.AddMilliseconds(1))
            ),
            new JobEvent.ExecutionEnded(job, at, id.Execution, outcome, ""),
        ];
    }

    private sealed class BlockingFormatMarker : IStoreFormatMarker
    {
        public TaskCompletionSource Written { get; } = new();

        public Task<StoreFormat> ReadFormatAsync(CancellationToken cancel) => Task.FromResult(StoreFormat.V1);

        public Task RaiseFormatAsync(StoreFormat format, CancellationToken cancel) => Written.Task;
    }
}
