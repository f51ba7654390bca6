using System.Reflection;
using System.Runtime.CompilerServices;

namespace Dcron.Testing;

/// <summary>Compares a package's public API with the public-surface.txt beside the calling spec. Programs are compiled
/// against that API, so lines may be added but never changed or removed.</summary>
public sealed class PublicSurface(Assembly package, [CallerFilePath] string specPath = "")
{
    private const BindingFlags Declared =
        BindingFlags.Public
        | BindingFlags.NonPublic
        | BindingFlags.Instance
        | BindingFlags.Static
        | BindingFlags.DeclaredOnly;

    private readonly string[] listed = File.ReadAllLines(
        Path.Combine(Path.GetDirectoryName(specPath)!, "public-surface.txt")
    );
    private readonly string[] actual =
    [
        .. package.GetExportedTypes().SelectMany(DescribeType).Order(StringComparer.Ordinal),
    ];

    public void AssertNothingIsRemoved() =>
        AssertEmpty(listed.Except(actual), "Programs break without these. Keep them beside their replacements");

    public void AssertAllIsListed() =>
        AssertEmpty(actual.Except(listed), "Make these internal, or add them to public-surface.txt");

    private static void AssertEmpty(IEnumerable<string> lines, string advice)
    {
        if (string.Join('\n', lines) is { Length: > 0 } text)
            throw new InvalidOperationException($"{advice}:\n{text}");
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
            var parameters = string.Join(", ", method.GetParameters().Select(FormatParameter));
            var result = method is MethodInfo info
                ? $": {(info.IsStatic ? "static " : "")}{FormatTypeName(info.ReturnType)}"
                : "";
            yield return $"{type.FullName}{(method.IsConstructor ? "" : ".")}{method.Name}({parameters}){result}";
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
}
