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
    public void Lists_missing_upstream_jobs_and_whether_they_block_the_job(
        AfterJoin join,
        string missing,
        string named,
        bool stopped
    )
    {
        var job = Story.DependentJob(AfterOn.Success, join, "a", "b");

        var lost = MissingParentRules.FindMissingParents(job, parent =>
            !missing.Contains(parent.Value, StringComparison.Ordinal)
        );

        Assert.Equal(
            (named, stopped),
            (string.Join(' ', lost), MissingParentRules.IsBlockedByMissingParents(job, lost))
        );
    }

    [Fact]
    public void A_scheduled_job_has_no_missing_upstream_jobs() =>
        Assert.Empty(MissingParentRules.FindMissingParents(Story.Definition("@daily"), _ => false));

    [Fact]
    public void The_deletion_warning_names_every_dependent_job()
    {
        var load = JobId.Parse("load");

        Assert.Null(MissingParentRules.GetDeletionWarning(load, []));
        Assert.Contains(
            "'report' depends on the deleted job 'load'",
            MissingParentRules.GetDeletionWarning(load, [JobId.Parse("report")])
        );
        Assert.Contains(
            "'report', 'stock' depend on the deleted job 'load'",
            MissingParentRules.GetDeletionWarning(load, [JobId.Parse("report"), JobId.Parse("stock")])
        );
    }
}
