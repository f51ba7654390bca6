using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;
using Akka.Actor;
using Akka.Configuration;

namespace Akka.Persistence.Etcd.Tests.Manual;

public sealed partial class ManualSpec
{
    private static readonly string SourceDirectory = Path.GetDirectoryName(GetSourcePath())!;
    private static readonly string Manual = File.ReadAllText(
        Path.Combine(SourceDirectory, "../../../src/Akka.Persistence.Etcd/README.md")
    );

    [Fact]
    public void The_README_code_snippets_compile()
    {
        var compiled = NormalizeWhitespace(File.ReadAllText(Path.Combine(SourceDirectory, "Snippets.cs")));
        var snippets = FindCodeBlocks("csharp");

        Assert.NotEmpty(snippets);
        Assert.All(snippets, snippet =>
            Assert.Contains(NormalizeWhitespace(snippet), compiled, StringComparison.Ordinal)
        );
    }

    [Fact]
    public async Task The_README_configuration_examples_are_valid()
    {
        var blocks = FindCodeBlocks("hocon");
        Assert.NotEmpty(blocks);
        foreach (var block in blocks)
        {
            var config = ConfigurationFactory
                .ParseString(block + "\nakka { loglevel = OFF, persistence.etcd.status-interval = off }")
                .WithFallback(EtcdPersistence.DefaultConfiguration);
            using var system = ActorSystem.Create("manual", config);
            var journals = config.GetConfig("akka.persistence.journal");
            foreach (var id in journals.AsEnumerable().Where(j => j.Value.IsObject()).Select(j => j.Key))
                Assert.NotEmpty(
                    EtcdPersistence
                        .Get(system)
                        .GetAccess($"akka.persistence.journal.{id}", journals.GetConfig(id))
                        .Settings.Endpoints
                );
            await system.Terminate();
        }
    }

    private static List<string> FindCodeBlocks(string language) =>
        [
            .. CodeBlockPattern()
                .Matches(Manual)
                .Where(m => m.Groups["language"].Value == language)
                .Select(m => m.Groups["text"].Value),
        ];

    private static string NormalizeWhitespace(string text) => WhitespacePattern().Replace(text, " ").Trim();

    private static string GetSourcePath([CallerFilePath] string path = "") => path;

    [GeneratedRegex(
        @"^```(?<language>\w+)\n(?<text>.*?)^```",
        RegexOptions.Multiline | RegexOptions.Singleline | RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 10_000
    )]
    private static partial Regex CodeBlockPattern();

    [GeneratedRegex(@"\s+", RegexOptions.None, matchTimeoutMilliseconds: 10_000)]
    private static partial Regex WhitespacePattern();
}
