using System.Runtime.CompilerServices;
using System.Text.Json.Serialization.Metadata;

[assembly: InternalsVisibleTo("Dcron.Api")]

namespace Dcron.Contracts.Responses;

/// <summary>Marks an optional member. A nullable member is omitted when null, and any other when false or
/// empty.</summary>
[AttributeUsage(AttributeTargets.Parameter | AttributeTargets.Property)]
internal sealed class OmitEmptyAttribute : Attribute
{
    /// <summary>If the named member is not null, this member is written too, even as null.</summary>
    public string? WrittenWithMember { get; set; }
}

/// <summary>Refers to a named OpenAPI schema. On a member, it replaces the generated schema. On a record, it is the
/// base schema.</summary>
[AttributeUsage(AttributeTargets.Parameter | AttributeTargets.Property | AttributeTargets.Class, Inherited = false)]
internal sealed class SchemaAttribute(string? name = null) : Attribute
{
    public string? Name => name;

    /// <summary>True if the schema applies to the list's items or the dictionary's values.</summary>
    public bool AppliesToItems { get; set; }

    /// <summary>An inline schema, used instead of a name.</summary>
    public string? InlineJson { get; set; }
}

internal static class MemberAttributes
{
    /// <summary>Also checks the constructor parameter, where a positional record has its attributes.</summary>
    public static T? FindAttribute<T>(this JsonPropertyInfo member)
        where T : Attribute =>
        (T?)(
            member
                .AssociatedParameter?.AttributeProvider?.GetCustomAttributes(typeof(T), inherit: false)
                .FirstOrDefault()
            ?? member.AttributeProvider?.GetCustomAttributes(typeof(T), inherit: false).FirstOrDefault()
        );
}
