using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;
using Akka.Actor;
using Akka.Configuration;

namespace Akka.Persistence.Etcd.Tests.Manual;

public sealed partial class ManualSpec
{
    private static readonly string Folder = Path.GetDirectoryName(Here())!;
    private static readonly string Manual = File.ReadAllText(Path.Combine(Folder, "../../../src/Akka.Persistence.Etcd/README.md"));

    [Fact]
    public void The_README_code_snippets_compile()
    {
        var compiled = Words(File.ReadAllText(Path.Combine(Folder, "Snippets.cs")));
        var snippets = Blocks("csharp");

        Assert.NotEmpty(snippets);
        Assert.All(snippets, snippet => Assert.Contains(Words(snippet), compiled, StringComparison.Ordinal));
    }

    [Fact]
    public async Task The_README_configuration_examples_are_valid()
    {
        var blocks = Blocks("hocon");
        Assert.NotEmpty(blocks);
        foreach (var block in blocks)
        {
            var config = ConfigurationFactory.ParseString(block + "\nakka { loglevel = OFF, persistence.etcd.status-interval = off }").WithFallback(EtcdPersistence.DefaultConfiguration);
            using var system = ActorSystem.Create("manual", config);
            var journals = config.GetConfig("akka.persistence.journal");
            foreach (var id in journals.AsEnumerable().Where(j => j.Value.IsObject()).Select(j => j.Key))
                Assert.NotEmpty(EtcdPersistence.Get(system).Of($"akka.persistence.journal.{id}", journals.GetConfig(id)).Settings.Endpoints);
            await system.Terminate();
        }
    }

    private static List<string> Blocks(string language) => [.. Fenced().Matches(Manual).Where(m => m.Groups["language"].Value == language).Select(m => m.Groups["text"].Value)];

    private static string Words(string text) => Blanks().Replace(text, " ").Trim();

    private static string Here([CallerFilePath] string path = "") => path;

    [GeneratedRegex(@"^```(?<language>\w+)\n(?<text>.*?)^```", RegexOptions.Multiline | RegexOptions.Singleline | RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 10_000)]
    private static partial Regex Fenced();

    [GeneratedRegex(@"\s+", RegexOptions.None, matchTimeoutMilliseconds: 10_000)]
    private static partial Regex Blanks();
}
