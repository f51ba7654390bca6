using System.Text.RegularExpressions;
using System.Xml.Linq;

namespace Dcron.Core.Tests;

/// <summary>Enforces the layers in docs/internals/contributing.md. FolderCyclesSpec checks the directories within each
/// project.</summary>
public sealed class ArchitectureSpec
{
    private static readonly Dictionary<string, string[]> AllowedReferences = new()
    {
        ["Akka.Persistence.Etcd"] = [],
        ["Dcron.Core"] = [],
        ["Dcron.Contracts"] = [],
        ["Dcron.Connectors"] = ["Dcron.Core"],
        ["Dcron.Cli"] = ["Dcron.Core", "Dcron.Contracts"],
        ["Dcron.Runners"] = ["Dcron.Core"],
        ["Dcron.Actors"] = ["Dcron.Runners"],
        ["Dcron.Storage"] = ["Dcron.Actors", "Akka.Persistence.Etcd"],
        ["Dcron.Application"] = ["Dcron.Actors", "Dcron.Contracts"],
        ["Dcron.Api"] = ["Dcron.Application"],
        ["Dcron.Ui"] = ["Dcron.Api"],
        ["Dcron.Node"] = ["Dcron.Storage", "Dcron.Ui"],
    };

    private static readonly string[] StoragePlugins =
    [
        "Akka.Persistence.Sql",
        "Akka.Persistence.Etcd",
        "Npgsql",
        "linq2db",
        "Microsoft.Data.Sqlite",
        "dotnet-etcd",
    ];

    public static TheoryData<string> Projects =>
        [
            .. from file in Directory.EnumerateFiles(Repository.PathOf("src"), "*.csproj", SearchOption.AllDirectories)
            select Path.GetFileNameWithoutExtension(file),
        ];

    [Theory, MemberData(nameof(Projects))]
    public void A_project_references_only_the_allowed_projects(string project)
    {
        Assert.True(
            AllowedReferences.TryGetValue(project, out var allowed),
            $"{project} is a new project: list it here and in docs/internals/contributing.md."
        );

        var referred = References(project, "ProjectReference")
            .Select(r => Path.GetFileNameWithoutExtension(r.Replace('\\', '/')))
            .ToHashSet();
        Assert.Subset(allowed!.ToHashSet(), referred);
    }

    [Theory]
    [InlineData("Dcron.Core")]
    [InlineData("Dcron.Contracts")]
    [InlineData("Dcron.Runners")]
    [InlineData("Dcron.Connectors")]
    [InlineData("Dcron.Cli")]
    public void Projects_outside_the_actor_layers_do_not_reference_Akka(string project) =>
        Assert.DoesNotContain(References(project, "PackageReference"), package =>
            package.StartsWith("Akka", StringComparison.Ordinal)
        );

    [Theory, MemberData(nameof(Projects))]
    public void Keeps_storage_drivers_in_Storage(string project) =>
        Assert.True(
            project is "Dcron.Storage" or "Akka.Persistence.Etcd"
                || !References(project, "PackageReference").Intersect(StoragePlugins).Any()
        );

    [Theory, MemberData(nameof(Projects))]
    public void Keeps_ASP_NET_in_the_adapters_and_the_host(string project) =>
        Assert.Equal(
            project is "Dcron.Api" or "Dcron.Ui" or "Dcron.Node",
            References(project, "FrameworkReference").Any()
                || LoadProject(project).Root!.Attribute("Sdk")!.Value != "Microsoft.NET.Sdk"
        );

    [Theory]
    [InlineData("Google.Protobuf", "^(Wire|AkkaInternals/Frames)/")]
    [InlineData("Dcron.Actors.Wire.Proto", "^Wire/")]
    public void Keeps_Protobuf_out_of_the_actors(string forbiddenNamespace, string folders) =>
        Assert.All(FindFilesImporting(forbiddenNamespace, "Dcron.Actors"), user => Assert.Matches(folders, user));

