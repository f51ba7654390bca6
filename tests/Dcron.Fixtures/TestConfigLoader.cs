using System.Collections;
using Dcron.Node.Configuration;
using Dcron.Node.Hocon;

namespace Dcron.Fixtures;

/// <summary>Loads a configuration as dcrond does, from files written for one test.</summary>
internal sealed class TestConfigLoader : IDisposable
{
    private readonly string folder = Directory.CreateTempSubdirectory("dcron-config-").FullName;
    private readonly Hashtable environment = [];
    private readonly List<string> files = [];
    private readonly List<string> options = [];

    public string Folder => folder;

    /// <summary>Writes a file that other configuration files can include. It is not loaded directly.</summary>
    public TestConfigLoader Write(string name, string text)
    {
        var path = Path.Combine(folder, name);
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        File.WriteAllText(path, text);
        return this;
    }

    public TestConfigLoader WithFile(string name, string text)
    {
        Write(name, text);
        files.Add(Path.Combine(folder, name));
        return this;
    }

    public TestConfigLoader WithConfig(string name)
    {
        files.Add(name);
        return this;
    }

    public TestConfigLoader Set(params string[] options)
    {
        this.options.AddRange(options);
        return this;
    }

    public TestConfigLoader WithVariable(string name, string value)
    {
        environment[name] = value;
        return this;
    }

    /// <summary>The host identity to load the configuration with. Null to use this machine's identity.</summary>
    public HostIdentity? Host { get; set; }

    public NodeConfig Load() => NodeConfig.Load(files, this.options, environment, Host);

    public NodeConfig LoadOrFallBack() => NodeConfig.LoadOrFallBack(files, [.. this.options], environment, Host);

    /// <summary>Asserts that loading fails, and returns one line per problem.</summary>
    public string[] Problems() => [.. Assert.Throws<ConfigException>(Load).Problems.Select(p => p.ToString())];

    public void Dispose() => Directory.Delete(folder, recursive: true);
}
