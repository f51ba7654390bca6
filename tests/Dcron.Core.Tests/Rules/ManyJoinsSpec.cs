using Dcron.Core.Definitions;
using Dcron.Core.Jobs;
using Dcron.Core.Schedules;

namespace Dcron.Core.Tests.Rules;

/// <summary>Tests the limit on due times that wait for an upstream result.</summary>
public sealed class ManyJoinsSpec
{
    private static readonly JobDefinition AfterBoth = Story.DependentJob(AfterOn.Success, AfterJoin.All, "a", "b");

    [Fact]
    public void Skips_the_oldest_waiting_due_times_beyond_the_limit_with_a_reason_and_never_runs_them()
    {
        var story = Story.Create(AfterBoth).At(10_000);
        for (var i = 1; i <= DependencyInbox.MaxJoins + 3; i++)
            story.ReceiveUpstreamResult("a", i, number: i);

        Assert.Equal(DependencyInbox.MaxJoins, story.Job.DependentInbox.Joins.Length);
        Assert.Equal(3, Skips(story).Count());
        Assert.All(Skips(story), skip => Assert.Contains("'b' had not ended", skip.Reason));

        story.ReceiveUpstreamResult("b", 2);
        Assert.Empty(story.Planned);
        Assert.Equal(3, Skips(story).Count());
        story.ReceiveUpstreamResult("b", 4, number: 2);
        Assert.Single(story.Planned);
    }

    // Covers several manual runs in one second, and a result that arrives after many later ones.
    [Fact]
    public void Records_a_skip_for_every_waiting_due_time_evicted_by_the_limit()
    {
        var story = Story.Create(AfterBoth).At(10_000);
        foreach (var suffix in (string[])["m1", "m2", "m3"])
            story.ReceiveUpstreamResult("a", 1, number: suffix[1] - '0', suffix: suffix);
        for (var i = 1; i <= DependencyInbox.MaxJoins; i++)
            story.ReceiveUpstreamResult("a", 10 + i, number: 3 + i);
        Assert.Equal(["m1", "m2", "m3"], Skips(story).Select(s => s.Suffix));

        story.ReceiveUpstreamResult("a", 9, number: 1000);
        Assert.Equal(
            (Story.Noon.AddSeconds(9), DependencyInbox.MaxJoins),
            (Skips(story).Last().Due, story.Job.DependentInbox.Joins.Count(j => !j.Settled))
        );
    }

    private static IEnumerable<JobEvent.JoinSkipped> Skips(Story story) => story.Events.OfType<JobEvent.JoinSkipped>();
}
