using Akka.Configuration;
using Dcron.Actors.Executor;
using Dcron.Actors.Settings;
using Dcron.Core.Connectors;
using Dcron.Core.Primitives;
using Dcron.Core.Work;
using Dcron.Runners.Attempts;
using Dcron.Runners.Platform;
using Microsoft.Extensions.Time.Testing;

namespace Dcron.Runners.Tests;

/// <summary>The lookup of the secret "slow" blocks, as a read from an unresponsive mount does.</summary>
public sealed class BlockedSetUpSpec : IDisposable
{
    private static readonly ConnectorWork Nats = new ConnectorWork { Connector = ConnectorKind.Nats }.With(
        "url",
        "nats://localhost:1"
    );

    private readonly TaskCompletionSource released = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly FakeTimeProvider clock = new();
    private readonly JobId job = JobId.Parse($"blocked-{Guid.NewGuid():N}");
    private readonly RunnerSet runners;

    public BlockedSetUpSpec()
    {
        var config = ConfigurationFactory
            .ParseString("dcron.executor.limits.cgroup = off")
            .WithFallback(DcronSettings.ReferenceConfig);
        runners = RunnerSet.CreateWithAllRunners(
            NodeRules.Create(RunnerSettings.Read(config), Lookup, Assert.Fail),
            new UncancellableConnector(released.Task)
        );
    }

    public void Dispose() => released.TrySetResult();

    [Theory]
    [InlineData("shell")]
    [InlineData("http")]
    [InlineData("nats")]
    public async Task A_stopped_attempt_ends_even_if_its_setup_is_blocked_on_a_lookup(string kind)
    {
        var run = CreateRun(CreateBlockingWork(kind));

        Assert.Equal(
            RunEnd.Failed("not started: a file system or the account database did not respond"),
            await RunAndStopAsync(run)
        );
        Assert.Contains("did not respond", run.Output.ToText(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_stopped_attempt_ends_although_its_connector_ignores_cancellation() =>
        Assert.Equal(RunEnd.Failed("stopped before the server had confirmed"), await RunAndStopAsync(CreateRun(Nats)));

    [Fact]
    public async Task A_job_whose_setup_hangs_blocks_a_limited_number_of_threads_and_delays_no_other_job()
    {
        for (var i = 0; i < BlockingCalls.MaxAbandonedCallsPerJob; i++)
            await RunAndStopAsync(CreateRun(CreateBlockingWork("http")));
        var foreign = new ForeignWork { Executor = "x", Reason = "reached its runner" };

        Assert.Contains(
            "earlier attempts of this job are still blocked",
            (await RunToEndAsync(CreateRun(foreign))).Reason,
            StringComparison.Ordinal
        );
        Assert.Equal(foreign.Reason, (await RunToEndAsync(Runs.Create(foreign))).Reason);

        released.SetResult();
        var ending = RunToEndAsync(CreateRun(foreign));
        await Runs.Until(Recovered, "the job runs again");

        bool Recovered()
        {
            if (!ending.IsCompletedSuccessfully)
                return false;
            if (ending.Result.Reason == foreign.Reason)
                return true;
            ending = RunToEndAsync(CreateRun(foreign));
            return false;
        }
    }

    private static WorkSpec CreateBlockingWork(string kind) =>
        kind switch
        {
            "shell" => new ShellWork { Command = "exit 0", Stdin = "${secret:slow}" },
            "http" => new HttpWork { Url = "http://localhost:1/", Body = "${secret:slow}" },
            _ => Nats.With("body", "${secret:slow}"),
        };

    private string? Lookup(string variable)
    {
        if (variable == "DCRON_SECRET_SLOW")
            released.Task.Wait(2 * Patience);
        return null;
    }

    private Run CreateRun(WorkSpec work)
    {
        var run = Runs.Create(work);
        var id = new AttemptId(ExecutionId.Scheduled(job, run.Attempt.Id.Execution.Due), Runs.Node, 1);
        return run with { Attempt = run.Attempt with { Id = id }, Clock = clock };
    }

    private Task<RunEnd> RunToEndAsync(Run run) =>
        runners.RunAsync(run, CancellationToken.None).AsTask().WaitAsync(Patience, TimeProvider.System);

    private async Task<RunEnd> RunAndStopAsync(Run run)
    {
        using var stop = new CancellationTokenSource();
        var ending = runners.RunAsync(run, stop.Token).AsTask();
        // The setup of work without a secret does not block, so wait until the connector has started before advancing
        // the clock.
        if (Equals(run.Attempt.Work, Nats))
            await Runs.Until(() => run.Output.BytesWritten > 0, "the connector has started");
        await stop.CancelAsync();
        await Runs.Until(AdvanceUntilEnded, "the attempt ends");
        return await ending;

        bool AdvanceUntilEnded()
        {
            clock.Advance(TimeSpan.FromSeconds(5));
            return ending.IsCompleted;
        }
    }

    private sealed class UncancellableConnector(Task released) : IConnector
    {
        public string Kind => ConnectorKind.Nats;

        public async Task<int?> SendAsync(ConnectorWork work, Action<string> writeLine, CancellationToken stop)
        {
            writeLine("connecting");
            await released;
            return null;
        }
    }
}
