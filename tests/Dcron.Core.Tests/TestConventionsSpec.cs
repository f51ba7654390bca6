using System.Collections.Concurrent;
using System.Text.RegularExpressions;
using CsCheck;
using Xunit.v3;

namespace Dcron.Core.Tests;

public sealed class TestConventionsSpec
{
    [Fact]
    public void Every_property_test_is_seeded() =>
        Assert.Empty(
            from file in SourceTree.FilesIn("tests")
            where File.ReadLines(file).Contains("using CsCheck;")
            where
                Regex.IsMatch(File.ReadAllText(file), @"(?<!\.Seeded\(\)\s*)\.Sample\w*\(", RegexOptions.None, Patience)
            select Path.GetFileName(file)
        );

    [Fact]
    public void A_seeded_property_gets_the_same_varied_values_in_every_run()
    {
        Assert.SkipWhen(TestDepth.IsExploring, "exploring draws new seeds");

        Assert.Equal(Draw(), Draw());
        Assert.InRange(Draw().Distinct().Count(), 90, 100);

        static int[] Draw()
        {
            var drawn = new ConcurrentBag<int>();
            Gen.Int[0, 1_000_000].Seeded().Sample(drawn.Add, iter: 100);
            return [.. drawn.Order()];
        }
    }

    [Fact]
    public void Tests_run_with_a_timeout() =>
        Assert.Equal(!TestDepth.IsExploring, ((IXunitTest)TestContext.Current.Test!).Timeout > 0);

    [Fact]
    public void Every_source_project_has_a_test_project() =>
        Assert.Empty(
            from project in Directory.GetFiles(Repository.PathOf("src"), "*.csproj", SearchOption.AllDirectories)
            let name = Path.GetFileNameWithoutExtension(project)
            where !File.Exists(Repository.PathOf($"tests/{name}.Tests/{name}.Tests.csproj"))
            select name
        );
}
