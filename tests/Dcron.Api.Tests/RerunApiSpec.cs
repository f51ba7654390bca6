using Dcron.Core.Executions;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;

namespace Dcron.Api.Tests;

public sealed class RerunApiSpec : ApiSpec
{
    private const string Job = """
        {"schedule": "@manually", "work": {"kind": "shell", "command": "true"},
         "inputs": [{"name": "dry_run", "kind": "boolean", "default": false}, {"name": "token", "default": ""}]}
        """;

    private static readonly ExecutionId Failed = new(JobId.Parse("purge"), FakeClient.Now.AddHours(-1), "m1");

    [Fact]
    public async Task A_rerun_inherits_inputs_variables_and_arguments()
    {
        var given = new RunOverrides(
            RunOverrides.None.Environment.Add("DCRON_INPUT_DRY_RUN", "true").Add("LEVEL", "debug"),
            ["--only=a"]
        );

        Assert.Equal(202, (await RerunAsync(given)).Status);

        Assert.Equal(given, Assert.Single(Client.Commands.OfType<JobCommand.Run>()).Overrides);
    }

    [Fact]
    public async Task Rejects_a_rerun_when_an_input_was_recorded_masked()
    {
        var answer = await RerunAsync(
            new RunOverrides(RunOverrides.None.Environment.Add("DCRON_INPUT_TOKEN", "***"), [])
        );

        Assert.Equal(409, answer.Status);
        Assert.Empty(Client.Commands.OfType<JobCommand.Run>());
    }

    private async Task<BufferedResponse> RerunAsync(RunOverrides given)
    {
        await Host.PutJobAsync("purge", Job);
        Client.Executions[Failed] = new ExecutionView(Failed, Trigger.Manual, 1, [])
        {
            Outcome = Outcome.Failed,
            Request = new RunRequest(false, given),
        };
        return await Host.SendAsync(HttpMethod.Post, "/api/jobs/purge/run", $$"""{"inPlaceOf":"{{Failed}}"}""");
    }
}
