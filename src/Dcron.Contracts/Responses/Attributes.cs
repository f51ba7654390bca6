using System.Runtime.CompilerServices;
using System.Text.Json.Serialization.Metadata;

[assembly: InternalsVisibleTo("Dcron.Api")]

namespace Dcron.Contracts.Responses;

/// <summary>The member is optional. A nullable one is left out when it is null, any other when it is false or empty.</summary>
[AttributeUsage(AttributeTargets.Parameter | AttributeTargets.Property)]
internal sealed class OmitEmptyAttribute : Attribute
{
    /// <summary>Another member that decides: this one is present, also as null, whenever that one is.</summary>
    public string? With { get; set; }
}

/// <summary>Refers to a named OpenAPI schema. On a member it replaces the generated schema; on a record it is the one that the record extends.</summary>
[AttributeUsage(AttributeTargets.Parameter | AttributeTargets.Property | AttributeTargets.Class, Inherited = false)]
internal sealed class SchemaAttribute(string? name = null) : Attribute
{
    public string? Name => name;

    /// <summary>It is the schema of the list's items or of the dictionary's values.</summary>
    public bool OfItems { get; set; }

    /// <summary>The schema itself, in place of a name.</summary>
    public string? Json { get; set; }
}

internal static class MemberAttributes
{
    /// <summary>Those of a positional record's member are on its constructor parameter.</summary>
    public static T? Attribute<T>(this JsonPropertyInfo member) where T : Attribute =>
        (T?)(member.AssociatedParameter?.AttributeProvider?.GetCustomAttributes(typeof(T), inherit: false).FirstOrDefault()
            ?? member.AttributeProvider?.GetCustomAttributes(typeof(T), inherit: false).FirstOrDefault());
}
