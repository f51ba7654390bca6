using System.Collections.Immutable;
using Akka.Configuration;
using Dcron.Actors.Executor;
using Dcron.Actors.Settings;
using Dcron.Core.Work;
using Dcron.Runners.Attempts;

namespace Dcron.Runners.Tests;

/// <summary>The runners of a node with its own data directory and settings. It never looks for the machine's
/// cgroups.</summary>
internal sealed class ConfiguredNode : IDisposable
{
    public ConfiguredNode()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "needs Linux");
        Data = Directory.CreateTempSubdirectory("dcron-rules-").FullName;
    }

    public string Data { get; }

    public Dictionary<string, string> Variables { get; } = [];

    public List<string> Warnings { get; } = [];

    /// <param name="pairs">Entries in the form name=value.</param>
    public static ImmutableSortedDictionary<string, string> ParsePairs(params string[] pairs) =>
        pairs.Select(pair => pair.Split('=', 2)).ToImmutableSortedDictionary(pair => pair[0], pair => pair[1]);

    public string Write(string name, string text)
    {
        var file = Path.Combine(Data, name);
        Directory.CreateDirectory(Path.GetDirectoryName(file)!);
        File.WriteAllText(file, text);
        return file;
    }

    /// <param name="settings">HOCON within <c>dcron.executor</c>. DATA is replaced with the data directory.</param>
    public NodeRules CreateRules(string settings)
    {
        var own = $"dcron.data-dir = \"DATA\"\ndcron.executor {{\nlimits.cgroup = off\n{settings}\n}}".Replace(
            "DATA",
            Data,
            StringComparison.Ordinal
        );
        var options = RunnerSettings.Read(
            ConfigurationFactory.ParseString(own).WithFallback(DcronSettings.ReferenceConfig)
        );
        return NodeRules.Create(options, Variables.GetValueOrDefault, Warnings.Add);
    }

    /// <returns>The failure reason, which is empty on success, and the output.</returns>
    public Task<(string Reason, string Output)> RunAsync(string settings, WorkSpec work, params string[] labels)
    {
        var run = Runs.Create(work);
        return RunAsync(CreateRules(settings), run with { Attempt = run.Attempt with { Labels = ParsePairs(labels) } });
    }

    public async Task<(string Reason, string Output)> RunAsync(NodeRules rules, Run run)
    {
        var end = await RunnerSet
            .CreateWithAllRunners(rules)
            .RunAsync(run, CancellationToken.None)
            .AsTask()
            .WaitAsync(Patience, TimeProvider.System);
        return (end.Reason.Replace(Data, "DATA", StringComparison.Ordinal), run.Output.ToText());
    }

    public void Dispose() => Directory.Delete(Data, recursive: true);
}
