using System.Collections;
using Dcron.Runners.Policy;
using Dcron.Runners.Secrets;

namespace Dcron.Runners.Shell;

/// <summary>The part of the node's environment that jobs can inherit. The node's own configuration is excluded, because
/// it may hold secrets such as a database password. So are the service manager's variables, because a job must not
/// notify it on the node's behalf.</summary>
public sealed class NodeEnvironment
{
    private static readonly string[] ServiceManagerVariables =
    [
        "NOTIFY_SOCKET",
        "WATCHDOG_PID",
        "WATCHDOG_USEC",
        "LISTEN_PID",
        "LISTEN_FDS",
        "LISTEN_FDNAMES",
        "LISTEN_PIDFDID",
        "INVOCATION_ID",
        "JOURNAL_STREAM",
        "SYSTEMD_EXEC_PID",
        "MEMORY_PRESSURE_WATCH",
        "MEMORY_PRESSURE_WRITE",
        "CREDENTIALS_DIRECTORY",
        "STATE_DIRECTORY",
        "RUNTIME_DIRECTORY",
        "CACHE_DIRECTORY",
        "LOGS_DIRECTORY",
        "CONFIGURATION_DIRECTORY",
    ];

    private static readonly StringComparer NameComparer = OperatingSystem.IsWindows()
        ? StringComparer.OrdinalIgnoreCase
        : StringComparer.Ordinal;

    private readonly Dictionary<string, string> variables = new(NameComparer);
    private Selection? jobSelection,
        containerSelection;

    public NodeEnvironment(IDictionary variables)
    {
        foreach (DictionaryEntry entry in variables)
        {
            var name = (string)entry.Key;
            if (!IsNodeOnlyVariable(name))
                this.variables[name] = (string?)entry.Value ?? "";
        }
    }

    /// <summary>The path of the node's working directory at its start, or null if it had none.</summary>
    internal string? StartDirectory { get; init; } = WorkingDirectories.FindCurrent();

    /// <param name="isContainer">True for <c>dcrond --crontab</c>, whose commands get the whole environment except the
    /// node's credentials.</param>
    public Dictionary<string, string> CopyInheritedVariables(InheritedVariables inherited, bool isContainer = false) =>
        new(GetCachedSelection(inherited, isContainer).Variables, NameComparer);

    /// <summary>The <see cref="SecretForms"/> of the sensitive variables that <see cref="CopyInheritedVariables"/>
    /// returns.</summary>
    internal byte[][] GetSecretForms(InheritedVariables inherited, bool isContainer) =>
        GetCachedSelection(inherited, isContainer).Secrets;

    /// <summary>Copies the variables without applying the inheritance rules. A shim needs this, because the runtime may
    /// read any of them.</summary>
    public Dictionary<string, string> CopyAll() => new(variables, NameComparer);

    // Cached, because a selection changes only on a reload.
    private Selection GetCachedSelection(InheritedVariables rule, bool isContainer)
    {
        ref var cached = ref isContainer ? ref containerSelection : ref jobSelection;
        if (cached is { } known && known.Rule == rule)
            return known;
        var selected = variables.Where(one => isContainer ? !rule.IsCredential(one.Key) : rule.IsInherited(one.Key));
        var chosen = selected.ToDictionary(NameComparer);
        return cached = new Selection(rule, chosen, SecretForms.Generate(SecretForms.GetSensitiveValues(chosen)));
    }

    private static bool IsNodeOnlyVariable(string name) =>
        name.StartsWith("DCRON__", StringComparison.OrdinalIgnoreCase)
        || name.StartsWith("AKKA__", StringComparison.OrdinalIgnoreCase)
        || name.StartsWith(SecretSources.VariablePrefix, StringComparison.OrdinalIgnoreCase)
        || ServiceManagerVariables.Contains(name);

    private sealed record Selection(InheritedVariables Rule, Dictionary<string, string> Variables, byte[][] Secrets);
}
