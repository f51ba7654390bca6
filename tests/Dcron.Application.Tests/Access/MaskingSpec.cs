using Dcron.Application.Access;
using Dcron.Core.Definitions;
using Dcron.Core.Identity;
using Dcron.Core.Primitives;
using Dcron.Core.Schedules;
using Dcron.Core.Work;

namespace Dcron.Application.Tests.Access;

public sealed class MaskingSpec
{
    [Fact]
    public void Masks_the_default_of_an_input_whose_name_suggests_a_secret()
    {
        var name = JobId.Parse("load");
        var work = new HttpWork { Url = "https://example.org" };
        var input = new JobInput("db_password", InputKind.Text) { Default = "sesame" };
        var job = new JobDefinition
        {
            Name = name,
            Schedule = ScheduleParser.Parse("@daily", null, name),
            Work = work,
            Inputs = [input],
        };

        Assert.Equal("***", Masking.Apply(job).Inputs[0].Default);
        Assert.Contains(
            "db_password",
            Masking.GetMaskedValueError(
                Caller.Anonymous with
                {
                    Kind = CallerKind.Certificate,
                },
                Masking.Apply(job),
                job
            )
        );
    }

    [Theory]
    [InlineData("executor http: the header 'Authorization SECRET' has no colon")]
    [InlineData("executor http: 'ftp://me:SECRET@x' is not an absolute http or https address")]
    public void Hides_credentials_in_the_reason_of_a_job_that_an_earlier_release_stored(string reason)
    {
        var name = JobId.Parse("load");
        var work = new ForeignWork { Executor = "http", Reason = reason };
        work = work with { Config = work.Config.Add("method", "GET") };
        var job = new JobDefinition
        {
            Name = name,
            Schedule = ScheduleParser.Parse("@daily", null, name),
            Work = work,
        };

        Assert.Equal(
            reason.Replace("SECRET", "***", StringComparison.Ordinal),
            Assert.IsType<ForeignWork>(Masking.Apply(job).Work).Reason
        );
    }

    [Fact]
    public void Allows_saving_the_masking_placeholder_as_a_value_only_without_authentication()
    {
        var name = JobId.Parse("stars");
        var work = new HttpWork { Url = "https://example.org", Body = "***" };
        var job = new JobDefinition
        {
            Name = name,
            Schedule = ScheduleParser.Parse("@daily", null, name),
            Work = work,
        };

        Assert.Null(Masking.GetMaskedValueError(Caller.Anonymous, job, stored: null));
        Assert.Contains(
            "work.body",
            Masking.GetMaskedValueError(Caller.Anonymous with { Kind = CallerKind.Certificate }, job, stored: null)
        );
    }
}
