using System.Text.RegularExpressions;
using System.Xml.Linq;

namespace Dcron.Core.Tests;

/// <summary>Arrows point to Core; only Node knows a storage plugin; nobody refers to Node or Cli, or sideways.</summary>
public sealed class ArchitectureSpec
{
    private static readonly Dictionary<string, string[]> Allowed = new()
    {
        ["Dcron.Core"] = [],
        ["Dcron.Actors"] = ["Dcron.Core"],
        ["Dcron.Cli"] = ["Dcron.Core"],
        ["Dcron.Connectors"] = ["Dcron.Core"],
        ["Dcron.Node"] = ["Dcron.Actors", "Dcron.Core", "Akka.Persistence.Etcd"],
        ["Akka.Persistence.Etcd"] = [],
    };

    private static readonly string[] StoragePlugins =
        ["Akka.Persistence.Sql", "Akka.Persistence.Etcd", "Npgsql", "linq2db", "Microsoft.Data.Sqlite", "dotnet-etcd"];

    public static TheoryData<string> Projects =>
        [.. from file in Directory.EnumerateFiles(Path.Combine(SourceTree.Root, "src"), "*.csproj", SearchOption.AllDirectories)
            select Path.GetFileNameWithoutExtension(file)];

    [Theory, MemberData(nameof(Projects))]
    public void Refers_only_to_the_projects_it_may(string project)
    {
        Assert.True(Allowed.TryGetValue(project, out var allowed), $"{project} is a new project: it needs a line in docs/developing.md and one here.");

        var referred = References(project, "ProjectReference").Select(r => Path.GetFileNameWithoutExtension(r.Replace('\\', '/'))).ToHashSet();
        Assert.Subset(allowed!.ToHashSet(), referred);
    }

    [Fact]
    public void Keeps_Akka_and_ASP_NET_out_of_Core()
    {
        Assert.DoesNotContain(
            References("Dcron.Core", "PackageReference"),
            p => p.StartsWith("Akka", StringComparison.Ordinal) || p.StartsWith("Microsoft.AspNetCore", StringComparison.Ordinal));
        Assert.Empty(References("Dcron.Core", "FrameworkReference"));
        Assert.Equal("Microsoft.NET.Sdk", Project("Dcron.Core").Root!.Attribute("Sdk")!.Value);
    }

    [Theory, MemberData(nameof(Projects))]
    public void Knows_a_storage_plugin_in_Node_alone(string project)
    {
        if (project is "Dcron.Node" or "Akka.Persistence.Etcd") return;

        Assert.Empty(References(project, "PackageReference").Intersect(StoragePlugins));
    }

    [Theory]
    [InlineData("Dcron.Core")]
    [InlineData("Dcron.Actors")]
    [InlineData("Dcron.Cli")]
    public void Keeps_ASP_NET_in_Node(string project) =>
        Assert.Equal("Microsoft.NET.Sdk", Project(project).Root!.Attribute("Sdk")!.Value);

    // What stands in a project's folder itself puts the parts together, and knows them all.
    [Theory]
    [InlineData("Dcron.Actors", "Google.Protobuf", "Wire")]
    [InlineData("Dcron.Actors", "Dcron.Actors.Wire.Proto", "Wire")]
    [InlineData("Dcron.Node", "Npgsql", "Stores")]
    [InlineData("Dcron.Node", "LinqToDB", "Stores")]
    [InlineData("Dcron.Node", "Microsoft.Data.Sqlite", "Stores")]
    [InlineData("Dcron.Node", "Etcdserverpb", "Stores")]
    [InlineData("Dcron.Node", "MudBlazor", "Ui")]
    [InlineData("Dcron.Node", "Microsoft.AspNetCore.Components", "Ui")]
    [InlineData("Dcron.Node", "Dcron.Node.Ui", "Ui")]
    public void Uses_it_in_one_folder_alone(string project, string what, string folder) =>
        Assert.All(UsersOf(what, project).Where(user => user.Contains('/')), user => Assert.StartsWith(folder + "/", user, StringComparison.Ordinal));

    // Executors are ordered by messages, and pages, APIs and rules for Dkron ask the client: none of them reaches into the scheduler.
    [Theory]
    [InlineData("Dcron.Actors/Executor", "Dcron.Actors.Scheduler")]
    [InlineData("Dcron.Actors/Executor", "Dcron.Actors.Client")]
    [InlineData("Dcron.Node/Api", "Akka.Actor")]
    [InlineData("Dcron.Node/Dkron", "Akka.Actor")]
    [InlineData("Dcron.Node/Ui", "Akka.Actor")]
    [InlineData("Dcron.Node/Ui", "Dcron.Node.Stores")]
    [InlineData("Akka.Persistence.Etcd/Client", "Akka.Persistence.Etcd.Journal")]
    [InlineData("Akka.Persistence.Etcd/Journal", "Akka.Persistence.Etcd.Snapshot")]
    public void Does_not_know(string folder, string what) => Assert.Empty(UsersOf(what, folder));

    /// <summary>Files of a folder of src that name this in a using, as paths in it.</summary>
    private static IEnumerable<string> UsersOf(string what, string folder)
    {
        var path = Path.Combine(SourceTree.Root, "src", folder);
        var uses = new Regex($@"^@?using (static |\w+ = )?{Regex.Escape(what)}\b", RegexOptions.Multiline, TimeSpan.FromSeconds(10));
        return SourceTree.FilesIn(path).Where(file => uses.IsMatch(File.ReadAllText(file))).Select(file => Path.GetRelativePath(path, file).Replace('\\', '/'));
    }

    private static IEnumerable<string> References(string project, string kind) =>
        Project(project).Descendants(kind).Select(e => e.Attribute("Include")!.Value);

    private static XDocument Project(string name) => XDocument.Load(Path.Combine(SourceTree.Root, "src", name, name + ".csproj"));
}
