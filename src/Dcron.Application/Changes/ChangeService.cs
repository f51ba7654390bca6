using System.Collections.Immutable;
using Dcron.Actors.Client;
using Dcron.Actors.Projection;
using Dcron.Application.Access;
using Dcron.Core.Access;
using Dcron.Core.Calendars;
using Dcron.Core.Changes;
using Dcron.Core.Definitions;
using Dcron.Core.Identity;
using Dcron.Core.Jobs;

namespace Dcron.Application.Changes;

/// <summary>Where one caller has a change foreseen, made and undone: the same for pages and API. Each step is guarded and audited as any command is.</summary>
public sealed class ChangeService(IDcronClient client, IJobProjection jobs, CallerContext access, ChangeLog log, TimeProvider clock)
{
    /// <summary>Those of callers who may do nothing that this one may not, the latest first.</summary>
    public IEnumerable<MadeChange> Recent
    {
        get
        {
            var caller = access.Demand(Right.See);
            return log.All.Where(change => caller.Covers(change.Caller));
        }
    }

    public Task<ImmutableArray<Impact>> ForeseeAsync(Proposal proposal, CancellationToken cancel) =>
        ReckonAsync((situation, _) => Forecast.Of(situation, proposal, clock.GetUtcNow(), cancel: cancel), cancel);

    public Task<Spread> SpreadAsync(DateTimeOffset hour, Func<JobDefinition, bool> mayMove, CancellationToken cancel) =>
        ReckonAsync((situation, all) => Spread.Of(situation, all, mayMove, hour, clock.GetUtcNow()), cancel);

    /// <summary>Begins it; <see cref="MadeChange.Doing"/> tells how far it is.</summary>
    /// <exception cref="AccessDeniedException">The caller may not do such things.</exception>
    public MadeChange Make(Proposal proposal, string by)
    {
        var change = new MadeChange(proposal, access.Demand(Right.Operate), access.By(by), clock.GetUtcNow(), Begin(proposal, isUndo: false));
        if (!proposal.Steps.IsEmpty) log.Add(change);
        return change;
    }

    /// <summary>Ends when the undo has begun.</summary>
    /// <inheritdoc cref="Make"/>
    public Task<ChangeRun> UndoAsync(MadeChange change) => change.UndoAsync(reverse => Begin(reverse, isUndo: true));

    private ChangeRun Begin(Proposal proposal, bool isUndo)
    {
        foreach (var right in proposal.Steps.Select(step => step.Needs).Distinct()) access.Demand(right);
        return new ChangeRun(proposal.Steps, step => new StepExecutor(client, clock, isUndo).TakeAsync(step));
    }

    private async Task<T> ReckonAsync<T>(Func<Situation, IReadOnlyList<JobView>, T> reckon, CancellationToken cancel)
    {
        var (all, cluster) = ((await jobs.FreshAsync(cancel)).Jobs, await client.ShowClusterAsync(cancel));
        var found = await Task.WhenAll((await client.ListCalendarsAsync(cancel)).Select(calendar => client.FindCalendarAsync(calendar.Name, cancel)));
        var calendars = CalendarCatalogue.Of(0, found.OfType<CalendarDefinition>());
        return await Task.Run(() => reckon(Situation.Of(all, cluster.Members, calendars, cluster.Pauses), all), cancel);
    }
}
