using Akka;
using Dcron.Actors.Executor;
using Dcron.Actors.Links;
using Dcron.Actors.Links.Uplinks;
using Dcron.Actors.Protocol;
using Dcron.Actors.Remoting;
using Dcron.Actors.Settings;
using Dcron.Actors.Telemetry;

namespace Dcron.Actors;

/// <summary>A linked executor's options in addition to its <see cref="DcronSettings"/>.</summary>
/// <param name="LivenessEndpoint">The liveness port, which the process keeps open until it exits.</param>
/// <param name="OnReady">Called whenever a scheduler connects.</param>
/// <param name="ApplyTrust">Applies trust updates in a cluster with certificates.</param>
public sealed record LinkedExecutor(
    ClusterContact Contact,
    ExecutionTraces? Traces,
    ImmutableSortedDictionary<string, string> Tags,
    IPEndPoint LivenessEndpoint,
    Action OnReady,
    Action<ClusterTrust> ApplyTrust,
    NodeCrontabs? Crontabs = null
);

/// <summary>Starts the actors of a linked executor, in a system without remoting, gossip or a store.</summary>
public static class LinkHosting
{
    /// <summary>One closed connection does not prove that links are refused, because a scheduler node that is starting
    /// or stopping also closes a connection once.</summary>
    private const int MaxConsecutiveDisconnects = 3;

    private static readonly TimeSpan ProgressReportInterval = TimeSpan.FromSeconds(10);

    public static AkkaConfigurationBuilder WithLink(
        this AkkaConfigurationBuilder builder,
        DcronSettings settings,
        LinkedExecutor node,
        TimeProvider clock
    ) =>
        builder
            .AddHocon("akka { actor.provider = local, extensions = [] }", HoconAddMode.Prepend)
            .AddHocon(ShutdownDrain.CreateShutdownConfig(settings), HoconAddMode.Prepend)
            .WithActors(
                (system, registry) =>
                {
                    var self = CreateLinkedNodeIdentity(settings, node.Tags);
                    var peers = new LinkedPeers();
                    var shutdown = CoordinatedShutdown.Get(system);
                    var port = new LivenessPort(node.LivenessEndpoint, self.Process, clock);
                    system.RegisterOnTermination(port.Dispose);
                    var executor = DcronHosting.StartExecutor(
                        system,
                        settings,
                        self.Process,
                        peers,
                        node.Traces,
                        clock,
                        node.Crontabs
                    );
                    Action<CoordinatedShutdown.Reason> shutDown = reason => _ = shutdown.Run(reason);
                    var served = new UplinkDependencies(executor, peers, node.OnReady, shutDown, node.ApplyTrust);
                    var call = new LinkCall(self, 0, port.PortNumber);
                    var uplink = system.ActorOf(Props.Create<UplinkActor>(node.Contact, call, served, clock), "uplink");
                    ShutdownDrain.RegisterStopTimeReport(system, executor, stoppedBy =>
                        uplink.Ask<Done>(new LinkShutdown(stoppedBy))
                    );
                    // Certificate reports reach the scheduler through the uplink.
                    registry.Register<SchedulerProxy>(uplink);
                }
            );

    /// <summary>Asks the seed nodes whether their cluster accepts links, until one gives a definite answer.</summary>
    /// <param name="reportWaiting">Called periodically with the reason for the wait.</param>
    /// <returns>The reason that links are not accepted, as a clause, or null if they are.</returns>
    public static async Task<string?> FindLinkRefusalReasonAsync(
        ClusterContact contact,
        Action<string> reportWaiting,
        TimeProvider clock,
        CancellationToken stop
    )
    {
        var backoff = GatewayEndpoint.CreateJoinBackoff();
        for (var (hangUps, reportedAt) = (0, clock.GetTimestamp()); ; await backoff.WaitAsync(clock, stop))
        {
            List<GatewayConnectResult> answers = [];
            await foreach (var asked in Task.WhenEach(contact.RefreshSeeds().Select(AskAsync).ToList()))
            {
                var answer = await asked;
                answers.Add(answer);
                if (
                    answer is not GatewayConnectResult.Answered { GatewayView.Offer: not LinkOffer.Later and var offer }
                )
                    continue;
                return offer == LinkOffer.Open
                    ? null
                    : "a scheduler or api node does not support links (it may run an earlier release)";
            }

            hangUps = answers.Exists(a => a is GatewayConnectResult.Failed { WasClosedByPeer: true }) ? hangUps + 1 : 0;
            if (hangUps == MaxConsecutiveDisconnects)
                return "none of its seed nodes accepts links";
            if (clock.GetElapsedTime(reportedAt) < ProgressReportInterval)
                continue;
            reportedAt = clock.GetTimestamp();
            reportWaiting(string.Join("; ", answers.Select(DescribeWait)));
        }

        static string DescribeWait(GatewayConnectResult result) =>
            $"{result.Address}: {(result as GatewayConnectResult.Failed)?.Reason ?? "it has not joined a cluster yet"}";

        async Task<GatewayConnectResult> AskAsync(string seed)
        {
            var dial = await GatewayConnectResult.ConnectAsync(seed, contact.Trust, clock, stop);
            (dial as GatewayConnectResult.Answered)?.Connection.Dispose();
            return dial;
        }
    }

    internal static LinkedNode CreateLinkedNodeIdentity(
        DcronSettings settings,
        ImmutableSortedDictionary<string, string> tags
    ) =>
        new(
            new Incarnation(Random.Shared.NextInt64(LinkedNode.MinIncarnationId, long.MaxValue)),
            settings.NodeName,
            Address: "",
            tags,
            typeof(LinkHosting).Assembly.GetName().Version!.ToString(fieldCount: 3),
            settings.LeaseDuration
        )
        {
            ForgetAfter = settings.ForgetAfter,
        };
}
