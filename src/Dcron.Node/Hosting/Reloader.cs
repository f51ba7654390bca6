using Dcron.Actors.Primitives;
using Dcron.Core.Nodes;
using Dcron.Node.Configuration;
using Dcron.Node.Hocon;
using Dcron.Node.Logging;
using Serilog.Events;
using ILogger = Serilog.ILogger;

namespace Dcron.Node.Hosting;

/// <summary>Reloads the configuration of a process. It outlives the hosts, because a handover builds a new one.</summary>
/// <param name="started">The configuration with which the process started.</param>
/// <param name="load">Reads the same sources again.</param>
internal sealed class Reloader(NodeConfig started, Func<NodeConfig> load, LogLevels levels, ILogger log)
{
    private readonly Lock gate = new();
    private readonly NodeConfig started = started;
    private NodeConfig? reloaded;
    private Reloadable<NodeConfig>? ofHost;
    private string? problem;

    /// <summary>For what lives as long as the process.</summary>
    public Reloadable<NodeConfig> OfProcess { get; } = new(started);

    /// <summary>Builds a host with the reloaded settings. Later reloads go to it.</summary>
    public IHost Build(NodeConfig config, Func<NodeConfig, IHost> build)
    {
        lock (gate)
        {
            var host = build((reloaded is null ? config : ConfigReload.Merge(config, reloaded)) with { ReloadProblem = problem });
            ofHost = host.Services.GetRequiredService<Reloadable<NodeConfig>>();
            return host;
        }
    }

    /// <summary>Never throws: a failed reload must not end the node.</summary>
    public void Reload()
    {
        try
        {
            lock (gate) Apply(load());
        }
        catch (ConfigException e)
        {
            var causes = string.Join("; ", e.Problems);
            log.Error("Reload failed, and the previous settings stay in effect. Invalid configuration: {Problems:l}", causes);
            Publish($"The reload failed, and a restart may fail too. Fix these errors and reload: {causes}");
        }
        catch (Exception e)
        {
            log.Error(e, "Reload failed: {Reason:l}. Restart the node to apply its configuration", e.Message);
            Publish($"The reload failed. Restart the node to apply its configuration. Cause: {e.Message}");
        }
    }

    // The remedy comes first, since a long text is cut. Every viewer can read the node list.
    private void Publish(string failure)
    {
        try
        {
            lock (gate)
            {
                problem = NodeProblems.Shorten(Redaction.HideInText(failure));
                ofHost?.Set(ofHost.Value with { ReloadProblem = problem });
            }
        }
        catch (Exception e)
        {
            // What failed in the reload is tried again with every new value.
            log.Warning("Cannot report the failed reload to the cluster: {Reason:l}", e.Message);
        }
    }

    private void Apply(NodeConfig read)
    {
        var before = reloaded ?? started;
        ConfigReload.Check(before, read);
        var next = ConfigReload.Merge(before, read);
        var pending = ConfigReload.ChangedKeys(next, read);
        // 'systemctl reload' prints nothing, so doctor must name these too.
        var needsRestart = pending.Count == 0 ? null : NodeProblems.Shorten($"Restart the node to apply {string.Join(", ", pending)}.");
        ofHost?.Set(ConfigReload.Merge(ofHost.Value, read) with { ReloadProblem = needsRestart });
        OfProcess.Set(next);
        (reloaded, problem) = (next, needsRestart);

        // The outcome is logged if either level allows it.
        var level = LogLevels.LevelOf(next);
        levels.Set((LogEventLevel)Math.Min((int)level, (int)levels.Own.MinimumLevel));
        Report(ConfigReload.ChangedKeys(before, next), pending);
        foreach (var warning in read.Warnings.Except(started.Warnings)) log.Warning("{Warning}", warning);
        levels.Set(level);
    }

    // Keys only: a value may be a secret.
    private void Report(List<string> applied, List<string> pending)
    {
        if (applied.Count > 0) log.Information("Reloaded the configuration and applied {Settings:l}", string.Join(", ", applied));
        else log.Information("Reloaded the configuration: no reloadable setting has changed");
        if (pending.Count > 0) log.Warning("Restart the node to apply {Settings:l}", string.Join(", ", pending));
    }
}
