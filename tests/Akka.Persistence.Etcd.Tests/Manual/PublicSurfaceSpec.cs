using System.Reflection;
using System.Runtime.CompilerServices;

namespace Akka.Persistence.Etcd.Tests.Manual;

/// <summary>public-surface.txt lists the package's public API, one member per line. Programs are compiled against it,
/// so lines may be added but never changed or removed.</summary>
public sealed class PublicSurfaceSpec
{
    private const BindingFlags Declared =
        BindingFlags.Public
        | BindingFlags.NonPublic
        | BindingFlags.Instance
        | BindingFlags.Static
        | BindingFlags.DeclaredOnly;

    private static readonly string[] ListedApi = File.ReadAllLines(
        Path.Combine(Path.GetDirectoryName(GetSourcePath())!, "public-surface.txt")
    );
    private static readonly string[] ActualApi =
    [
        .. typeof(EtcdPersistence).Assembly.GetExportedTypes().SelectMany(DescribeType).Order(StringComparer.Ordinal),
    ];

    [Fact]
    public void No_listed_public_API_is_removed()
    {
        var gone = ListedApi.Except(ActualApi).ToList();

        Assert.True(
            gone.Count == 0,
            "Programs use this, and break without it. Keep it, beside what is to take its place:\n"
                + string.Join('\n', gone)
        );
    }

    [Fact]
    public void All_public_API_is_listed()
    {
        var missing = ActualApi.Except(ListedApi).ToList();

        Assert.True(
            missing.Count == 0,
            "What is public stays. Make it internal, or add these lines to public-surface.txt:\n"
                + string.Join('\n', missing)
        );
    }

    private static IEnumerable<string> DescribeType(Type type)
    {
        yield return type.FullName!;
        foreach (
            var field in type.GetFields(Declared)
                .Where(f => (f.IsPublic || f.IsFamily || f.IsFamilyOrAssembly) && !f.IsSpecialName)
        )
            yield return $"{type.FullName}.{field.Name}: {FormatTypeName(field.FieldType)}{(field.IsLiteral ? $" = {field.GetRawConstantValue()}" : "")}";
        if (type.IsEnum)
            yield break;
        if (type.BaseType is { } parent && parent != typeof(object))
            yield return $"{type.FullName}: {FormatTypeName(parent)}";
        foreach (var one in type.GetInterfaces().Except(type.BaseType?.GetInterfaces() ?? []).Where(i => i.IsVisible))
            yield return $"{type.FullName}: {FormatTypeName(one)}";
        foreach (var method in type.GetMembers(Declared).OfType<MethodBase>().Where(m => IsPublicApi(m, type)))
        {
            var result = method is MethodInfo info
                ? $": {(info.IsStatic ? "static " : "")}{FormatTypeName(info.ReturnType)}"
                : "";
            yield return $"{type.FullName}{(method.IsConstructor ? "" : ".")}{method.Name}({string.Join(", ", method.GetParameters().Select(FormatParameter))}){result}";
        }
    }

    private static bool IsPublicApi(MethodBase method, Type type)
    {
        if (!method.IsPublic && (type.IsSealed || !(method.IsFamily || method.IsFamilyOrAssembly)))
            return false;
        // An override is covered by its base declaration.
        if (method is MethodInfo info && info.GetBaseDefinition() != info)
            return false;
        // Skip a record's compiler-generated members, except its properties.
        return !method.IsDefined(typeof(CompilerGeneratedAttribute)) || method.Name.Split('_')[0] is "get" or "set";
    }

    private static string FormatParameter(ParameterInfo parameter) =>
        $"{FormatTypeName(parameter.ParameterType)} {parameter.Name}{(parameter.HasDefaultValue ? $" = {parameter.RawDefaultValue ?? "default"}" : "")}";

    private static string FormatTypeName(Type type) =>
        type.IsGenericType
            ? $"{type.Name.Split('`')[0]}<{string.Join(", ", type.GetGenericArguments().Select(FormatTypeName))}>"
            : type.Name;

    private static string GetSourcePath([CallerFilePath] string path = "") => path;
}
