using System.Text.RegularExpressions;

namespace Dcron.Core.Tests;

public sealed class TestConventionsSpec
{
    [Fact]
    public void Every_property_is_seeded() => Assert.Empty(
        from file in SourceTree.FilesIn("tests")
        where File.ReadLines(file).Contains("using CsCheck;")
        where Regex.IsMatch(File.ReadAllText(file), @"(?<!\.Seeded\(\))\.Sample(Async)?\(", RegexOptions.ExplicitCapture, Patience)
        select Path.GetFileName(file));

    [Fact]
    public void Every_source_project_has_a_test_project() => Assert.Empty(
        from project in Directory.GetFiles(Repository.PathOf("src"), "*.csproj", SearchOption.AllDirectories)
        let name = Path.GetFileNameWithoutExtension(project)
        where !File.Exists(Repository.PathOf($"tests/{name}.Tests/{name}.Tests.csproj"))
        select name);
}
