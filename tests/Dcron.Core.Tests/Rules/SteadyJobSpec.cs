using System.Collections;
using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;
using Dcron.Core.Rules;

namespace Dcron.Core.Tests.Rules;

/// <summary>Verifies that the fast path produces the same events and state as the general rules, step by
/// step.</summary>
public sealed class SteadyJobSpec
{
    private static readonly string[] Schedules = ["* * * * * *", "@every 2s", "*/7 * * * * *"];

    [Fact]
    public void The_fast_path_matches_the_general_rules()
    {
        var steady = 0;
        var declined = 0;
        for (var seed = 0; seed < 100; seed++)
        {
            var random = new Random(seed);
            var twins = new DifferentialRunner(CreateRandomStory(random));
            for (var step = 0; step < 60; step++)
                twins.Step(random);
            steady = steady + twins.SteadyEvents;
            declined = declined + twins.FallbackCount;
        }

        Assert.True(
            steady > 2000 && declined > 50,
            $"Too little was tried: {steady} events of steady jobs, and {declined} times that the rules took over."
        );
    }

    [Theory]
    [InlineData("* * * * * *", true)]
    [InlineData("@every 5s", true)]
    [InlineData("@every 15s", false)]
    [InlineData("@daily", false)]
    public void Only_a_job_with_several_armed_executions_takes_the_fast_path(string schedule, bool isSteady)
    {
        var story = Story.Create(schedule);

        Assert.Equal(isSteady, SteadyJob.TryCreate(story.Job, story.PlanningContext) is not null);
    }

    [Fact]
    public void Ignores_a_result_from_a_process_that_does_not_have_the_attempt()
    {
        var story = Story.Create("* * * * * *").At(1);
        var job = SteadyJob.TryCreate(story.Job, story.PlanningContext)!;

        Assert.Null(
            job.TryRecordSuccess(
                new Incarnation(99),
                story.FirstAttempt(1),
                Result(Outcome.Succeeded, story.Now),
                story.PlanningContext
            )
        );
        Assert.Same(story.Job, job.State);
    }

    private static AttemptResult Result(Outcome outcome, DateTimeOffset at) =>
        new(outcome, 0, "", at.AddMilliseconds(-5), at.AddMilliseconds(-1));

    private static Story CreateRandomStory(Random random)
    {
        var story = new Story
        {
            Nodes = [Story.Node("a", 1), Story.Node("b", 2)],
            Runaway = new RunawayLimits(1, random.Next(4) * 20),
        };
        story.Put(
            Story.Definition(Schedules[random.Next(Schedules.Length)]) with
            {
                Overlap = random.Next(2) == 0 ? OverlapPolicy.Allow : (OverlapPolicy)random.Next(4),
                Jitter = TimeSpan.FromSeconds(random.Next(2) * 3),
                Retry = RetryPolicy.None with { Attempts = random.Next(1, 3), Delay = TimeSpan.FromSeconds(1) },
                ExpiresAt = random.Next(5) == 0 ? Story.Noon.AddSeconds(30) : null,
            }
        );
        return story;
    }

    // Compares every writable property, to detect a new state field that the fast path misses.
    private static void AssertSame(object? expected, object? steady, string path)
    {
        if (Equals(expected, steady))
            return;
        if (expected is IList some && steady is IList others && some.Count == others.Count)
            for (var i = 0; i < some.Count; i++)
                AssertSame(some[i], others[i], path);
        else if (expected is AttemptList attempts && steady is AttemptList steadyAttempts)
            Assert.Equal(attempts.ToList(), steadyAttempts.ToList());
        else if (expected is LastOutcomeList outcomes && steady is LastOutcomeList steadyOutcomes)
            Assert.Equal(outcomes.ToList(), steadyOutcomes.ToList());
        else if (expected is JobState or OpenExecution or JobEvent && expected.GetType() == steady?.GetType())
            foreach (var part in expected.GetType().GetProperties().Where(p => p.CanWrite))
                AssertSame(part.GetValue(expected), part.GetValue(steady), part.Name);
        else
            Assert.Fail($"{path}: the rules have {expected}, the steady job {steady}.");
    }

    private sealed class DifferentialRunner(Story story)
    {
        private SteadyJob? job;

        public int SteadyEvents { get; private set; }

        public int FallbackCount { get; private set; }

        public void Step(Random random)
        {
            story.Now += TimeSpan.FromMilliseconds(
                random.Next(90) switch
                {
                    0 => 20_000,
                    1 => -3000,
                    2 => 90_000,
                    _ => random.Next(1500),
                }
            );
            job ??= SteadyJob.TryCreate(story.Job, story.PlanningContext);
            story.Events.Clear();
            var armed = story.Job.Open.SelectMany(o => o.Attempts).Where(a => a.Phase == AttemptPhase.Armed).ToList();
            switch (random.Next(50))
            {
                case 0:
                    RunOutsideFastPath(() => story.Run($"m{random.Next()}"));
                    break;
                case 1:
                    RunOutsideFastPath(() => story.Put(story.Job.Definition with { Description = $"{random.Next()}" }));
                    break;
                case 2:
                    story.Nodes = story.Nodes.Count == 2 ? [story.Nodes[0]] : [story.Nodes[0], Story.Node("b", 2)];
                    break;
                case 3 when armed.Count > 0:
                    FinishAttempt(armed[0], Outcome.Failed);
                    break;
                case 4 when armed.Count > 0:
                    FinishAttempt(armed[random.Next(armed.Count)], Outcome.Succeeded);
                    break;
                case > 10 when armed.MinBy(a => a.Id.Execution.Due) is { } first && first.StartAt <= story.Now:
                    FinishAttempt(first, Outcome.Succeeded);
                    break;
                default:
                    story.Plan();
                    Compare([]);
                    break;
            }
        }

        private void RunOutsideFastPath(Action act)
        {
            act();
            job = null;
        }

        private void FinishAttempt(OpenAttempt attempt, Outcome outcome)
        {
            var result = Result(outcome, story.Now);
            story.FinishWith(attempt.Id, result);
            if (
                job?.TryRecordSuccess(attempt.On, attempt.Id, result, story.PlanningContext)?.ToEvents()
                is var (finished, ended)
            )
                Compare([finished, ended]);
            else
                FallBackToRules();
        }

        private void Compare(List<JobEvent> events)
        {
            if (job is null)
                return;
            while (job.TryPlanNextExecution(story.PlanningContext) is { } planned)
                events.Add(planned);
            SteadyEvents += events.Count;
            var isFullyPlanned = job.NextDue > story.PlanningContext.PlanningHorizon;
            AssertSame(isFullyPlanned ? story.Events : story.Events.Take(events.Count).ToList(), events, "events");
            if (isFullyPlanned)
                AssertSame(story.Job, job.State, "state");
            else
                FallBackToRules();
        }

        private void FallBackToRules()
        {
            if (job is not null)
                FallbackCount++;
            job = null;
        }
    }
}
