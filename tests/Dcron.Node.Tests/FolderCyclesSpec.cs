using System.Text.RegularExpressions;
using Mono.Cecil;

namespace Dcron.Node.Tests;

/// <summary>The top-level directories of each project have no dependency cycle. The project's root directory counts as
/// one of them.</summary>
public sealed partial class FolderCyclesSpec
{
    private const string Root = "(root)";

    // This project's root directory is exempt, because its public entry point must stay there.
    private const string Plugin = "Akka.Persistence.Etcd";

    private static readonly string Source = Repository.PathOf("src");

    public static TheoryData<string> Projects =>
        [
            .. Directory
                .GetDirectories(Source)
                .Where(folder => Directory.GetFiles(folder, "*.csproj").Length > 0)
                .Select(folder => Path.GetFileName(folder)),
        ];

    [Theory, MemberData(nameof(Projects))]
    public void Has_no_cycle_between_folders(string project)
    {
        var edges = (
            from use in FindSourceDependencies(project).Concat(FindCompiledDependencies(project))
            let edge = new Edge(FolderOf(project, use.From), FolderOf(project, use.To), use.Where)
            where
                edge is { From: not null, To: not null }
                && edge.From != edge.To
                && (project != Plugin || edge.To != Root)
            select edge
        ).ToList();

        var cycles = FindCycleEdges(edges)
            .GroupBy(edge => $"{edge.From} -> {edge.To}")
            .Select(pair => $"{pair.Key}: {pair.First().Where}")
            .ToList();

        Assert.True(
            cycles.Count == 0,
            $"Move a type down a layer, or invert one of these dependencies:\n{string.Join('\n', cycles)}"
        );
    }

    [Theory, MemberData(nameof(Projects))]
    public void Names_each_namespace_after_its_top_level_folder(string project) => Assert.All(FilesOf(project), file =>
        {
            if (NamespaceDeclaration().Match(File.ReadAllText(file)) is { Success: true } declared)
                Assert.Equal(FolderOf(project, NamespaceOf(file)), FolderOf(project, declared.Groups["name"].Value));
        });

    [Fact]
    public void Detects_the_dependencies_of_Razor_components() =>
        Assert.Contains(FindCompiledDependencies("Dcron.Ui"), use =>
            (use.From, use.To) == ("Dcron.Ui.Pages", "Dcron.Ui.Parts")
        );

    [Fact]
    public void Reports_the_edges_of_a_cycle_and_no_others()
    {
        Edge[] cycle = [new("a", "b", ""), new("b", "c", ""), new("c", "a", "")];

        Assert.Equal(cycle, FindCycleEdges([new("above", "a", ""), .. cycle, new("c", "below", "")]));
    }

    // Removes directories without incoming or outgoing edges until only cycles and the paths between them remain.
    private static List<Edge> FindCycleEdges(List<Edge> edges)
    {
        var users = edges.Select(edge => edge.From).ToHashSet();
        var used = edges.Select(edge => edge.To).ToHashSet();
        var left = edges.FindAll(edge => used.Contains(edge.From) && users.Contains(edge.To));
        return left.Count == edges.Count ? left : FindCycleEdges(left);
    }

    // Reads using directives, because constants leave no trace in compiled code.
    private static IEnumerable<(string From, string To, string Where)> FindSourceDependencies(string project) =>
        from file in FilesOf(project)
        from import in UsingDirective().Matches(File.ReadAllText(file))
        select (NamespaceOf(file), import.Groups["name"].Value, Path.GetFileName(file));

    // Reads compiled code, because Razor components and types of an enclosing namespace need no using directive.
    // Dcron.Connectors is skipped: it uses neither of those, and is loaded only at run time.
    private static IEnumerable<(string From, string To, string Where)> FindCompiledDependencies(string project)
    {
        if (project == "Dcron.Connectors")
            return [];
        var file = project switch
        {
            "Dcron.Node" => "dcrond",
            "Dcron.Cli" => "dcron",
            _ => project,
        };
        using var module = ModuleDefinition.ReadModule(Path.Combine(AppContext.BaseDirectory, file + ".dll"));
        return
        [
            .. from type in module.GetTypes()
            from used in GetReferencedMembers(type).SelectMany(GetReferencedTypes)
            let user = Outermost(type)
            select (user.Namespace, used.Namespace, $"{user.Name} uses {used.Name}"),
        ];
    }

    private static IEnumerable<MemberReference?> GetReferencedMembers(TypeDefinition type) =>
        [
            type.BaseType,
            .. type.Interfaces.Select(each => each.InterfaceType),
            .. type.Fields,
            .. type.Methods,
            .. type
                .GenericParameters.SelectMany(parameter => parameter.Constraints)
                .Select(constraint => constraint.ConstraintType),
            .. from owner in (ICustomAttributeProvider[])[type, .. type.Fields, .. type.Properties, .. type.Methods]
            from attribute in owner.CustomAttributes
            select attribute.AttributeType,
            .. type
                .Methods.Where(method => method.HasBody)
                .SelectMany(method => method.Body.Instructions)
                .Select(step => step.Operand as MemberReference),
        ];

    private static IEnumerable<TypeReference> GetReferencedTypes(MemberReference? member) =>
        member switch
        {
            GenericInstanceMethod method => method
                .GenericArguments.Append<MemberReference>(method.ElementMethod)
                .SelectMany(GetReferencedTypes),
            MethodReference method => method
                .Parameters.Select(each => each.ParameterType)
                .Concat([method.DeclaringType, method.ReturnType])
                .SelectMany(GetReferencedTypes),
            FieldReference field => GetReferencedTypes(field.DeclaringType).Concat(GetReferencedTypes(field.FieldType)),
            GenericInstanceType type => type.GenericArguments.Append(type.ElementType).SelectMany(GetReferencedTypes),
            TypeSpecification type => GetReferencedTypes(type.ElementType),
            TypeReference { IsGenericParameter: false } type => [Outermost(type)],
            _ => [],
        };

    private static TypeReference Outermost(TypeReference type) =>
        type.DeclaringType is { } outer ? Outermost(outer) : type;

    private static IEnumerable<string> FilesOf(string project) =>
        Page.Files($"src/{project}", "*.cs").Select(file => Repository.PathOf(file));

    private static string NamespaceOf(string file) =>
        Path.GetRelativePath(Source, Path.GetDirectoryName(file)!).Replace(Path.DirectorySeparatorChar, '.');

    private static string? FolderOf(string project, string space) =>
        space == project ? Root
        : space.StartsWith(project + ".", StringComparison.Ordinal) ? space[(project.Length + 1)..].Split('.')[0]
        : null;

    [GeneratedRegex(@"^namespace (?<name>[\w.]+);", RegexOptions.Multiline | RegexOptions.NonBacktracking)]
    private static partial Regex NamespaceDeclaration();

    [GeneratedRegex(
        @"^using (?:static |\w+ = )?(?<name>[\w.]+);",
        RegexOptions.Multiline | RegexOptions.NonBacktracking
    )]
    private static partial Regex UsingDirective();

    private sealed record Edge(string? From, string? To, string Where);
}
