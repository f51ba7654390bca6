using Dcron.Actors.Protocol;
using Dcron.Actors.Scheduler;
using Dcron.Actors.Tests.Projection;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;

namespace Dcron.Actors.Tests.Scheduler;

public sealed class JobPageMergerSpec
{
    [Theory]
    [InlineData("a c", "b d", 3, false, "a b c", true)]
    [InlineData("a c", "b", 3, false, "a b c", false)]
    [InlineData("a c", "b", 3, true, "a b c", true)]
    [InlineData("", "", 3, false, "", false)]
    public void Merges_the_partition_lists_into_one_sorted_page(
        string one,
        string two,
        int limit,
        bool more,
        string page,
        bool thereIsMore
    )
    {
        var merged = JobPageMerger.Merge([JobPage(one, more), JobPage(two, more: false)], new ListJobs(null, limit));

        Assert.Equal((page, thereIsMore), (SampleJobViews.Names(merged.Items), merged.More));
    }

    // A partition with a truncated list may hold more names after the last one that it returned.
    [Fact]
    public void A_page_of_deleted_jobs_ends_at_the_last_name_of_a_truncated_list()
    {
        var merged = JobPageMerger.Merge(
            [DeletedJobPage("a c", more: true), DeletedJobPage("b d", more: false)],
            new ListJobs(null, 10) { Deleted = true }
        );

        Assert.Equal("a b c", string.Join(' ', merged.Deleted.Select(d => d.Name)));
        Assert.True(merged.More);
    }

    private static JobsListed JobPage(string names, bool more) =>
        new([.. Split(names).Select(name => SampleJobViews.Job(name))], more);

    private static JobsListed DeletedJobPage(string names, bool more) =>
        new([], more)
        {
            Deleted =
            [
                .. Split(names).Select(name => new DeletedJob(JobId.Parse(name), SampleJobViews.Noon, null, [])),
            ],
        };

    private static string[] Split(string names) => names.Split(' ', StringSplitOptions.RemoveEmptyEntries);
}
