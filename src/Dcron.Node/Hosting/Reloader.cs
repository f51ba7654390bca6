using Dcron.Node.Configuration;
using Dcron.Node.Hocon;
using Dcron.Node.Logging;
using Serilog.Events;
using ILogger = Serilog.ILogger;

namespace Dcron.Node.Hosting;

/// <summary>Reloads the configuration of a process. It outlives the hosts, because a rejoin builds a new one.</summary>
/// <param name="loadConfig">Reads the same sources again.</param>
internal sealed class Reloader(NodeConfig configAtStart, Func<NodeConfig> loadConfig, LogLevels logLevels, ILogger log)
{
    private readonly Lock gate = new();
    private NodeConfig startupConfig = configAtStart;
    private TaskCompletionSource nextReload = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private NodeConfig? lastReloadedConfig;
    private Reloadable<NodeConfig>? hostConfig;
    private string? reloadProblem;

    /// <summary>The current configuration, for components that live as long as the process.</summary>
    public Reloadable<NodeConfig> ProcessConfig { get; } = new(configAtStart);

    /// <summary>Completes after the next reload, whatever its result.</summary>
    public Task NextReload => Volatile.Read(ref nextReload).Task;

    /// <summary>Builds a host with the reloaded settings. Later reloads apply to that host.</summary>
    public IHost BuildHost(NodeConfig config, Func<NodeConfig, IHost> build)
    {
        lock (gate)
        {
            if (lastReloadedConfig is not null)
                config = ConfigReload.MergeReloadableSettings(config, lastReloadedConfig);
            var host = build(config with { ReloadProblem = reloadProblem });
            hostConfig = host.Services.GetRequiredService<Reloadable<NodeConfig>>();
            return host;
        }
    }

    /// <summary>Rereads and applies the configuration in a process that started on a
    /// <see cref="FallbackConfig"/>.</summary>
    /// <exception cref="StartException">The configuration is still invalid.</exception>
    public NodeConfig RecoverFromFallbackConfig()
    {
        lock (gate)
        {
            try
            {
                var read = loadConfig();
                startupConfig = ConfigReload.ResumeFromFallback(startupConfig, read);
                var pending = ConfigReload.GetChangedKeys(startupConfig, read);
                if (read.Telemetry is not null)
                    pending.Add("dcron.telemetry");
                reloadProblem = FormatRestartRequiredMessage(pending);
                ProcessConfig.Set(startupConfig);
                logLevels.Set(LogLevels.GetConfiguredLevel(startupConfig));
                log.Information("The configuration is valid again");
                foreach (var warning in read.Warnings.Append(reloadProblem).OfType<string>())
                    log.Warning("{Warning}", warning);
                SaveLastValidSettings(read);
                return startupConfig;
            }
            catch (ConfigException e)
            {
                var message = $"Invalid configuration: {FormatProblems(e)}";
                throw new StartException(NodeExitCode.ConfigurationError, message);
            }
        }
    }

    /// <summary>Persists the settings and node name, in case the next process finds an invalid configuration or a
    /// changed host name.</summary>
    public void SaveLastValidSettings(NodeConfig config)
    {
        try
        {
            LastValidSettings.SyncToDisk(config);
            config.HostUsedForName?.SaveHostName(config.DataDir);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            log.Warning(
                "Cannot store the node's name and last valid settings in {DataDir:l}: {Reason:l}",
                config.DataDir,
                e.Message
            );
        }
    }

    /// <summary>
    /// Returns false, and logs and publishes the reason, if an invalid configuration would stop or degrade the next
    /// process.
    /// </summary>
    /// <param name="start">Reads the configuration as a starting node does.</param>
    public bool ValidateConfigForRestart(Func<NodeConfig> start)
    {
        try
        {
            lock (gate)
                (startupConfig.IsFallback ? start : loadConfig)();
            return true;
        }
        catch (Exception e)
        {
            // Other errors may be transient, so they do not block the restart.
            if (e is not ConfigException invalid)
                return true;
            var causes = FormatProblems(invalid);
            log.Error(
                "Restart refused, because the node would not start again. Invalid configuration: {Problems:l}",
                causes
            );
            PublishReloadProblem($"A restart was refused. Fix these errors, then restart or reload: {causes}");
            return false;
        }
    }

