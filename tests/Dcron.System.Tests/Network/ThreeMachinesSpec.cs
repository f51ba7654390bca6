using System.Net.Http.Headers;
using System.Security.Cryptography.X509Certificates;
using Dcron.Core.Trust;
using Dcron.SystemTests.EndToEnd;

namespace Dcron.SystemTests.Network;

/// <summary>Three machines that share only a network, and form a cluster on managed etcd through init, invite and join.</summary>
[Trait("tier", "release")]
public sealed class ThreeMachinesSpec : IAsyncDisposable
{
    private const string Rejection = "Rejected (node|a (message|link|connection) from) | was rejected";

    private static readonly TimeSpan LongOff = CertificateAuthority.Lifetime + TimeSpan.FromDays(10);

    private readonly Machines network = new();
    private readonly Dictionary<Machine, TestNode> nodes = [];
    private Token? token;
    private TimeSpan ahead;

    private RunFile Runs => new(Path.Combine(network.Folder, "runs"));

    private DateTimeOffset Now => TimeProvider.System.GetUtcNow() + ahead;

    [Fact]
    public async Task Survives_losing_the_schedulers_machine_and_a_cold_start_with_expired_certificates()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux() && Environment.UserName == "root", "needs root on Linux");
        Machine[] all = [await network.AddAsync("one"), await network.AddAsync("two"), await network.AddAsync("three")];
        await SetUpAsync(all);
        await KillTheSchedulerAsync(victim: all[0], survivor: all[1]);
        await StartColdAsync(all);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var node in nodes.Values) await node.DisposeAsync();
        await network.DisposeAsync();
    }

    private async Task SetUpAsync(Machine[] all)
    {
        var first = all[0];
        var said = await SetUpAsync(first, "init", "--address", first.Address, "--store", "etcd");
        Assert.Contains(said, word => Token.TryParse(word, out token, out _));
        await Start(first).UntilReadyAsync();
        foreach (var next in all[1..])
        {
            var line = await RunAsync(first, Path.Combine(AppContext.BaseDirectory, "dcron.dll"), "node", "invite", "--roles", "scheduler,executor,api");
            await SetUpAsync(next, [.. line.SkipWhile(word => word != "dcrond").Skip(1).Take(3)]);
            Start(next);
        }

        await UntilAllUpAsync();
        await nodes[all[2]].PutJobAsync(RunFile.Job, Runs.Document("* * * * * *"));
        await UntilAsync("the store survives a loss", () => Logs().Contains("The store has 3 voting members", StringComparison.Ordinal));
        await UntilAsync("three runs", () => Runs.Read().Count >= 3);
    }

    private async Task KillTheSchedulerAsync(Machine victim, Machine survivor)
    {
        Assert.Equal(victim.Name, await SchedulerAsync(survivor));
        await Machines.KillAsync(victim);
        var killed = Now;

        await UntilAsync("a run that was not armed before the kill", () => Runs.Read().Any(run => run.Due > killed + ThreeNodes.BeyondArmed));
        Assert.NotEqual(victim.Name, await SchedulerAsync(survivor));

        // Only attempts that the killed node may just have started do not run elsewhere. They are recorded as lost.
        var unrun = await Runs.UnrunAsync(nodes[survivor], Logs);
        Assert.All(unrun, due => Assert.Equal(("Lost", victim.Name), (due.GetProperty("outcome").GetString(), due.GetProperty("node").GetString())));
        Assert.DoesNotMatch(Rejection, Logs());
    }

    // etcd ignores libfaketime, so only the nodes could reject expired certificates, whether etcd's or each other's.
    private async Task StartColdAsync(Machine[] all)
    {
        await Task.WhenAll(all.Select(Machines.KillAsync));
        foreach (var node in nodes.Values) await node.DisposeAsync();
        var clock = new ShiftedClock(Path.Combine(network.Folder, "clock"));
        ahead = LongOff;
        var back = clock.Put(ahead);

        foreach (var machine in all) Start(machine, clock.Environment.Select(variable => $"{variable.Key}={variable.Value}"));

        await UntilAllUpAsync();
        await UntilAsync("the job runs again", () => Runs.Read().Count(run => run.Due > back) >= 2);
        Assert.Distinct(Runs.Read().Select(run => run.Due));
        Assert.DoesNotMatch(Rejection, Logs());
    }

    private TestNode Start(Machine machine, params IEnumerable<string> variables)
    {
        // Validate with the nodes' clock, so that a certificate that was not renewed is rejected.
        var tls = new SocketsHttpHandler { UseProxy = false, ConnectCallback = network.ConnectAsync };
        tls.SslOptions.RemoteCertificateValidationCallback = (_, shown, _, _) => Chains.Problem((X509Certificate2)shown!, token!.Fingerprint!, [], Now) is null;
        var http = new HttpClient(tls) { BaseAddress = new Uri($"https://{machine.Address}:8080") };
        http.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", token!.Text);
        return nodes[machine] = TestNode.StartAsSetUp(machine.Name, machine.DataDir, http, [.. machine.Inside, .. variables]);
    }

    private async Task UntilAllUpAsync()
    {
        foreach (var node in nodes.Values)
        {
            await node.UntilReadyAsync();
            await Until.TrueAsync($"{node.Name} sees all three", async () =>
                (await node.GetAsync("/api/cluster")).GetProperty("members").EnumerateArray().Count(m => m.GetProperty("status").ValueEquals("up")) == 3, Logs);
        }
    }

    private async Task<string?> SchedulerAsync(Machine asked) =>
        (await nodes[asked].GetAsync("/api/cluster")).GetProperty("scheduler").GetProperty("node").GetString();

    private Task<string[]> SetUpAsync(Machine machine, params string[] verb) => RunAsync(
        machine,
        [
            TestNode.Program, .. verb, "--data-dir", machine.DataDir,
            "--set", $"dcron.node.name={machine.Name}", "--set", ThreeNodes.ArmsBriefly, "--set", TestNode.ToleratesPauses,
        ]);

    /// <summary>Runs a .NET program on the machine, and returns its output as words.</summary>
    private async Task<string[]> RunAsync(Machine machine, params string[] program)
    {
        var run = await ProgramRun.OfAsync([.. machine.Inside, "dotnet", .. program]);
        Assert.True(run.ExitCode == 0, $"{run.Out}{run.Error}\n{Logs()}");
        return run.Out.Split([' ', '\n'], StringSplitOptions.RemoveEmptyEntries);
    }

    private Task UntilAsync(string what, Func<bool> isSo) => Until.TrueAsync(what, isSo, Logs);

    private string Logs() => string.Concat(nodes.Values.Select(node => $"--- {node.Name}\n{node.Log}"));
}
