using Dcron.Core.Jobs;
using Dcron.Core.Primitives;

namespace Dcron.Core.Tests.Jobs;

public sealed class LastOutcomeListSpec
{
    [Fact]
    public void Returns_the_latest_outcomes_unchanged_whether_or_not_they_are_packed()
    {
        var random = new Random(1);
        List<LastOutcome> expected = [];
        LastOutcomeList list = [];
        Assert.Empty(list);
        Assert.Null(list.LatestEnd);

        for (var minute = 0; minute < 500; minute++)
        {
            var due = DateTimeOffset.UnixEpoch.AddMinutes(minute);
            var id = new ExecutionId(JobId.Parse(Usually("a", "b")), due, Usually("", "m1"));
            var latest = new LastOutcome(
                id,
                Usually(Outcome.Succeeded, Outcome.Lost),
                Usually("", "why"),
                due.AddTicks(random.Next())
            );
            expected = [latest, .. expected.Take(JobState.MaxLastOutcomes - 1)];
            list = list.WithLatest(latest);

            Assert.Equal(expected, list.ToList());
            Assert.Equal((latest.Outcome, latest.At), list.LatestEnd);
            Assert.Equal(expected, LastOutcomeList.Create([.. expected]).ToList());
        }

        T Usually<T>(T usual, T rare) => random.Next(6) == 0 ? rare : usual;
    }
}
