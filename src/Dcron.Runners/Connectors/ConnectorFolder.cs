using System.Reflection;
using System.Runtime.Loader;

namespace Dcron.Runners.Connectors;

/// <summary>Loads Dcron.Connectors, isolating its libraries from the node's. Each library is loaded when a job first
/// needs it.</summary>
public sealed class ConnectorFolder : AssemblyLoadContext
{
    public const string SettingKey = "dcron.executor.connectors";

    private const string LibraryFileName = "Dcron.Connectors.dll",
        DepsFileName = "Dcron.Connectors.deps.json";

    private static readonly AssemblyName CoreAssemblyName = typeof(IConnector).Assembly.GetName();

    // The cache is static because a rejoining node restarts its executor, and librdkafka cannot be unloaded.
    private static readonly ConcurrentDictionary<string, IReadOnlyList<IConnector>> ConnectorsByFolder = [];

    private readonly AssemblyDependencyResolver resolver;

    private ConnectorFolder(string library) => resolver = new AssemblyDependencyResolver(library);

    internal static string InstallHint =>
        $"install dcron-connectors {CoreAssemblyName.Version!.ToString(3)} for {RuntimeInformation.RuntimeIdentifier}";

    /// <param name="setting">The value of <see cref="SettingKey"/>.</param>
    /// <exception cref="ConnectorException">The directory does not contain a usable connector library.</exception>
    public static IReadOnlyList<IConnector> GetOrLoadConnectors(string setting)
    {
        if (setting is "off" or "")
            return [];
        if (setting != "auto")
            return ConnectorsByFolder.GetOrAdd(Path.GetFullPath(setting), LoadConnectors);
        var beside = Path.Combine(AppContext.BaseDirectory, "connectors");
        return File.Exists(Path.Combine(beside, LibraryFileName)) ? GetOrLoadConnectors(beside) : [];
    }

    protected override Assembly? Load(AssemblyName assemblyName) =>
        assemblyName.Name != CoreAssemblyName.Name && resolver.ResolveAssemblyToPath(assemblyName) is { } path
            ? LoadFromAssemblyPath(path)
            : null;

    protected override nint LoadUnmanagedDll(string unmanagedDllName) =>
        resolver.ResolveUnmanagedDllToPath(unmanagedDllName) is { } path ? LoadUnmanagedDllFromPath(path) : 0;

    private static IReadOnlyList<IConnector> LoadConnectors(string folder)
    {
        var library = Path.Combine(folder, LibraryFileName);
        if (!File.Exists(library))
            throw InvalidDirectory($"has no {LibraryFileName}");
        try
        {
            if (AssemblyName.GetAssemblyName(library).Version is var version && version != CoreAssemblyName.Version)
                throw InvalidDirectory($"has version {version?.ToString(3)}");
            if (!File.Exists(Path.Combine(folder, DepsFileName)))
                throw InvalidDirectory($"has no {DepsFileName}");
            var types = new ConnectorFolder(library).LoadFromAssemblyPath(library).GetExportedTypes();
            var connectors = types.Where(typeof(IConnector).IsAssignableFrom);
            return [.. connectors.Select(Activator.CreateInstance).Cast<IConnector>()];
        }
        catch (Exception fault)
            when (fault
                    is BadImageFormatException
                        or IOException
                        or UnauthorizedAccessException
                        or TypeLoadException
                        or InvalidOperationException
            )
        {
            throw InvalidDirectory($"cannot be loaded ({fault.Message.Trim()})");
        }

        ConnectorException InvalidDirectory(string what) =>
            new($"the directory '{folder}' {what}; {InstallHint} there, or set this to off");
    }
}
