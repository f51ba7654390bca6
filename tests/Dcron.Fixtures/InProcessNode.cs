using Dcron.Api.Ops;
using Dcron.Node.Configuration;
using Dcron.Node.Hosting;
using Dcron.Node.Logging;
using Dcron.Node.Trust;
using Dcron.Storage;
using Microsoft.Extensions.Hosting;
using Serilog;

namespace Dcron.Fixtures;

/// <summary>A node inside the test's process, for tests that reach into its services. <see cref="TestNode"/> starts a real process.</summary>
internal static class InProcessNode
{
    /// <summary>Takes the steps that dcrond takes.</summary>
    /// <param name="log">Null: the log that the configuration describes.</param>
    public static async Task<IHost> StartAsync(NodeConfig config, ILogger? log = null)
    {
        var ring = new LogRing();
        log ??= NodeLog.Create(config, ring);
        using var patience = new CancellationTokenSource(Patience, TimeProvider.System);
        await TrustAgent.PrepareAsync(config, log, patience.Token);
        await StoreCheck.RunAsync(config.Storage, patience.Token);
        var host = await LinkedHost.IsChosenAsync(config, log, patience.Token) ? LinkedHost.Build(config, log) : NodeHost.Build(config, log, ring);
        await host.StartAsync();
        return host;
    }
}
