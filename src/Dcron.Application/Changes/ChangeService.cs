using System.Collections.Immutable;
using Dcron.Actors.Projection;
using Dcron.Actors.Protocol;
using Dcron.Application.Access;
using Dcron.Application.Errors;
using Dcron.Contracts.Errors;
using Dcron.Core.Changes;
using Dcron.Core.Definitions;
using Dcron.Core.Identity;
using Dcron.Core.Jobs;

namespace Dcron.Application.Changes;

/// <summary>Where one caller has a change foreseen, made and undone: the same for pages and API. Each step is guarded and audited as any command is.</summary>
public sealed class ChangeService(GuardedClient client, IJobProjection jobs, CallerContext access, ChangeLog log, TimeProvider clock)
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

    /// <param name="id"><c>latest</c>: the caller's own last change.</param>
    public MadeChange Find(string id) =>
        Recent.FirstOrDefault(one => id == "latest" ? one.Caller.Subject == access.Caller!.Subject : one.Id == id) ?? throw new RefusalException(
            ProblemKind.ChangeNotFound,
            $"Change '{Excerpt.Of(id)}' was not found on this node. A change can be undone only on the node that made it, and only until that node restarts.");

    /// <summary>Resolves a request against the present jobs and nodes.</summary>
    public async Task<(Proposal Proposal, Spread? Spread)> ProposeAsync(ChangeRequest asked, CancellationToken cancel)
    {
        if (asked.Edit is { Fields: "" }) throw RefusalException.Invalid(new Problem("set", "must set at least one field", """{"timeout": "10m"}"""));
        access.Demand(asked.Needs);
        if (asked.Node is { } node) await client.DryRun().DrainNodeAsync(new DrainNode(node, asked.Reason, asked.By), cancel);
        var picture = await jobs.FreshAsync(cancel);
        if (asked.Jobs?.RemoveAll(job => picture.Find(job) is not null) is [var missing, ..])
        {
            // For the audit, in case it is another team's.
            await client.FindToChangeAsync(missing, asked.Action is "edit" or "spread" ? "job.put" : $"job.{asked.Action}", cancel);
            throw RefusalException.NotFound(missing);
        }

        var chosen = asked.Jobs?.Select(job => picture.Find(job)!)
            ?? picture.Select(JobQuery.All with { Text = asked.Search, Label = asked.Label }, 0, int.MaxValue).Items;
        var names = chosen.Select(job => job.Definition.Name).ToHashSet();
        var spread = asked.Hour is { } hour ? await SpreadAsync(hour, job => names.Contains(job.Name), cancel) : null;
        return (spread?.Proposal ?? Propose(asked, chosen), spread);
    }

    /// <summary>The dry run of a change or an undo, and what its steps would do to the next day.</summary>
    /// <returns>The proposal with the steps that would be refused added to <see cref="Proposal.LeftOut"/>.</returns>
    public async Task<(Proposal Proposal, ImmutableArray<Impact> Impacts)> ForeseeAsync(Proposal proposal, CancellationToken cancel)
    {
        var run = Begin(proposal, client.DryRun(await jobs.FreshAsync(cancel)));
        await run.EndAsync(cancel);
        var accepted = proposal with { Steps = [.. proposal.Steps.Where((_, i) => run.IsDone(i))] };
        var impacts = await ReckonAsync((situation, _) => Forecast.Of(situation, accepted, clock.GetUtcNow(), cancel: cancel), cancel);
        return (proposal with { LeftOut = [.. proposal.LeftOut, .. run.Refused] }, impacts);
    }

    public Task<Spread> SpreadAsync(DateTimeOffset hour, Func<JobDefinition, bool> mayMove, CancellationToken cancel) =>
        ReckonAsync((situation, all) => Spread.Of(situation, all, mayMove, hour, clock.GetUtcNow()), cancel);

    /// <summary>Begins it; <see cref="MadeChange.Doing"/> tells how far it is.</summary>
    /// <param name="fingerprint">Only if the proposal still has this one; null: whatever it is.</param>
    /// <exception cref="RefusalException">The caller may not do such things.</exception>
    public MadeChange Make(Proposal proposal, string by, string? fingerprint = null)
    {
        if (fingerprint is not null && fingerprint != proposal.Fingerprint())
            throw new RefusalException(ProblemKind.Refused, "Nothing was changed because the result would no longer match the dry run. Repeat the dry run.");
        var change = new MadeChange(proposal, access.Demand(Right.Operate), access.By(by), clock.GetUtcNow(), Begin(proposal, client));
        if (!proposal.Steps.IsEmpty) log.Add(change);
        return change;
    }

    /// <summary>Ends when the undo has begun.</summary>
    /// <inheritdoc cref="Make"/>
    public Task<ChangeRun> UndoAsync(MadeChange change) => change.UndoAsync(reverse => Begin(reverse, client));

    private static Proposal Propose(ChangeRequest asked, IEnumerable<JobView> chosen) => asked.Action switch
    {
        "edit" => Proposal.Edit(chosen, asked.Edit!),
        "pause" => Proposal.Pause(chosen, asked.Reason, asked.By, asked.Until),
        "resume" => Proposal.Resume(chosen),
        "delete" => Proposal.Delete(chosen),
        "calendar" => Proposal.PutCalendar(asked.Calendar!),
        "drain" => Proposal.Drain(asked.Node!, asked.Reason, asked.By),
        _ => throw new ArgumentOutOfRangeException(nameof(asked), asked.Action, "This action has no proposal."),
    };

    private ChangeRun Begin(Proposal proposal, GuardedClient target)
    {
        foreach (var right in proposal.Steps.Select(step => step.Needs).Distinct()) access.Demand(right);
        return new ChangeRun(proposal.Steps, step => new StepExecutor(target, clock, proposal.IsUndo).TakeAsync(step));
    }

    private async Task<T> ReckonAsync<T>(Func<ForecastInput, IReadOnlyList<JobView>, T> reckon, CancellationToken cancel)
    {
        var (all, cluster) = ((await jobs.FreshAsync(cancel)).Jobs, await client.ShowClusterAsync(cancel));
        var calendars = await client.ReadCalendarsAsync(cancel);
        return await Task.Run(() => reckon(ForecastInput.Of(all, cluster.Members, calendars, cluster.Pauses), all), cancel);
    }
}
