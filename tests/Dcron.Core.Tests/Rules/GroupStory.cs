using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;
using Dcron.Core.Rules;

namespace Dcron.Core.Tests.Rules;

/// <summary>Steps of a <see cref="Story"/> whose job runs on the nodes a, b and c.</summary>
internal static class GroupStory
{
    public static readonly JobDefinition OnAll = Story.Definition("@every 60s") with
    {
        Target = Target.AnyOneNode with { Nodes = null },
    };

    public static readonly RetryPolicy OneRetry = RetryPolicy.None with
    {
        Attempts = 2,
        Delay = TimeSpan.FromSeconds(20),
    };

    public static Story Start(JobDefinition job, int limit = 0, int nodeCount = 3)
    {
        var nodes = Enumerable
            .Range(0, nodeCount)
            .Select(i => Story.Node(i < 3 ? $"{"abc"[i]}" : $"n{i:D4}", i + 1))
            .ToList();
        var story = new Story
        {
            Nodes = nodes,
            Expected = [.. nodes],
            Slots = new(new SlotLimits(limit, [])),
        };
        story.Put(job);
        return story;
    }

    public static void Return(this Story story, string node)
    {
        story.Nodes.Add(Story.Node(node, 10_000 + story.Events.Count + story.Nodes.Count));
        story.Plan();
    }

    public static List<AttemptId> ArmedAttempts(this Story story) =>
        [.. story.Job.Open.SelectMany(o => o.Attempts).Where(a => a.Phase == AttemptPhase.Armed).Select(a => a.Id)];

    /// <summary>The armed attempts as node and due time, such as <c>a60 b60</c>.</summary>
    public static string Armed(this Story story) => Describe(story.ArmedAttempts());

    public static string Skipped(this Story story, string reason = "") =>
        Describe(
            story
                .Events.OfType<JobEvent.AttemptFinished>()
                .Where(e => e.Result.Outcome == Outcome.Skipped && e.Result.Reason.Contains(reason))
                .Select(e => e.Attempt)
        );

    /// <summary>Ends the due attempts of the nodes with these letters.</summary>
    public static void End(this Story story, string nodes, Outcome outcome = Outcome.Succeeded)
    {
        foreach (
            var id in story.Plan().ArmedAttempts().Where(id => nodes.Contains(id.Node) && id.Execution.Due <= story.Now)
        )
            story.Finish(id, outcome);
    }

    public static JobReply RunOn(this Story story, params string[] nodes) =>
        story.Send(
            new JobCommand.Run(story.Job.Name, "m1") { Overrides = RunOverrides.None with { Nodes = [.. nodes] } }
        );

    public static Story GrantSlots(this Story story)
    {
        while (true)
        {
            story.Slots.UpdateUsage(story.Job.Name, story.Job, story.PlanningContext);
            var queue = new SlotQueue(story.Slots.Limits, 1);
            queue.ResetPartition(0);
            queue.ApplyReport(0, 0, story.Slots.ReportedUsage);
            if (queue.GrantFreeSlots(story.Now) is not { IsEmpty: false } grants)
                return story;
            foreach (var grant in grants)
                story.Slots.GrantSlot(grant.Entry.Request.Attempt, grant.Entry.Request.SlotCount);
            var before = story.Events.Count;
            story.Plan().Slots.ClearGrants();
            Assert.NotEqual(before, story.Events.Count);
        }
    }

    private static string Describe(IEnumerable<AttemptId> attempts) =>
        string.Join(
            ' ',
            attempts
                .OrderBy(a => a.Execution.Due)
                .ThenBy(a => a.Node)
                .Select(a => $"{a.Node}{Story.Seconds(a.Execution.Due)}")
        );
}
