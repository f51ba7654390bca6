using System.Text.Json;
using Google.Protobuf.Reflection;
using Google.Protobuf.WellKnownTypes;

namespace Dcron.Connectors.Protobuf;

/// <summary>Protobuf's well-known types, whose special JSON forms the library converts.</summary>
internal static class WellKnownTypeRegistry
{
    public const string AnyTypeName = "google.protobuf.Any",
        TypeUrlJsonProperty = "@type";

    public static readonly FileDescriptor[] FileDescriptors =
    [
        Timestamp.Descriptor.File,
        Duration.Descriptor.File,
        FieldMask.Descriptor.File,
        Struct.Descriptor.File,
        StringValue.Descriptor.File,
    ];

    private static readonly TypeRegistry Registry = TypeRegistry.FromFiles(FileDescriptors);

    /// <summary>The library's descriptor for the type, or null if it is not a well-known type.</summary>
    public static MessageDescriptor? FindDescriptor(MessageDescriptor type) => Registry.Find(type.FullName);

    /// <summary>True if an Any holds this type under <c>value</c>, rather than as fields next to
    /// <c>@type</c>.</summary>
    public static bool UsesValuePropertyInAny(MessageDescriptor type) =>
        type.FullName == AnyTypeName || FindDescriptor(type) is not null;

    /// <summary>True for wrappers such as Int64Value, whose JSON is that of their only field.</summary>
    public static bool IsScalarWrapper(MessageDescriptor known) => known.File == StringValue.Descriptor.File;

    public static bool IsNullValueEnum(FieldDescriptor field) =>
        field.FieldType == FieldType.Enum && field.EnumType.FullName == "google.protobuf.NullValue";

    public static IEnumerable<string> FindAnyTypeNames(JsonElement json) =>
        json.ValueKind switch
        {
            JsonValueKind.Array => json.EnumerateArray().SelectMany(FindAnyTypeNames),
            JsonValueKind.Object => json.EnumerateObject()
                .SelectMany(member =>
                    member.Name == TypeUrlJsonProperty
                    && Any.GetTypeName(member.Value.ToString()) is not "" and var name
                        ? [name]
                        : FindAnyTypeNames(member.Value)
                ),
            _ => [],
        };
}
