using System.Collections;
using System.Net;
using System.Text.Json;
using Akka.Actor;
using Akka.Configuration;
using Dcron.Actors.Remoting;
using Dcron.Actors.Settings;
using Dcron.Actors.Trust;
using Dcron.Core.Links;
using Dcron.Core.Trust;
using Dcron.Node.Certificates;
using Dcron.Node.Configuration;

namespace Dcron.Benchmarks;

/// <summary>The child process that hosts many <see cref="SimulatedNode"/>s. It answers each line of its standard input
/// with one line, and ends when the input closes.</summary>
internal sealed class SimulatorProcess(NodeConfig config) : IDisposable
{
    public const string Command = "as-crowd";
    public const string SuccessPrefix = "ok ";

    private readonly ActorSystem system = ActorSystem.Create(
        "dcron",
        ConfigurationFactory
            .ParseString("akka { actor.provider = local, extensions = [], loglevel = ERROR }")
            .WithFallback(config.Hocon)
    );
    private readonly DcronSettings settings = DcronSettings.FromConfig(config.Hocon) with { StartLedgerPath = null };
    private readonly Dictionary<int, SimulatedNode> nodes = [];
    private readonly Dictionary<int, NodeTrust> credentials = [];
    private readonly SimulatedShell shell = new();
    private readonly IPEndPoint joinAddress = new(IPAddress.Loopback, FreePorts.Next(1)[0]);
    private ReachabilityCheck? reachabilityCheck;
    private SignerClient? signer;
    private string? crontabFolder;

    public static async Task<int> RunAsync(string[] set)
    {
        var answers = Console.Out;
        Console.SetOut(Console.Error);
        using var simulator = new SimulatorProcess(NodeConfig.Load(["executor.conf"], set, new Hashtable()));
        SimulatedCrontab.StartRouter(simulator.system);
        // Reading the console blocks, and some commands compute for seconds. On the thread pool, both would starve the
        // nodes' connections.
        while (
            await Task
                .Factory.StartNew(
                    AnswerNextLineAsync,
                    CancellationToken.None,
                    TaskCreationOptions.LongRunning,
                    TaskScheduler.Default
                )
                .Unwrap()
                is { } answer
        )
            await answers.WriteLineAsync(answer);
        return 0;

        async Task<string?> AnswerNextLineAsync()
        {
            try
            {
                return await Console.In.ReadLineAsync() is { } line
                    ? SuccessPrefix + await simulator.ExecuteAsync(line.Split('\t'))
                    : null;
            }
            catch (Exception e)
            {
                return e.Message.ReplaceLineEndings(" ");
            }
        }
    }

    public void Dispose()
    {
        reachabilityCheck?.Dispose();
        signer?.Dispose();
        system.Dispose();
    }

    private async Task<string> ExecuteAsync(string[] words)
    {
        switch (words)
        {
            case ["join", var number, var address, var invitation]:
                await JoinAsync(int.Parse(number), address, invitation);
                break;
            case ["watch", var folder]:
                crontabFolder = folder;
                break;
            case ["scan"]:
                foreach (var node in nodes.Values)
                    node.Crontab!.Scan();
                break;
            case ["start", var first, var count]:
                foreach (var number in Enumerable.Range(int.Parse(first), int.Parse(count)))
                    Start(number);
                break;
            case ["stop", var number] when nodes.Remove(int.Parse(number), out var stopping):
                await stopping.StopAsync();
                break;
            case ["await-hellos"]:
                foreach (var node in nodes.Values)
                    await node.WaitForHelloAsync();
                break;
            case ["reset-hellos"]:
                foreach (var node in nodes.Values)
                    node.ForgetHello();
                break;
            case ["starts"]:
                return JsonSerializer.Serialize(shell.Starts);
            default:
                throw new BenchException("unknown command");
        }

        return "";
    }

    private void Start(int number)
    {
        var own = settings with { NodeName = SimulatedNode.GetName(number) };
        var tags = config.Tags.Add("pool", $"p{number % SimulatedExecutors.PoolCount}").Add("rack", $"r{number / 40}");
        credentials.Remove(number, out var trust);
        var crontab = crontabFolder is null ? null : new SimulatedCrontab(system, own, crontabFolder, shell);
        nodes[number] = new SimulatedNode(system, own, tags, new ClusterContact(config.Seeds, trust), shell, crontab);
        if (trust is not null)
            nodes[number].StartTrustReports(trust, $"{joinAddress}");
    }

    private async Task JoinAsync(int number, string address, string invitation)
    {
        if (!Token.TryParse(invitation, out var token, out var problem))
            throw new BenchException(problem);
        reachabilityCheck ??= new ReachabilityCheck(joinAddress);
        signer ??= new SignerClient(
            address,
            shown => CertificateChains.ValidateByFingerprint(shown, token.Fingerprint!, [], now: null),
            Schedulers.WaitTimeout
        );
        using var key = CertificateAuthority.NewKey();
        var name = SimulatedNode.GetName(number);
        var node = new TrustedNode(name, NodeKeys.ExportPublicKey(key), ["executor"], $"{joinAddress}", "");
        var request = new JoinRequest(
            invitation,
            node,
            ["127.0.0.1"],
            Replace: false,
            reachabilityCheck.Nonce,
            NodeKeys.Sign(key, invitation)
        );
        var issued = (
            await signer.PostAsync<JoinAnswer>(JoinProtocol.JoinPath, request, CancellationToken.None)
        ).Issued;
        var certificate = Pem.ReadCertificateWithKey(
            Pem.ExportWithKey(Pem.ReadCertificates(issued.Certificate)[0], key)
        );
        var cluster = new TrustExcerpts(issued.Cluster).ForNode(name);
        credentials[number] = new NodeTrust(
            NodeCredentials.ForBuiltInAuthority(certificate, cluster),
            SimulatedNode.Clock
        );
    }
}
