using System.Net.Http.Headers;
using System.Security.Cryptography.X509Certificates;
using Dcron.Core.Trust;
using Dcron.SystemTests.EndToEnd;

namespace Dcron.SystemTests.Network;

/// <summary>Three machines that share only a network, and form a cluster on managed etcd through init, invite and
/// join.</summary>
[Trait("tier", "release")]
public sealed class ThreeMachinesSpec : IAsyncDisposable
{
    private const string RejectionPattern = "Rejected (node|a (message|link|connection) from) | was rejected";

    private static readonly TimeSpan LongDowntime =
        CertificateAuthority.DefaultNodeCertificateLifetime + TimeSpan.FromDays(10);

    private readonly Machines network = new();
    private readonly Dictionary<Machine, TestNode> nodes = [];
    private Token? token;
    private TimeSpan clockOffset;

    private RunFile Runs => new(Path.Combine(network.Folder, "runs"));

    private DateTimeOffset Now => TimeProvider.System.GetUtcNow() + clockOffset;

    [Fact]
    public async Task Survives_losing_the_schedulers_machine_and_a_cold_start_with_expired_certificates()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux() && Environment.UserName == "root", "needs root on Linux");
        Machine[] all = [await network.AddAsync("one"), await network.AddAsync("two"), await network.AddAsync("three")];
        await FormClusterAsync(all);
        await KillTheSchedulerAsync(victim: all[0], survivor: all[1]);
        await StartColdAsync(all);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var node in nodes.Values)
            await node.DisposeAsync();
        await network.DisposeAsync();
    }

    private async Task FormClusterAsync(Machine[] all)
    {
        var first = all[0];
        var words = await SetUpNodeAsync(first, "init", "--address", first.Address, "--store", "etcd");
        Assert.Contains(words, word => Token.TryParse(word, out token, out _));
        await StartNode(first).UntilReadyAsync();
        foreach (var next in all[1..])
        {
            var line = await RunAsync(
                first,
                Path.Combine(AppContext.BaseDirectory, "dcron.dll"),
                "node",
                "invite",
                "--roles",
                "scheduler,executor,api"
            );
            await SetUpNodeAsync(next, [.. line.SkipWhile(word => word != "dcrond").Skip(1).Take(3)]);
            StartNode(next);
        }

        await UntilAllUpAsync();
        await nodes[all[2]].PutJobAsync(RunFile.Job, Runs.CreateJobDocument("* * * * * *"));
        await UntilAsync("the store survives a loss", () =>
            Logs().Contains("The store has 3 voting members", StringComparison.Ordinal)
        );
        await UntilAsync("three runs", () => Runs.Read().Count >= 3);
    }

    private async Task KillTheSchedulerAsync(Machine victim, Machine survivor)
    {
        Assert.Equal(victim.Name, await GetSchedulerNameAsync(survivor));
        await Machines.KillAsync(victim);
        var killed = Now;

        await UntilAsync("a run that was not armed before the kill", () =>
            Runs.Read().Any(run => run.Due > killed + ThreeNodes.BeyondArmAhead)
        );
        Assert.NotEqual(victim.Name, await GetSchedulerNameAsync(survivor));

        // Only attempts that the killed node may just have started do not run elsewhere. They are recorded as lost.
        var unrun = await Runs.FindMissingRunsAsync(nodes[survivor], Logs);
        Assert.All(unrun, due =>
            Assert.Equal(
                ("Lost", victim.Name),
                (due.GetProperty("outcome").GetString(), due.GetProperty("node").GetString())
            )
        );
        Assert.DoesNotMatch(RejectionPattern, Logs());
    }

    // Restarts all machines with their clocks advanced, as after a long downtime. etcd ignores libfaketime, so only the
    // nodes see the certificates (etcd's and each other's) as expired.
    private async Task StartColdAsync(Machine[] all)
    {
        await Task.WhenAll(all.Select(Machines.KillAsync));
        foreach (var node in nodes.Values)
            await node.DisposeAsync();
        var clock = new ShiftedClock(Path.Combine(network.Folder, "clock"));
        clockOffset = LongDowntime;
        var back = clock.SetOffset(clockOffset);

        foreach (var machine in all)
            StartNode(machine, clock.Environment.Select(variable => $"{variable.Key}={variable.Value}"));

        await UntilAllUpAsync();
        await UntilAsync("the job runs again", () => Runs.Read().Count(run => run.Due > back) >= 2);
        Assert.Distinct(Runs.Read().Select(run => run.Due));
        Assert.DoesNotMatch(RejectionPattern, Logs());
    }

    private TestNode StartNode(Machine machine, params IEnumerable<string> variables)
    {
        // Validate with the nodes' clock, so that a certificate that was not renewed is rejected.
        var tls = new SocketsHttpHandler { UseProxy = false, ConnectCallback = network.ConnectAsync };
        tls.SslOptions.RemoteCertificateValidationCallback = (_, shown, _, _) =>
            CertificateChains.ValidateByFingerprint((X509Certificate2)shown!, token!.Fingerprint!, [], Now) is null;
        var http = new HttpClient(tls) { BaseAddress = new Uri($"https://{machine.Address}:8080") };
        http.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", token!.Text);
        return nodes[machine] = TestNode.StartFromNodeConf(
            machine.Name,
            machine.DataDir,
            http,
            [.. machine.CommandPrefix, .. variables]
        );
    }

    private async Task UntilAllUpAsync()
    {
        foreach (var node in nodes.Values)
        {
            await node.UntilReadyAsync();
            await Until.TrueAsync(
                $"{node.Name} sees all three",
                async () =>
                    (await node.GetAsync("/api/cluster"))
                        .GetProperty("members")
                        .EnumerateArray()
                        .Count(m => m.GetProperty("status").ValueEquals("up")) == 3,
                Logs
            );
        }
    }

    private async Task<string?> GetSchedulerNameAsync(Machine asked) =>
        (await nodes[asked].GetAsync("/api/cluster")).GetProperty("scheduler").GetProperty("node").GetString();

    private Task<string[]> SetUpNodeAsync(Machine machine, params string[] verb) =>
        RunAsync(
            machine,
            [
                TestNode.Program,
                .. verb,
                "--data-dir",
                machine.DataDir,
                "--set",
                $"dcron.node.name={machine.Name}",
                "--set",
                ThreeNodes.ShortArmAheadSetting,
                "--set",
                TestNode.ToleratesPauses,
            ]
        );

    /// <summary>Runs a .NET program on the machine, and returns its output as words.</summary>
    private async Task<string[]> RunAsync(Machine machine, params string[] program)
    {
        var run = await ProgramRun.RunAsync([.. machine.CommandPrefix, "dotnet", .. program]);
        Assert.True(run.ExitCode == 0, $"{run.Out}{run.Error}\n{Logs()}");
        return run.Out.Split([' ', '\n'], StringSplitOptions.RemoveEmptyEntries);
    }

    private Task UntilAsync(string what, Func<bool> condition) => Until.TrueAsync(what, condition, Logs);

    private string Logs() => string.Concat(nodes.Values.Select(node => $"--- {node.Name}\n{node.Log}"));
}