    [Fact]
    public void Keeps_Akka_internals_in_one_directory() =>
        Assert.All(
            FindInAkkaCode(
                @"MinimalActorRef|ActorRefWithCell|ActorCell|IInternalActorRef|\(IRemoteActorRefProvider\)|BindingFlags|Akka\.[\w.]*Internal|""\$a"""
            ),
            file => Assert.StartsWith("Dcron.Actors/AkkaInternals/", file, StringComparison.Ordinal)
        );

    [Theory]
    [InlineData("Dcron.Actors/Executor", "Dcron.Actors.Scheduler")]
    [InlineData("Dcron.Actors/Executor", "Dcron.Actors.Client")]
    [InlineData("Dcron.Api/Native", "Akka.Actor")]
    [InlineData("Dcron.Api/Dkron", "Akka.Actor")]
    [InlineData("Dcron.Ui", "Akka.Actor")]
    [InlineData("Dcron.Node", "Npgsql")]
    [InlineData("Dcron.Node", "LinqToDB")]
    [InlineData("Dcron.Node", "Microsoft.Data.Sqlite")]
    [InlineData("Dcron.Node", "Etcdserverpb")]
    [InlineData("Dcron.Node", "MudBlazor")]
    [InlineData("Akka.Persistence.Etcd/Client", "Akka.Persistence.Etcd.Journal")]
    [InlineData("Akka.Persistence.Etcd/Journal", "Akka.Persistence.Etcd.Snapshot")]
    public void A_directory_does_not_import_a_forbidden_namespace(string folder, string what) =>
        Assert.Empty(FindFilesImporting(what, folder));

    [Fact]
    public void Only_one_place_in_the_source_downs_cluster_nodes() =>
        Assert.Equal(["Dcron.Actors/Nodes/NodeRemoval.cs"], FindInAkkaCode(@"(?<!Status)\.Down\b"));

    /// <summary>Searches the files that use Akka, and returns each match's file path relative to src.</summary>
    private static IEnumerable<string> FindInAkkaCode(string pattern) =>
        from file in SourceTree.FilesIn("src")
        let text = File.ReadAllText(file)
        where text.Contains("using Akka.", StringComparison.Ordinal) || IsImportedByProject(file, "Akka")
        from match in Regex.Matches(text, pattern, RegexOptions.None, TimeSpan.FromSeconds(10))
        select Path.GetRelativePath(Repository.PathOf("src"), file).Replace('\\', '/');

    /// <summary>Files in a directory of src that import the namespace. Paths are relative to that directory.</summary>
    private static IEnumerable<string> FindFilesImporting(string namespaceName, string folder)
    {
        var path = Path.Combine(Repository.Root, "src", folder);
        var uses = new Regex(
            $@"^@?using (static |\w+ = )?{Regex.Escape(namespaceName)}\b",
            RegexOptions.Multiline,
            TimeSpan.FromSeconds(10)
        );
        return SourceTree
            .FilesIn(path)
            .Where(file => uses.IsMatch(File.ReadAllText(file)) || IsImportedByProject(file, namespaceName))
            .Select(file => Path.GetRelativePath(path, file).Replace('\\', '/'));
    }

    private static bool IsImportedByProject(string file, string namespaceName)
    {
        var project = Path.GetRelativePath(Repository.PathOf("src"), file).Split('/', '\\')[0];
        return File.Exists(Path.Combine(Repository.Root, "src", project, project + ".csproj"))
            && References(project, "Using")
                .Any(name => $"{name}.".StartsWith($"{namespaceName}.", StringComparison.Ordinal));
    }

    private static IEnumerable<string> References(string project, string kind) =>
        LoadProject(project).Descendants(kind).Select(e => e.Attribute("Include")!.Value);

    private static XDocument LoadProject(string name) =>
        XDocument.Load(Path.Combine(Repository.Root, "src", name, name + ".csproj"));
}
