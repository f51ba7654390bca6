using System.Collections.Immutable;
using Dcron.Core.Definitions;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;
using Dcron.Core.Schedules;
using Dcron.Core.Work;
using Dcron.Ui.Parts;

namespace Dcron.Ui.Tests.Jobs;

public sealed class LabelCountsSpec
{
    private static readonly LabelCounts Counts = LabelCounts.FromJobs([
        Job("a", "team=ops", "rare=1"),
        Job("b", "team=ops", "customer=42"),
        Job("c", "team=billing", "customer=42"),
        Job("d", "team=ops"),
    ]);

    [Theory]
    [InlineData("", 2, "customer=42 2, team=ops 3")]
    [InlineData("", 9, "customer=42 2, rare=1 1, team=billing 1, team=ops 3")]
    [InlineData(" RAR", 2, "rare=1 1")]
    [InlineData("=42", 2, "customer=42 2")]
    [InlineData("none", 2, "")]
    public void Finds_matching_labels_and_prefers_the_most_common(string text, int most, string found) =>
        Assert.Equal(found, string.Join(", ", Counts.Find(text, most).Select(l => $"{l.Label} {l.Count}")));

    [Fact]
    public void Counts_each_label_once() => Assert.Equal(4, Counts.DistinctLabelCount);

    private static JobView Job(string name, params string[] labels)
    {
        var job = JobId.Parse(name);
        var definition = new JobDefinition
        {
            Name = job,
            Schedule = ScheduleParser.Parse("@daily", null, job),
            Work = new NoopWork(),
            Labels = labels.Select(l => l.Split('=')).ToImmutableSortedDictionary(l => l[0], l => l[1]),
        };
        return new JobView(definition, 1, default, default, null, default, [], [], []);
    }
}
