using Akka.Actor;
using Akka.Cluster;
using Dcron.Node.Certificates;
using Dcron.Node.Configuration;
using Dcron.Node.Hocon;

namespace Dcron.Node.Trust;

/// <summary>Keeps a running node's credentials current: reports them to the scheduler, saves trust updates and renews
/// the certificate. It is not an actor because it does file I/O.</summary>
internal sealed class TrustAgent(
    NodeConfig config,
    TrustFiles files,
    TrustClient trustClient,
    ActorSystem system,
    TimeProvider clock,
    ILogger<TrustAgent> log
) : BackgroundService
{
    private static readonly TimeSpan WarningInterval = TimeSpan.FromMinutes(10);

    private readonly ResendBackoff renewalBackoff = new(
        TrustClient.ReportInterval,
        TimeSpan.FromMinutes(1),
        Random.Shared
    );
    private long? lastWarningAt;

    // A linked executor has no Cluster extension, so its actor system is checked instead.
    private bool IsNodeTerminated =>
        system.TryGetExtension<Cluster>(out var cluster) ? cluster.IsTerminated : system.WhenTerminated.IsCompleted;

    /// <summary>Returns a message with the remedy if the node knows that it is revoked, otherwise null.</summary>
    public static string? GetRevocationMessage(NodeConfig config)
    {
        if (config.Trust?.Current is not { } own || own.GetRevocationTime(own.Certificate) is not { } at)
            return null;
        if (own.Cluster.HasBuiltInAuthority())
            return BuiltInCaTrustFiles.FormatRevokedMessage(config.Name, at) + ".";
        return $"The node {config.Name} was revoked at {at:u}. To rejoin, give it a new key and a certificate whose validity starts after that time.";
    }

    /// <summary>Renews a certificate that peers would reject, before the node opens its ports. Retries without a
    /// timeout.</summary>
    /// <exception cref="StartException">The problem is permanent, so retrying would not help.</exception>
    public static async Task EnsureValidCertificateAsync(NodeConfig config, Serilog.ILogger log, CancellationToken stop)
    {
        if (config.TrustFiles is not { Trust: var trust } files)
            return;
        if (GetRevocationMessage(config) is { } revoked)
            throw new StartException(NodeExitCode.ConfigurationError, revoked);
        // Nodes with a shared certificate accept no incoming connections, so their host is not checked.
        var isShared = trust.Identity.GetSharedNamePrefix() is not null;
        var host = isShared ? null : NodeAddress.GetAdvertisedHost(config.RawSettings);
        var backoff = new ResendBackoff(TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(10), Random.Shared);
        for (var round = 0; WhyRejected() is { } unfit; round++)
        {
            try
            {
                if (round > 0)
                    await backoff.WaitAsync(TimeProvider.System, stop);
                if (!await files.RefreshAsync(stop))
                    throw new TrustException($"Other nodes would reject this node: {unfit}");
                log.Information("Renewed this node's certificate because {Reason:l}", unfit);
            }
            catch (Exception e) when (IsExpectedException(e))
            {
                if (files is not BuiltInCaTrustFiles { CanSign: false })
                    throw new StartException(NodeExitCode.ConfigurationError, e.Message, e);
                if (round % 10 == 0)
                    log.Warning("Waiting for a new certificate because {Reason:l}. {Problem:l}", unfit, e.Message);
            }
        }

        string? WhyRejected() => trust.VerifyPeerCertificate(trust.Certificate, host: host).RefusalReason;
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        // Runs in parallel with reporting, so an unresponsive signer cannot delay a revocation.
        var refreshing = Task.CompletedTask;
        while (GetRevocationMessage(config) is null)
        {
            if (refreshing.IsCompleted && renewalBackoff.IsDue(clock.GetUtcNow()))
            {
                await refreshing;
                refreshing = RunAndLogFailureAsync(RefreshCredentialsAsync, stoppingToken);
            }

            await RunAndLogFailureAsync(ReportCredentialsAsync, stoppingToken);
            if (IsNodeTerminated)
                return;
        }

        log.LogError("This node was revoked and is shutting down");
        if (system.TryGetExtension<Cluster>(out var cluster))
            NodeRemoval.RemoveSelf(cluster);
        else
            await NodeRemoval.ShutDownAsync(system);
    }

    private async Task RefreshCredentialsAsync(CancellationToken cancel)
    {
        // Only a renewal by another node is a request. Files of this node are read again without a longer wait.
        if (files is BuiltInCaTrustFiles { CanSign: false })
            renewalBackoff.RecordSend(clock.GetUtcNow());
        if (await files.RefreshAsync(cancel))
            log.LogInformation(
                "This node has a new certificate, valid until {End:u}",
                CertificateChains.ValidUntil(files.Trust.Certificate)
            );
        renewalBackoff.Clear();
        if ((files as BuiltInCaTrustFiles)?.CreateNextAuthorityProposal() is { } proposal)
            await trustClient.SendCommandAsync(proposal, cancel);
    }

    private async Task ReportCredentialsAsync(CancellationToken cancel)
    {
        var own = files.Trust.Current;
        var report = new TrustReport(
            config.Name,
            Pem.Export([own.Certificate, .. own.Intermediates]),
            own.Cluster.Version,
            CertificateChains.GetSubjectName(own.Roots[^1]),
            config.RemotingAddress,
            config.HttpsAddress
        );
        if (await trustClient.SendReportAsync(report, own.Cluster, cancel) is { } update)
            files.ApplyUpdate(update);
        files.SaveDelayedUpdates();
    }

    private async Task RunAndLogFailureAsync(Func<CancellationToken, Task> step, CancellationToken cancel)
    {
        try
        {
            await step(cancel);
        }
        catch (Exception e) when (!cancel.IsCancellationRequested)
        {
            // Only log a warning, because no error here justifies stopping a node whose certificate is valid.
            if (!IsNodeTerminated && (lastWarningAt is not { } last || clock.GetElapsedTime(last) > WarningInterval))
            {
                lastWarningAt = clock.GetTimestamp();
                log.LogWarning(
                    IsExpectedException(e) ? null : e,
                    "Keeping the current certificate, valid until {End:u}, and will retry: {Problem}",
                    CertificateChains.ValidUntil(files.Trust.Certificate),
                    e.Message
                );
            }

            await Task.Delay(TrustClient.ReportInterval, clock, cancel);
        }
    }

    public static bool IsExpectedException(Exception e) =>
        e
            is TrustException
                or IOException
                or UnauthorizedAccessException
                or CryptographicException
                or SchedulerUnavailableException;
}
