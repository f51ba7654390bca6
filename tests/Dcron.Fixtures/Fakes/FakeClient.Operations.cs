using System.Collections.Immutable;
using Dcron.Actors.Protocol;
using Dcron.Core.Executions;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;

namespace Dcron.Fixtures;

// Drains, pause rules, the queue, concurrent changes and a slow history.
internal sealed partial class FakeClient
{
    /// <summary>Called before a command is executed, to simulate a concurrent change.</summary>
    public Action<JobCommand> BeforeCommand { get; set; } = _ => { };

    /// <summary>Whether execution lookups hang until they are cancelled.</summary>
    public bool HangsOnExecutionLookup { get; set; }

    public async Task<ExecutionView?> FindExecutionAsync(ExecutionId id, CancellationToken cancel)
    {
        if (HangsOnExecutionLookup)
            await Task.Delay(Timeout.InfiniteTimeSpan, TimeProvider.System, cancel);
        return await RespondAsync(() => Executions.GetValueOrDefault(id));
    }

    public Task<DrainAnswer> DrainNodeAsync(DrainNode drain, CancellationToken cancel) =>
        RespondAsync(() =>
        {
            var known = Nodes.First(n => n.Name == drain.Node);
            var next = new Drain(drain.Node, drain.Reason, drain.By, Now);
            Nodes = Nodes.Replace(known, known with { Drain = next });
            return new DrainAnswer(
                known.Drain is null ? JobChange.Created
                    : known.Drain == next ? JobChange.None
                    : JobChange.Updated,
                next
            );
        });

    public Task<DrainAnswer> UndrainNodeAsync(string node, CancellationToken cancel) =>
        RespondAsync(() =>
        {
            if (Nodes.FirstOrDefault(n => n.Name == node) is not { Drain: { } drain } known)
                return new DrainAnswer(JobChange.None, null);
            Nodes = Nodes.Replace(known, known with { Drain = null });
            return new DrainAnswer(JobChange.Deleted, drain);
        });

    public QueueShown Queue { get; set; } = new([], []);

    public Task<QueueShown> ShowQueueAsync(int limit, CancellationToken cancel) =>
        RespondAsync(() => Queue with { Waiting = [.. Queue.Waiting.Take(limit)] });

    public SortedDictionary<JobId, DeletedJob> Deleted { get; } = [];

    public Task<Page<DeletedJob>> ListDeletedAsync(JobId? after, int limit, CancellationToken cancel) =>
        RespondAsync(() =>
        {
            var rest = Deleted.Values.Where(d => after is null || d.Name > after).ToList();
            return new Page<DeletedJob>([.. rest.Take(limit)], rest.Count > limit ? rest[limit - 1].Name.Value : null);
        });

    public Task<DeletedJob?> FindDeletedAsync(JobId job, CancellationToken cancel) =>
        RespondAsync(() =>
        {
            lock (Deleted)
                return Deleted.GetValueOrDefault(job);
        });

    public List<PauseRule> Pauses { get; } = [];

    public Task<PauseAnswer> PauseJobsAsync(SetPause pause, CancellationToken cancel) =>
        RespondAsync(() =>
        {
            var rule = new PauseRule(pause.Label, pause.Reason, pause.By, Now, pause.Until);
            var change = Pauses.RemoveAll(p => p.Id == rule.Id) > 0 ? JobChange.Updated : JobChange.Created;
            Pauses.Add(rule);
            return new PauseAnswer(change, rule, [.. Unreached]);
        });

    public Task<PauseAnswer> LiftPauseAsync(string id, CancellationToken cancel) =>
        RespondAsync(() =>
        {
            var rule = Pauses.Find(p => p.Id == id);
            if (rule is null)
                return new PauseAnswer(JobChange.None, null, []);
            Pauses.Remove(rule);
            return new PauseAnswer(JobChange.Deleted, rule, []);
        });

    public Task<ImmutableArray<PauseRule>> ListPausesAsync(CancellationToken cancel) =>
        RespondAsync(() => Pauses.ToImmutableArray());
}
