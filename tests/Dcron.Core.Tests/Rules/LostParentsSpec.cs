using Dcron.Core.Primitives;
using Dcron.Core.Rules;
using Dcron.Core.Schedules;

namespace Dcron.Core.Tests.Rules;

public sealed class LostParentsSpec
{
    [Theory]
    [InlineData(AfterJoin.All, "", "", false)]
    [InlineData(AfterJoin.All, "b", "b", true)]
    [InlineData(AfterJoin.Any, "b", "b", false)]
    [InlineData(AfterJoin.Any, "ba", "a b", true)]
    public void Names_the_parents_that_do_not_exist_and_says_whether_the_job_can_run(AfterJoin join, string missing, string named, bool stopped)
    {
        var job = Story.After(AfterOn.Success, join, "a", "b");

        var lost = LostParents.Of(job, parent => !missing.Contains(parent.Value, StringComparison.Ordinal));

        Assert.Equal((named, stopped), (string.Join(' ', lost), LostParents.Stop(job, lost)));
    }

    [Fact]
    public void A_job_with_a_schedule_of_its_own_has_lost_none() => Assert.Empty(LostParents.Of(Story.Definition("@daily"), _ => false));

    [Fact]
    public void A_deletion_names_every_job_that_runs_after_it()
    {
        var load = JobId.Of("load");

        Assert.Null(LostParents.WarnOfDeletion(load, []));
        Assert.Contains("'report' depends on the deleted job 'load'", LostParents.WarnOfDeletion(load, [JobId.Of("report")]));
        Assert.Contains("'report', 'stock' depend on the deleted job 'load'", LostParents.WarnOfDeletion(load, [JobId.Of("report"), JobId.Of("stock")]));
    }
}
