using System.Collections.Immutable;
using System.Text.Json;
using Dcron.Core.Definitions;
using Dcron.Core.Documents;
using Dcron.Core.Executions;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;
using Dcron.Core.Rules;
using Dcron.Core.Work;
using static Dcron.Core.Primitives.Outcome;

namespace Dcron.Core.Tests.Rules;

public sealed class ExitCodesSpec
{
    private static readonly ShellWork Work = new()
    {
        Command = "rsync",
        SuccessExitCodes = [24],
        NoRetryExitCodes = [2],
    };
    private static readonly JobDefinition Job = Story.Definition("* * * * *") with
    {
        Work = Work,
        Retry = RetryPolicy.None with { Attempts = 3 },
    };

    [Theory]
    [InlineData(Failed, 2, false)]
    [InlineData(Failed, 3, true)]
    [InlineData(Failed, null, true)]
    [InlineData(TimedOut, 2, true)]
    [InlineData(TimedOut, 24, true)]
    [InlineData(Succeeded, 24, false)]
    [InlineData(Failed, 24, false)] // As an executor of release 0.2.0 reports it.
    public void Retries_unless_the_command_itself_exited_with_a_listed_code(Outcome outcome, int? code, bool isRetried)
    {
        var story = Story.Create(Job).At(60).Plan();

        story.FinishWith(story.FirstAttempt(60), Result(story, outcome, code));

        Assert.Equal(isRetried ? [] : [outcome], story.EndedExecutions.Select(end => end.Outcome));
        Assert.Equal(isRetried ? 2 : null, story.Job.Open.SingleOrDefault()?.Attempts.Length);
    }

    [Fact]
    public void Evaluates_each_nodes_exit_code_separately()
    {
        var story = Story.OnThreeNodes(Job with { Target = Target.AnyOneNode with { Nodes = null } }).At(60).Plan();

        story.FinishWith(story.FirstAttempt(60, "a"), Result(story, Failed, 2));
        story.FinishWith(story.FirstAttempt(60, "b"), Result(story, Failed, 3));
        story.FinishWith(story.FirstAttempt(60, "c"), Result(story, Succeeded, 24));
        var retry = Assert.Single(story.Job.Open[0].Attempts, attempt => !attempt.IsFinished).Id;
        story.FinishWith(retry, Result(story, Succeeded, 0));

        Assert.Equal(
            ("b", Failed, 1),
            (retry.Node, Assert.Single(story.EndedExecutions).Outcome, story.Job.ConsecutiveFailures)
        );
    }

    [Fact]
    public void Editing_success_exit_codes_affects_armed_attempts_but_editing_no_retry_codes_does_not()
    {
        Assert.True(Job.HasSameWorkAndTiming(Job with { Work = Work with { NoRetryExitCodes = [] } }));
        Assert.False(Job.HasSameWorkAndTiming(Job with { Work = Work with { SuccessExitCodes = [] } }));
    }

    [Fact]
    public void The_fast_path_keeps_the_real_exit_code()
    {
        var story = Story.Create(Story.Definition("* * * * * *") with { Work = Work }).At(1);
        var steady = SteadyJob.TryCreate(story.Job, story.PlanningContext)!;

        Assert.Equal(
            24,
            steady
                .TryRecordSuccess(
                    story.Nodes[0].Incarnation,
                    story.FirstAttempt(1),
                    Result(story, Succeeded, 24),
                    story.PlanningContext
                )
                ?.Result.ExitCode
        );
    }

    [Theory]
    [InlineData("0.2.0", "eu", true)]
    [InlineData("0.2.0", "us", false)]
    [InlineData("0.3.0", "eu", false)]
    public void Warns_of_a_matching_executor_that_ignores_success_codes(string version, string dc, bool warns)
    {
        var tags = ImmutableSortedDictionary<string, string>.Empty;
        var node = new NodeView(
            "old",
            "",
            [NodeRoles.Executor],
            tags.Add("dc", dc),
            NodeStatus.Up,
            null,
            null,
            null,
            null
        )
        {
            IsLinked = true,
            Version = version,
        };
        var job = Job with { Target = Target.AnyOneNode with { Tags = tags.Add("dc", "eu") } };

        Assert.Equal(
            warns,
            JobWarnings
                .ForOldExecutors(job, [node])
                .Any(warning => warning.EndsWith("upgrade old", StringComparison.Ordinal))
        );
        Assert.Empty(JobWarnings.ForOldExecutors(job with { Work = Work with { SuccessExitCodes = [] } }, [node]));
    }

    [Theory]
    [InlineData("successExitCodes", "24")]
    [InlineData("successExitCodes", "[0, 1, 3010]")]
    [InlineData("noRetryExitCodes", "[65535]")]
    public void An_exit_code_list_needs_storage_format_3(string field, string codes)
    {
        Assert.True(
            JobDocument.TryRead(
                Document($$"""{"kind":"shell","command":"x","{{field}}":{{codes}}}"""),
                null,
                out var job,
                out _
            )
        );

        Assert.Equal($"work.{field}", JobFormats.FindFeatureRequiringFormat3(job));
    }

    [Theory]
    [InlineData(
        """{"kind":"shell","command":"x","successExitCodes":[-1]}""",
        "work.successExitCodes[0]",
        "from 0 to 65535"
    )]
    [InlineData(
        """{"kind":"shell","command":"x","successExitCodes":[1,65536]}""",
        "work.successExitCodes[1]",
        "from 0 to 65535"
    )]
    [InlineData(
        """{"kind":"shell","command":"x","successExitCodes":[]}""",
        "work.successExitCodes",
        "must not be empty"
    )]
    [InlineData(
        """{"kind":"shell","command":"x","successExitCodes":[3,3]}""",
        "work.successExitCodes",
        "lists 3 twice"
    )]
    [InlineData(
        """{"kind":"shell","command":"x","noRetryExitCodes":[0]}""",
        "work.noRetryExitCodes[0]",
        "from 1 to 65535"
    )]
    [InlineData(
        """{"kind":"shell","command":"x","noRetryExitCodes":["1-3"]}""",
        "work.noRetryExitCodes[0]",
        "whole number"
    )]
    [InlineData(
        """{"kind":"shell","command":"x","successExitCodes":[1,2],"noRetryExitCodes":2}""",
        "work.noRetryExitCodes",
        "shares 2 with"
    )]
    [InlineData(
        """{"kind":"http","url":"http://localhost/","noRetryExitCodes":[404]}""",
        "work.noRetryExitCodes",
        "not a known field"
    )]
    [InlineData("""{"kind":"noop","successExitCodes":[1]}""", "work.successExitCodes", "not a known field")]
    public void Rejects_invalid_exit_code_lists(string work, string field, string message)
    {
        Assert.False(JobDocument.TryRead(Document(work), null, out _, out var problems));

        Assert.Equal(field, Assert.Single(problems).Field);
        Assert.Contains(message, problems[0].Message);
    }

    private static AttemptResult Result(Story story, Outcome outcome, int? code) =>
        new(outcome, code, "", story.Now, story.Now);

    private static JsonElement Document(string work) =>
        JsonElement.Parse($$"""{"name":"a","schedule":"@daily","work":{{work}}}""");
}
