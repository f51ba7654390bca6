using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;
using Dcron.Core.Schedules;
using Dcron.Core.Tests.Rules;

namespace Dcron.Core.Tests.Jobs;

public sealed class InputInheritanceSpec
{
    private static readonly JobInput DryRun = new("dry_run", InputKind.Boolean) { Default = "false" };
    private static readonly JobInput Note = new("note", InputKind.Text) { Default = "" };
    private static readonly JobInput Password = new("db_password", InputKind.Text) { Default = "" };

    [Theory]
    [InlineData("dry_run=true note=a", "", "dry_run=true note=a")]
    [InlineData("dry_run=true note=a", "dry_run=false", "dry_run=false note=a")]
    [InlineData("dry_run=true removed=a", "", "dry_run=true")]
    [InlineData("db_password=***", "db_password=x", "db_password=x")]
    [InlineData(null, "dry_run=true note=a db_password=x", "dry_run=true note=a db_password=x")]
    public void A_rerun_inherits_the_inputs_that_it_does_not_specify(
        string? replaced,
        string requested,
        string expected
    )
    {
        var job = Story.Definition("@manually") with { Inputs = [DryRun, Note, Password] };

        Assert.Equal(
            (Values(expected), null),
            InputInheritance.ResolveRerunValues(job, replaced is null ? null : Values(replaced), Values(requested))
        );
    }

    [Fact]
    public void A_rerun_is_refused_where_the_values_are_masked_or_unknown()
    {
        var job = Story.Definition("@manually") with { Inputs = [DryRun, Password] };

        Assert.Contains(
            "specify input 'db_password' again",
            InputInheritance.ResolveRerunValues(job, Values("db_password=***"), RunOverrides.None).Refusal
        );
        Assert.Contains(
            "specify input 'dry_run' explicitly",
            InputInheritance.ResolveRerunValues(job, null, Values("db_password=x")).Refusal
        );
        Assert.NotNull(
            InputInheritance.ResolveRerunValues(job, RunOverrides.TooLargePlaceholder, RunOverrides.None).Refusal
        );
    }

    [Fact]
    public void Inputs_reach_each_dependent_job_that_declares_them_and_no_other()
    {
        var chain = StartChain("dry_run=true note=a", DryRun);

        chain.FinishAll("first");
        Assert.Null(Assert.Single(chain.Find("middle").Open).Overrides);
        chain.FinishAll("middle");

        Assert.Equal(Values("dry_run=true"), Assert.Single(chain.Find("last").Open).Overrides);
    }

    [Fact]
    public void Inputs_survive_a_failure_and_a_rerun_in_the_middle_of_the_chain()
    {
        var chain = StartChain("dry_run=true", DryRun);
        chain.FinishAll("first");
        var failed = chain.Find("middle").Open[0].Id;
        chain.FinishAll("middle", Outcome.Failed);

        chain.Rerun(failed);
        chain.FinishAll("middle");

        Assert.Equal(Values("dry_run=true"), Assert.Single(chain.Find("last").Open).Overrides);
    }

    [Fact]
    public void Inputs_propagate_through_a_skipped_job_and_survive_a_pause()
    {
        var chain = StartChain("dry_run=true", DryRun);
        chain.Ask(
            new JobCommand.Put(
                Story.DependentJob(AfterOn.Done, AfterJoin.All, "middle") with
                {
                    Name = JobId.Parse("last"),
                    Inputs = [DryRun],
                    Misfire = chain.Find("last").Definition.Misfire with { Policy = CatchUp.All },
                }
            )
        );
        chain.At(1).Ask(new JobCommand.Pause(JobId.Parse("last"), ""));
        chain.Ask(new JobCommand.Run(JobId.Parse("first"), "m2") { Overrides = Values("dry_run=true"), Force = true });

        chain.Finish(chain.Find("first").Open[^1], Outcome.Failed);
        chain.Ask(new JobCommand.Resume(JobId.Parse("last")));

        Assert.Equal(Values("dry_run=true"), Assert.Single(chain.Find("last").Open).Overrides);
    }

    [Theory]
    [InlineData("note=many", "note", InputKind.Number, "input 'note' must be a number")]
    [InlineData("db_password=hunter2", "db_password", InputKind.Text, "input 'db_password' cannot be passed on")]
    public void A_dependent_job_is_skipped_rather_than_run_with_its_default(
        string given,
        string name,
        InputKind kind,
        string reason
    )
    {
        var chain = StartChain(given, new JobInput(name, kind) { Default = "1" });

        chain.FinishAll("first");
        chain.FinishAll("middle");

        Assert.Contains(reason, Assert.Single(chain.GetDecisions("last", 0, "first")));
        Assert.DoesNotContain(chain.Events.OfType<JobEvent.ParentEnded>(), end =>
            end.Inputs!.Environment.ContainsValue("hunter2")
        );
    }

    private static Chain StartChain(string given, JobInput lastJobInput)
    {
        var chain = new Chain();
        chain.Ask(
            new JobCommand.Put(
                Story.Definition("@manually") with
                {
                    Name = JobId.Parse("first"),
                    Inputs = [DryRun, Note, Password],
                }
            )
        );
        chain.PutAfter("middle", "first");
        chain.Ask(
            new JobCommand.Put(
                Story.DependentJob(AfterOn.Success, AfterJoin.All, "middle") with
                {
                    Name = JobId.Parse("last"),
                    Inputs = [lastJobInput],
                }
            )
        );
        Assert.IsType<JobReply.RunAccepted>(
            chain.Ask(new JobCommand.Run(JobId.Parse("first"), "first") { Overrides = Values(given) })
        );
        return chain;
    }

    private static RunOverrides Values(string pairs) =>
        RunOverrides.None with
        {
            Environment = RunOverrides.None.Environment.AddRange(
                pairs
                    .Split(' ', StringSplitOptions.RemoveEmptyEntries)
                    .Select(pair => pair.Split('='))
                    .Select(pair => KeyValuePair.Create(JobInput.ToVariableName(pair[0]), pair[1]))
            ),
        };
}
