using CsCheck;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;
using Dcron.Core.Tests.Rules;

namespace Dcron.Core.Tests.Jobs;

public sealed class RecentOutcomesSpec
{
    [Fact]
    public void Keeps_the_last_twenty_outcomes() =>
        Gen.Enum<Outcome>()
            .Array[0, 50]
            .Seeded()
            .Sample(all =>
            {
                var recent = all.Aggregate(RecentOutcomes.None, (known, outcome) => known.Prepend(outcome));

                Assert.Equal(all.Reverse().Take(20), recent);
                Assert.Equal(recent, RecentOutcomes.FromOutcomes(all.Reverse()));
            });

    [Fact]
    public void Keeps_more_recent_outcomes_than_detailed_run_results()
    {
        var story = new Story();
        story.Put(Story.Definition("@every 60s"));
        for (var minute = 1; minute <= 7; minute++)
        {
            story.At(60 * minute).Plan();
            story.Finish(story.FirstAttempt(60 * minute), minute is 2 ? Outcome.Failed : Outcome.Succeeded);
        }

        Assert.Equal(JobState.MaxLastOutcomes, story.Job.Last.Count);
        Assert.Equal(
            "Succeeded Succeeded Succeeded Succeeded Succeeded Failed Succeeded",
            string.Join(' ', story.Job.Recent)
        );
    }
}
