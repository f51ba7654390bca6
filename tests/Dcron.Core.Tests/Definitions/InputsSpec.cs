using System.Text.Json;
using Dcron.Core.Access;
using Dcron.Core.Definitions;
using Dcron.Core.Documents;
using Dcron.Core.Identity;
using Dcron.Core.Jobs;
using Dcron.Core.Tests.Documents;
using Dcron.Core.Tests.Rules;
using Dcron.Core.Work;

namespace Dcron.Core.Tests.Definitions;

public sealed class InputsSpec
{
    private static readonly JobDefinition Job = JobDocumentSpec.Read(
        Document(
            """
            {"name": "day", "kind": "date", "description": "Which"}, {"name": "region", "choices": ["eu", "us"], "default": "eu"},
            {"name": "most", "kind": "number", "default": 5}, {"name": "dry_run", "kind": "boolean", "default": true},
            {"name": "note", "default": ""}, {"name": "folder", "default": "out"}
            """
        )
    );

    [Fact]
    public void Inputs_round_trip_through_json() => Assert.Equal(Job, JobDocumentSpec.Read(JobDocument.ToJson(Job)));

    [Theory]
    [InlineData("""{}""", "inputs[0].name: is missing")]
    [InlineData("""{"name": "dry-run"}""", "inputs[0].name: is not a valid input name")]
    [InlineData("""{"name": "a"}, {"name": "a"}""", "inputs[1].name: is already used by another input")]
    [InlineData("""{"name": "a", "kind": "choice"}""", "inputs[0].choices: is required when kind is choice")]
    [InlineData(
        """{"name": "a", "kind": "date", "choices": ["x"]}""",
        "inputs[0].choices: applies only when kind is choice"
    )]
    [InlineData("""{"name": "a", "choices": ["${secret:db}"]}""", "inputs[0].choices: must not name a secret")]
    [InlineData("""{"name": "a", "choices": ["x"], "default": "y"}""", "inputs[0].default: must be one of x")]
    [InlineData(
        """{"name": "a", "kind": "secret", "default": "y"}""",
        "inputs[0].default: must be empty when kind is secret"
    )]
    [InlineData("""{"name": "a"}""", "inputs[0].default: is required because automatic runs cannot prompt", "@daily")]
    [InlineData(
        """{"name": "a"}""",
        "inputs: are passed as environment variables",
        "@manually",
        """{"kind": "noop"}"""
    )]
    public void Rejects_an_invalid_input_declaration(
        string inputs,
        string error,
        string schedule = "@manually",
        string? work = null
    )
    {
        JobDocument.TryRead(JsonElement.Parse(Document(inputs, schedule, work)), null, out _, out var problems);

        Assert.StartsWith(error, Assert.Single(problems).ToString());
    }

    [Theory]
    [InlineData("""{}""", "input 'day' has to be given")]
    [InlineData(
        """{"day": "2027-02-30", "region": "EU"}""",
        "such as 2027-01-31; input 'region' must be one of eu, us"
    )]
    [InlineData("""{"regoin": "eu"}""", "no input 'regoin' (did you mean 'region'?)")]
    [InlineData("""{"most": "1,5"}""", "'most' must be a number")]
    [InlineData("""{"most": "-"}""", "'most' must be a number")]
    [InlineData("""{"dry_run": "yes"}""", "'dry_run' must be true or false")]
    [InlineData("""{"folder": ""}""", "'folder' must not be empty")]
    [InlineData("""{"note": "${secret:db}"}""", "'note' must not name a secret")]
    public void Rejects_a_run_with_invalid_input_values(string inputs, string told)
    {
        var story = Story.Create(Job);

        Assert.Contains(
            told,
            Assert.IsType<JobReply.Refused>(story.Send(ParseRunCommand($$"""{"inputs": {{inputs}} }"""))).Reason
        );
        Assert.Empty(story.Planned);
    }

    [Fact]
    public void Passes_values_and_defaults_as_variables_without_changing_the_command()
    {
        var story = Story.Create(Job);

        story.Send(ParseRunCommand("""{"inputs": {"day": "2027-01-31", "most": "-0.5", "note": "$(date); \"x\""}}"""));

        var work = (ShellWork)Assert.Single(story.Planned).Overrides!.Apply(Job.WorkToRun);
        Assert.Equal(["2027-01-31", "true", "out", "-0.5", "$(date); \"x\"", "eu"], work.Environment.Values);
        Assert.Equal(Job.Work, work with { Environment = work.Environment.Clear() });
    }

    [Fact]
    public void A_new_default_revokes_armed_attempts_but_a_new_description_does_not()
    {
        Assert.False(
            Job.HasSameWorkAndTiming(Job with { Inputs = Job.Inputs.SetItem(1, Job.Inputs[1] with { Default = "us" }) })
        );
        Assert.True(
            Job.HasSameWorkAndTiming(
                Job with
                {
                    Inputs = Job.Inputs.SetItem(1, Job.Inputs[1] with { Description = "Where" }),
                }
            )
        );
    }

    [Theory]
    [InlineData("""{"inputs": {"path": "x"}}""", Right.Operate)]
    [InlineData("""{"inputs": {"a": "x"}, "environment": {"PATH": "x"}}""", Right.Edit)]
    [InlineData("""{"inputs": {"a": "x"}, "arguments": ["x"]}""", Right.Edit)]
    public void Setting_inputs_needs_the_operate_permission_and_other_overrides_need_edit(string body, Right right) =>
        Assert.Equal(right, RequiredRights.ForCommand(ParseRunCommand(body)));

    [Fact]
    public void Accepts_JSON_booleans_and_numbers_as_inputs_but_not_as_variables()
    {
        Assert.Equal(
            ParseRunCommand("""{"inputs": {"a": "true", "b": "false", "most": "2.5"}}""").Overrides.Environment,
            ParseRunCommand("""{"inputs": {"a": true, "b": false, "most": 2.5}}""").Overrides.Environment
        );

        RunDocument.Read(
            JsonElement.Parse("""{"environment": {"A": true}, "inputs": {"a": [true]}}"""),
            out var problems
        );
        Assert.Equal(["environment.A", "inputs.a"], problems.Select(problem => problem.Field));
    }

    private static JobCommand.Run ParseRunCommand(string body)
    {
        var read = RunDocument.Read(JsonElement.Parse(body), out var problems);
        Assert.Empty(problems);
        return new JobCommand.Run(Job.Name, "m1") { Overrides = read.Overrides };
    }

    private static string Document(string inputs, string schedule = "@manually", string? work = null)
    {
        work ??= """{"kind": "shell", "command": "resend", "markStderr": true}""";
        return $$"""{"name": "j", "schedule": "{{schedule}}", "work": {{work}}, "inputs": [{{inputs}}]}""";
    }
}