    /// <summary>Never throws: a failed reload must not end the node.</summary>
    public void Reload()
    {
        try
        {
            // A node on fallback settings rereads its whole configuration at its next join attempt.
            lock (gate)
                if (!startupConfig.IsFallback)
                    ApplyReloadedConfig(loadConfig());
        }
        catch (ConfigException e)
        {
            var causes = FormatProblems(e);
            log.Error(
                "Reload failed, and the previous settings stay in effect. Invalid configuration: {Problems:l}",
                causes
            );
            PublishReloadProblem(
                $"The reload failed, and a restart may fail too. Fix these errors and reload: {causes}"
            );
        }
        catch (Exception e)
        {
            log.Error(e, "Reload failed: {Reason:l}. Restart the node to apply its configuration", e.Message);
            var cause = Redaction.RedactText(e.Message);
            PublishReloadProblem($"The reload failed. Restart the node to apply its configuration. Cause: {cause}");
        }

        Interlocked.Exchange(ref nextReload, new(TaskCreationOptions.RunContinuationsAsynchronously)).TrySetResult();
    }

    private static string FormatProblems(ConfigException error) => string.Join("; ", error.Problems);

    // 'dcron doctor' shows this message, because 'systemctl reload' prints nothing about settings that need a restart.
    private static string? FormatRestartRequiredMessage(List<string> pending) =>
        pending.Count == 0
            ? null
            : NodeProblems.TruncateAndSanitize($"Restart the node to apply {string.Join(", ", pending)}.");

    // Put the remedy first, because long text is truncated. Any viewer can read this text in the node list.
    private void PublishReloadProblem(string failure)
    {
        try
        {
            lock (gate)
            {
                reloadProblem = NodeProblems.TruncateAndSanitize(failure);
                hostConfig?.Set(hostConfig.Value with { ReloadProblem = reloadProblem });
            }
        }
        catch (Exception e)
        {
            // Publishing the problem notifies the configuration's subscribers. That repeats the step that failed during
            // the reload, so it can throw again.
            log.Warning("Cannot report the failed reload to the cluster: {Reason:l}", e.Message);
        }
    }

    private void ApplyReloadedConfig(NodeConfig read)
    {
        var before = lastReloadedConfig ?? startupConfig;
        ConfigReload.ValidateForRunningNode(before, read);
        var next = ConfigReload.MergeReloadableSettings(before, read);
        var pending = ConfigReload.GetChangedKeys(next, read);
        var needsRestart = FormatRestartRequiredMessage(pending);
        if (hostConfig is not null)
        {
            var merged = ConfigReload.MergeReloadableSettings(hostConfig.Value, read);
            hostConfig.Set(merged with { ReloadProblem = needsRestart });
        }
        ProcessConfig.Set(next);
        lastReloadedConfig = next;
        reloadProblem = needsRestart;
        if (read.Crontabs.WatchesAnyCrontab && read.CrontabStateFolder == before.CrontabStateFolder)
            SaveLastValidSettings(read);

        // Use the more verbose of the old and new log levels while logging the result.
        var level = LogLevels.GetConfiguredLevel(next);
        logLevels.Set((LogEventLevel)Math.Min((int)level, (int)logLevels.Application.MinimumLevel));
        LogChanges(ConfigReload.GetChangedKeys(before, next), pending);
        foreach (var warning in read.Warnings.Except(startupConfig.Warnings))
            log.Warning("{Warning}", warning);
        logLevels.Set(level);
    }

    // Log only the keys, because a value may be a secret.
    private void LogChanges(List<string> applied, List<string> pending)
    {
        if (applied.Count > 0)
            log.Information("Reloaded the configuration and applied {Settings:l}", string.Join(", ", applied));
        else
            log.Information("Reloaded the configuration: no reloadable setting has changed");
        if (pending.Count > 0)
            log.Warning("Restart the node to apply {Settings:l}", string.Join(", ", pending));
    }
}
