using System.Collections;
using Dcron.Runners.Policy;
using Dcron.Runners.Secrets;

namespace Dcron.Runners.Shell;

/// <summary>
/// The node's environment as far as jobs inherit it. What configures the node itself is left out: it may hold secrets (a database's
/// password), and a job must not answer the service manager in the node's place.
/// </summary>
public sealed class NodeEnvironment
{
    private static readonly string[] OfTheServiceManager =
    [
        "NOTIFY_SOCKET", "WATCHDOG_PID", "WATCHDOG_USEC", "LISTEN_PID", "LISTEN_FDS", "LISTEN_FDNAMES", "LISTEN_PIDFDID", "INVOCATION_ID", "JOURNAL_STREAM",
        "SYSTEMD_EXEC_PID", "MEMORY_PRESSURE_WATCH", "MEMORY_PRESSURE_WRITE", "CREDENTIALS_DIRECTORY", "STATE_DIRECTORY", "RUNTIME_DIRECTORY",
        "CACHE_DIRECTORY", "LOGS_DIRECTORY", "CONFIGURATION_DIRECTORY",
    ];

    private static readonly StringComparer Names = OperatingSystem.IsWindows() ? StringComparer.OrdinalIgnoreCase : StringComparer.Ordinal;

    private readonly Dictionary<string, string> variables = new(Names);
    private Selection? selection;

    public NodeEnvironment(IDictionary variables)
    {
        foreach (DictionaryEntry entry in variables)
        {
            var name = (string)entry.Key;
            if (!ConfiguresTheNode(name)) this.variables[name] = (string?)entry.Value ?? "";
        }
    }

    public Dictionary<string, string> Copy(InheritedVariables inherited)
    {
        // The selection changes only with a reload.
        if (selection is not { } known || known.Rule != inherited)
            selection = known = new Selection(inherited, new(variables.Where(variable => inherited.Includes(variable.Key)), Names));
        return new(known.Variables, Names);
    }

    /// <summary>For <c>dcrond --crontab</c>, whose commands get the container's environment.</summary>
    public Dictionary<string, string> CopyWithoutCredentials(InheritedVariables inherited) =>
        new(variables.Where(variable => !inherited.IsCredential(variable.Key)), Names);

    /// <summary>For a shim, which may need any variable that the runtime reads.</summary>
    public Dictionary<string, string> CopyAll() => new(variables, Names);

    private static bool ConfiguresTheNode(string name) =>
        name.StartsWith("DCRON__", StringComparison.OrdinalIgnoreCase)
        || name.StartsWith("AKKA__", StringComparison.OrdinalIgnoreCase)
        || name.StartsWith(SecretSources.VariablePrefix, StringComparison.OrdinalIgnoreCase)
        || OfTheServiceManager.Contains(name, StringComparer.Ordinal);

    private sealed record Selection(InheritedVariables Rule, Dictionary<string, string> Variables);
}
