using System.Collections.Immutable;
using Dcron.Core.Executions;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;
using Dcron.Core.Rules;
using Dcron.Core.Schedules;

namespace Dcron.Core.Tests.Rules;

/// <summary>Simulates dependent jobs, with immediate delivery of upstream results. The clock starts at the same time as
/// that of <see cref="Story"/>.</summary>
internal sealed class Chain
{
    private readonly Dictionary<JobId, JobState> jobs = [];
    private int runs;

    public DateTimeOffset Now { get; private set; } = Story.Noon;

    public List<JobEvent> Events { get; } = [];

    public List<NodeInfo> Nodes { get; } = [Story.Node("a", 1)];

    public IEnumerable<JobState> Jobs => jobs.Values;

    /// <summary>Creates extract, transform, load and report. Extract runs every minute, and each other job depends on
    /// the previous one.</summary>
    public static Chain CreateFourStepPipeline()
    {
        var chain = new Chain();
        chain.Put("extract", "@every 60s");
        chain.PutAfter("transform", "extract");
        chain.PutAfter("load", "transform");
        chain.PutAfter("report", "load");
        return chain;
    }

    public void Put(string name, string schedule) =>
        Ask(new JobCommand.Put(Story.Definition(schedule) with { Name = JobId.Parse(name) }));

    public void PutAfter(string name, params string[] parents) =>
        PutAfter(name, AfterOn.Success, AfterJoin.All, parents);

    public void PutAfter(string name, AfterOn on, AfterJoin join, params string[] parents) =>
        Ask(new JobCommand.Put(Story.DependentJob(on, join, parents) with { Name = JobId.Parse(name) }));

    public JobReply Ask(JobCommand command)
    {
        var decision = JobDecisions.Decide(jobs.GetValueOrDefault(command.Job), command, Context);
        ApplyDecision(command.Job, decision);
        foreach (
            var id in jobs.GetValueOrDefault(command.Job)
                ?.Open.SelectMany(o => o.Attempts)
                .Where(a => a.Phase == AttemptPhase.Revoking)
                .Select(a => a.Id)
                .ToList()
                ?? []
        )
            ApplyRule(command.Job, d => AttemptResultRules.HandleRevocationConfirmed(d, id));
        DeliverResults();
        return decision.Reply!;
    }

    /// <summary>Runs a job for the due time of one of its executions.</summary>
    public JobReply Rerun(ExecutionId replaced) =>
        Ask(new JobCommand.Run(replaced.Job, $"m{++runs}") { InPlaceOf = replaced });

    public JobReply Run(string job) => Ask(new JobCommand.Run(JobId.Parse(job), $"m{++runs}"));

    public Chain At(double seconds)
    {
        Now = Story.Noon.AddSeconds(seconds);
        foreach (var job in jobs.Keys.ToList())
            ApplyRule(job, _ => { });
        DeliverResults();
        return this;
    }

    /// <summary>Finishes all open executions of the job.</summary>
    public void FinishAll(string job, Outcome outcome = Outcome.Succeeded)
    {
        foreach (var open in jobs[JobId.Parse(job)].Open)
            Finish(open, outcome);
    }

    public void Finish(OpenExecution open, Outcome outcome)
    {
        foreach (var attempt in open.Attempts)
            ApplyRule(open.Id.Job, d =>
                AttemptResultRules.FinishAttempt(
                    d,
                    attempt.Id,
                    new AttemptResult(outcome, null, "", outcome == Outcome.Skipped ? null : Now, Now)
                )
            );
        DeliverResults();
    }

    /// <summary>Makes every job check whether the upstream results that it awaits can still arrive.</summary>
    public void CheckAwaitedResults()
    {
        foreach (var job in jobs.Values.ToList())
        {
            foreach (var (parent, join) in Joins.GetAwaitedParents(job))
            {
                var inquiry = new UpstreamProbe(job.Name, parent, join.Due, join.Suffix);
                while (inquiry?.NextJobToCheck is { } asked)
                    inquiry = inquiry.CheckNextJob(jobs.GetValueOrDefault(asked), Context);
                if (inquiry is not null)
                    ApplyRule(job.Name, d =>
                        Joins.ApplyMissingParentResult(d, parent, join.Due, join.Suffix, inquiry.MissingResultCause!)
                    );
            }
        }

        DeliverResults();
    }

    public JobState Find(string job) => jobs[JobId.Parse(job)];

    public ExecutionId Id(string job, double due, string suffix = "") =>
        new(JobId.Parse(job), Story.Noon.AddSeconds(due), suffix);

    /// <summary>Describes each decision for a due time: "runs" for a plan, or the reason for a skip.</summary>
    public IEnumerable<string> GetDecisions(string job, double due, string suffix = "") =>
        Events
            .Where(e => e.Job.Value == job)
            .Select(e =>
                e switch
                {
                    JobEvent.ExecutionPlanned x when x.Execution == Id(job, due, suffix) => "runs",
                    JobEvent.JoinSkipped x when x.Execution == Id(job, due, suffix) => x.Reason,
                    _ => "",
                }
            )
            .Where(fate => fate.Length > 0);

    private PlanningContext Context =>
        new(Now, TimeSpan.Zero, TimeSpan.FromSeconds(10), Nodes)
        {
            Dependents = jobs
                .Values.Where(j => !j.Deleted)
                .SelectMany(j => j.Parents.Select(parent => (parent, j.Name)))
                .GroupBy(e => e.parent, e => e.Name)
                .ToImmutableDictionary(g => g.Key, g => g.Order().ToImmutableArray()),
        };

    private void ApplyRule(JobId job, Action<Decision> rule)
    {
        if (!jobs.TryGetValue(job, out var state))
            return;
        var decision = new Decision(state, Context);
        rule(decision);
        Planning.PlanDueTimes(decision);
        ApplyDecision(job, decision);
    }

    private void ApplyDecision(JobId job, Decision decision)
    {
        Events.AddRange(decision.Events);
        if (decision.State is { } state)
            jobs[job] = state;
        else
            jobs.Remove(job);
    }

    private void DeliverResults()
    {
        while (jobs.Values.FirstOrDefault(j => !j.ParentOutbox.Undelivered.IsEmpty) is { } parent)
        {
            var outbox = parent.ParentOutbox;
            var name = parent.Name;
            foreach (var dependent in outbox.Undelivered.SelectMany(u => u.Dependents).Distinct())
            {
                ApplyRule(dependent, d =>
                    Joins.ApplyParentResults(
                        d,
                        name,
                        outbox.Epoch,
                        outbox.Undelivered.RemoveAll(u => !u.Dependents.Contains(dependent))
                    )
                );
                ApplyDecision(
                    name,
                    Joins.RecordDelivery(jobs[name], Context, dependent, outbox.Undelivered[^1].Number)
                );
                ApplyRule(name, _ => { });
                if (!jobs.ContainsKey(name))
                    break;
            }
        }
    }
}
