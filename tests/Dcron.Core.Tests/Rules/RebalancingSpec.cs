using System.Collections.Immutable;
using Dcron.Core.Definitions;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;
using Dcron.Core.Rules;

namespace Dcron.Core.Tests.Rules;

public sealed class RebalancingSpec
{
    private readonly Story story = Story.Create("* * * * * *");

    [Fact]
    public void A_new_node_gets_its_share_once_the_old_node_confirms()
    {
        var moving = AddNode(story);
        Assert.InRange(moving.Length, 3, 11);
        Assert.All(story.Job.Open, open => Assert.Equal("a", Assert.Single(open.Attempts).Id.Node));

        story.DisarmAll();

        var armed = story.Job.Open.SelectMany(open => open.Attempts).Where(a => a.Phase == AttemptPhase.Armed).ToList();
        Assert.Equal(15, armed.Count);
        Assert.Equal(moving.Select(id => id with { Node = "b" }), armed.Select(a => a.Id).Where(id => id.Node == "b"));
        Assert.DoesNotContain(story.FirstAttempt(1), moving);
        Assert.Empty(Rebalancing.FindAttemptsToMove(story.Job, story.PlanningContext));
    }

    [Fact]
    public void A_manual_run_during_the_move_is_accepted()
    {
        AddNode(story);
        Assert.IsType<JobReply.RunAccepted>(story.Run("manual"));
    }

    [Fact]
    public void Attempts_from_before_a_store_rollback_stay()
    {
        story.Rollback = new(Story.Noon, Story.Noon.AddSeconds(17));
        Assert.Empty(AddNode(story));
    }

    [Fact]
    public void Attempts_of_an_earlier_revision_stay()
    {
        story.Put(story.Job.Definition with { Description = "edited" });
        Assert.Empty(AddNode(story));
    }

    [Fact]
    public void A_pause_during_the_move_wins()
    {
        AddNode(story);
        story.Pause();
        story.DisarmAll();
        Assert.Empty(story.Job.Open);
    }

    [Fact]
    public void A_daily_job_that_forbids_overlap_moves_too()
    {
        var nodes = Enumerable
            .Range(5, 10)
            .Select(second =>
            {
                var daily = Story.Create(
                    Story.Definition($"{second} 0 12 * * *") with
                    {
                        Overlap = OverlapPolicy.Skip,
                    }
                );
                AddNode(daily);
                daily.DisarmAll();
                return Assert
                    .Single(Assert.Single(daily.Job.Open).Attempts, a => a.Phase == AttemptPhase.Armed)
                    .Id.Node;
            });
        Assert.Equal(["a", "b"], nodes.Distinct().Order());
    }

    [Fact]
    public void Several_attempts_that_must_not_overlap_stay_together() =>
        Assert.Empty(AddNode(Story.Create(Story.Definition("* * * * * *") with { Overlap = OverlapPolicy.Queue })));

    [Theory]
    [InlineData(InDoubtPolicy.KeepAllOpen)]
    [InlineData(InDoubtPolicy.KeepUnconfirmedOpen)]
    public void If_the_old_node_was_frozen_its_doubtful_attempts_wait_without_blocking_the_job(InDoubtPolicy doubt)
    {
        var frozen = story.Nodes[0].Incarnation;
        var doubtful = AddNode(story)[0];
        story.Nodes.RemoveAt(0);

        story.At(9).ApplyRule(d => AttemptResultRules.HandleNodeGone(d, frozen, doubtful.Execution.Due, doubt));

        Assert.Equal(24, story.Plan().OpenDueTimes.Length);
        Assert.Equal("a", GetNode());
        story.ApplyRule(d => AttemptResultRules.HandleNodeRestarted(d, frozen, _ => false));
        Assert.Equal("b", GetNode());

        string GetNode() => Assert.Single(story.Job.FindOpenExecution(doubtful.Execution)!.Attempts).Id.Node;
    }

    private static ImmutableArray<AttemptId> AddNode(Story story)
    {
        story.At(0.5).Nodes.Add(Story.Node("b", 2) with { AvailableSince = story.Now });
        var moving = Rebalancing.FindAttemptsToMove(story.Job, story.PlanningContext);
        if (!moving.IsEmpty)
            story.ApplyRule(decision => Rebalancing.Revoke(decision, moving));
        return moving;
    }
}
