using Dcron.Core.Definitions;
using Dcron.Core.Documents;
using Dcron.Core.Executions;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;
using Dcron.Core.Schedules;
using Dcron.Core.Tests.Documents;
using Dcron.Core.Tests.Rules;

namespace Dcron.Core.Tests.Definitions;

public sealed class SecretInputSpec
{
    private static readonly JobInput Pin = new("pin", InputKind.Secret) { Default = "" };
    private static readonly JobInput Note = new("note", InputKind.Text) { Default = "" };
    private static readonly JobDefinition First = Story.Definition("@manually") with
    {
        Name = JobId.Parse("first"),
        Inputs = [Note, Pin],
    };
    private static readonly RunOverrides GivenValues = new(
        RunOverrides.None.Environment.Add(Note.Variable, "plain").Add(Pin.Variable, "hunter22"),
        []
    );

    private readonly Chain chain = new();

    [Fact]
    public void A_secret_input_round_trips_and_needs_storage_format_3()
    {
        var job = JobDocumentSpec.Read(
            """
            {"name": "j", "schedule": "@manually", "work": {"kind": "shell", "command": "true"}, "inputs": [{"name": "pin", "kind": "secret"}]}
            """
        );

        Assert.Equal(
            new JobInput("pin", InputKind.Secret),
            Assert.Single(JobDocumentSpec.Read(JobDocument.ToJson(job)).Inputs)
        );
        Assert.Equal("must not be empty", job.Inputs[0].WhyInvalidValue(""));
        Assert.Equal("a secret input", JobFormats.FindFeatureRequiringFormat3(job));
        Assert.Null(JobFormats.FindFeatureRequiringFormat3(job with { Inputs = [Note] }));
    }

    [Fact]
    public void A_secret_input_is_passed_to_the_command_and_stays_masked_after_the_job_is_edited()
    {
        Start();

        chain.Ask(new JobCommand.Put(First with { Inputs = [Note, Pin with { Kind = InputKind.Text }] }));

        var open = Assert.Single(chain.Find("first").Open);
        Assert.Equal(["plain", "hunter22"], open.Overrides!.Environment.Values);
        Assert.Equal(["plain", "***"], RunRequests.FromExecution(open)!.Overrides.Environment.Values);
    }

    [Theory]
    [InlineData(InputKind.Text)]
    [InlineData(InputKind.Secret)]
    public void A_secret_input_is_not_passed_to_a_dependent_job(InputKind declared)
    {
        Start(
            Story.DependentJob(AfterOn.Success, AfterJoin.All, "first") with
            {
                Name = JobId.Parse("next"),
                Inputs = [Pin with { Kind = declared }],
            }
        );

        chain.FinishAll("first");

        Assert.Contains(
            "input 'pin' cannot be passed on",
            Assert.Single(chain.GetDecisions("next", 0, "m1")),
            StringComparison.Ordinal
        );
        Assert.Equal(
            ["plain", "***"],
            Assert.Single(chain.Events.OfType<JobEvent.ParentEnded>()).Inputs!.Environment.Values
        );
    }

    private void Start(params JobDefinition[] others)
    {
        foreach (var job in others.Prepend(First))
            chain.Ask(new JobCommand.Put(job));
        Assert.IsType<JobReply.RunAccepted>(
            chain.Ask(new JobCommand.Run(First.Name, "m1") { Overrides = GivenValues })
        );
    }
}
