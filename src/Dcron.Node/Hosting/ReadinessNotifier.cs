using Akka.Actor;
using Akka.Cluster;
using Dcron.Actors.Projection;
using Dcron.Node.Configuration;
using Dcron.Node.Telemetry;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Features;

namespace Dcron.Node.Hosting;

/// <summary>Reports readiness to the log and systemd once HTTP is listening and the node is Up.</summary>
internal sealed class ReadinessNotifier(
    NodeConfig config,
    ActorSystem system,
    IHostApplicationLifetime lifetime,
    ISystemdNotifier systemd,
    IServiceProvider services,
    ILogger<ReadinessNotifier> log
) : BackgroundService
{
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        await WaitForCallback(done => lifetime.ApplicationStarted.Register(done)).WaitAsync(stoppingToken);
        var cluster = Cluster.Get(system);
        if (config is { UsesMembershipTable: false, IsStandalone: false, DiscoversSeeds: false })
            log.LogInformation("Joining the cluster through {Seeds}", string.Join(", ", cluster.Settings.SeedNodes));
        await WaitForCallback(cluster.RegisterOnMemberUp).WaitAsync(stoppingToken);

        systemd.Notify(ServiceState.Ready);
        services.GetRequiredService<Readiness>().IsReady = true;
        await services.GetRequiredService<FirstStartCrontabImporter>().ImportCrontabAsync(stoppingToken);
        await WaitForValidCrontabLineAsync(stoppingToken);
        if (config.HasRole(NodeRoles.Api))
            log.LogInformation(
                "dcron is ready: {Address} (node {Node}, {Jobs})",
                GetDisplayAddress(cluster),
                config.Name,
                await DescribeJobCountAsync(stoppingToken)
            );
        else
            log.LogInformation("dcron is ready: {Address} (node {Node})", GetDisplayAddress(cluster), config.Name);
    }

    // Delays the "ready" log message until the crontab has a valid line, because the health probes fail until then.
    private async Task WaitForValidCrontabLineAsync(CancellationToken cancel)
    {
        if (services.GetService<NodeCrontabs>() is not { InvalidCrontabError: not null } crontabs)
            return;
        log.LogWarning("dcron has started, but is not ready until its crontab has a valid line");
        var clock = services.GetRequiredService<TimeProvider>();
        while (crontabs.InvalidCrontabError is not null)
            await Task.Delay(TimeSpan.FromSeconds(1), clock, cancel);
    }

    private async Task<string> DescribeJobCountAsync(CancellationToken cancel)
    {
        try
        {
            var projection = services.GetRequiredKeyedService<IJobProjection>(Unguarded.ServiceKey);
            var jobs = await projection.GetWithLocalChangesAsync(cancel);
            return DisplayText.Pluralize(jobs.Count, "job");
        }
        catch (SchedulerUnavailableException)
        {
            return "no scheduler answers yet";
        }
    }

    private string GetDisplayAddress(Cluster cluster) =>
        services.GetService<IServer>()?.Features.Get<IServerAddressesFeature>()?.Addresses.FirstOrDefault()
        ?? cluster.SelfAddress.ToString();

    private static Task WaitForCallback(Action<Action> register)
    {
        var completion = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        register(() => completion.TrySetResult());
        return completion.Task;
    }
}
