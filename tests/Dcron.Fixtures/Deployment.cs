using System.Collections;
using System.CommandLine;
using System.Text.RegularExpressions;
using Dcron.Core.Primitives;
using Dcron.Node;
using Dcron.Node.Configuration;
using k8s;
using k8s.Models;
using YamlDotNet.RepresentationModel;

namespace Dcron.Fixtures;

/// <summary>A container's arguments and environment, with a local directory as its root file system.</summary>
internal sealed record Container(string[] Args, Dictionary<string, string> Variables)
{
    public async Task<NodeConfig> LoadAsync(params string[] settings)
    {
        var call = await NodeCommandLine.RunAsync(Args, Variables, new(), TimeProvider.System);
        Assert.Null(call.ExitCode);
        return NodeConfig.Load(call.ConfigFilePaths, [.. call.SettingOverrides, .. settings], Variables);
    }
}

/// <summary>Copies a deployment from <c>packaging</c> and simulates how a kubelet or Compose starts its
/// containers.</summary>
internal sealed class Deployment : IDisposable
{
    private static readonly Lazy<List<object>> Manifests = new(ReadManifests);

    public Deployment(string kind) =>
        File.WriteAllText(PathOf("cluster.conf"), Page.Load($"packaging/{kind}/cluster.conf").Text);

    public static YamlNode Kustomization { get; } = Read("kubernetes/kustomization.yaml");

    public static YamlNode Compose { get; } = Read("compose/compose.yaml");

    public static V1PodTemplateSpec Scheduler => All<V1StatefulSet>().Single().Spec.Template;

    public static V1PodTemplateSpec Executor => All<V1Deployment>().Single().Spec.Template;

    public string Folder { get; } = Directory.CreateTempSubdirectory("dcron-containers-").FullName;

    /// <summary>The connection string that users put in the secret dcron-store.</summary>
    public string StoreConnectionString { get; set; } = "Host=127.0.0.1;Database=dcron";

    public static IEnumerable<T> All<T>() => Manifests.Value.OfType<T>();

    public static IEnumerable<YamlNode> Items(YamlNode list) => (YamlSequenceNode)list;

    public static async Task<(NodeExitCode? Code, string Out, string Error)> RunDcrondAsync(
        string[] args,
        IDictionary? variables = null
    )
    {
        var console = new InvocationConfiguration
        {
            Output = CliRun.CreateWriter(),
            Error = CliRun.CreateWriter(),
            ProcessTerminationTimeout = null,
        };
        var call = await NodeCommandLine.RunAsync(args, variables ?? new Hashtable(), console, TimeProvider.System);
        return (call.ExitCode, $"{console.Output}", $"{console.Error}");
    }

    public string PathOf(string file) => Path.Combine(Folder, file);

    public async Task CertifyAsync(params IEnumerable<string> hosts)
    {
        var error = (await RunDcrondAsync(["certify", PathOf("certificates"), .. hosts])).Error;
        Assert.True(error.Length == 0, error);
    }

    public async Task RunDocumentedCertifyCommandsAsync()
    {
        const string command = "dcrond certify certificates ";
        var lines = Page.Load("docs/operate/containers.md").Text.Replace("\\\n", "").Split('\n');
        foreach (var line in lines.Where(l => l.StartsWith(command, StringComparison.Ordinal)))
            await CertifyAsync(line[command.Length..].Split([' ', '\''], StringSplitOptions.RemoveEmptyEntries));
    }

    public Container CreatePodContainer(V1PodTemplateSpec template, string name)
    {
        var container = Assert.Single(template.Spec.Containers);
        Dictionary<string, string> variables = [];
        foreach (var variable in container.Env)
        {
            variables[variable.Name] = variable.ValueFrom switch
            {
                { FieldRef.FieldPath: "metadata.name" } => name,
                { SecretKeyRef: { Name: "dcron-store", Key: "connection-string" } } => StoreConnectionString,
                _ => variables.Aggregate(variable.Value, (text, earlier) =>
                    text.Replace($"$({earlier.Key})", earlier.Value)
                ),
            };
        }

        return CreateContainer(
            name,
            container.Args,
            variables,
            from mount in container.VolumeMounts
            join volume in template.Spec.Volumes on mount.Name equals volume.Name
            from generator in Items(Kustomization[volume.Secret is null ? "configMapGenerator" : "secretGenerator"])
            where $"{generator["name"]}" == (volume.Secret?.SecretName ?? volume.ConfigMap?.Name)
            from file in Items(generator["files"])
            select ($"{file}", $"{mount.MountPath}/{Path.GetFileName($"{file}")}")
        );
    }

    public Container CreateComposeContainer(string name)
    {
        var service = Compose["services"][name];
        var variables = ((YamlMappingNode)service["environment"]).ToDictionary(
            variable => $"{variable.Key}",
            variable =>
                Regex.Replace($"{variable.Value}", @"\$\{[^}]*\}", "given", RegexOptions.None, TimeSpan.FromMinutes(1))
        );
        return CreateContainer(
            name,
            Items(service["command"]).Select(word => $"{word}"),
            variables,
            [.. Mounted("configs", ""), .. Mounted("secrets", "/run/secrets/")]
        );

        IEnumerable<(string, string)> Mounted(string kind, string folder) =>
            from item in Items(service[kind])
            select (
                $"{Compose[kind][item as YamlScalarNode ?? item["source"]]["file"]}",
                $"{folder}{item as YamlScalarNode ?? item["target"]}"
            );
    }

    public void Dispose() => Directory.Delete(Folder, recursive: true);

    private static List<object> ReadManifests() =>
        [
            .. Items(Kustomization["resources"])
                .SelectMany(file =>
                    KubernetesYaml.LoadAllFromString(Page.Load($"packaging/kubernetes/{file}").Text, strict: true)
                ),
        ];

    private static YamlNode Read(string file)
    {
        var stream = new YamlStream();
        stream.Load(new StringReader(Page.Load($"packaging/{file}").Text));
        // Resolves YAML merge keys in file order, so that a mapping is resolved before it is merged.
        foreach (var map in stream.Documents[0].AllNodes.OfType<YamlMappingNode>().ToList())
        {
            if (!map.Children.Remove("<<", out var merged))
                continue;
            foreach (var (key, value) in (YamlMappingNode)merged)
                map.Children.TryAdd(key, value);
        }

        return stream.Documents[0].RootNode;
    }

    private Container CreateContainer(
        string name,
        IEnumerable<string> args,
        Dictionary<string, string> variables,
        IEnumerable<(string From, string To)> mounts
    )
    {
        var root = PathOf(name).Replace('\\', '/');
        foreach (var (from, to) in mounts)
        {
            Directory.CreateDirectory(Path.GetDirectoryName(root + to)!);
            File.WriteAllText(root + to, Rooted(File.ReadAllText(PathOf(from))));
        }

        // The container image sets this default.
        variables.TryAdd("DCRON__DATA_DIR", $"{root}/var/lib/dcron");
        return new Container(
            [.. args.Select(Rooted)],
            variables.ToDictionary(variable => variable.Key, variable => Rooted(variable.Value))
        );

        string Rooted(string text) =>
            text.Replace("/etc/dcron", $"{root}/etc/dcron").Replace("/run/secrets", $"{root}/run/secrets");
    }
}
