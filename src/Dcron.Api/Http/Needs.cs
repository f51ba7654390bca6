namespace Dcron.Api.Http;

/// <summary>The permission that a route or page requires. If there are several, the last applies. With authentication
/// enabled, a route without one is rejected.</summary>
public interface IAccessRequirement
{
    /// <summary>Null allows anonymous access.</summary>
    Right? Right { get; }
}

[AttributeUsage(AttributeTargets.Class)]
public sealed class NeedsAttribute(Right right) : Attribute, IAccessRequirement
{
    public Right? Right => right;
}

[AttributeUsage(AttributeTargets.Class)]
internal sealed class OpenAttribute : Attribute, IAccessRequirement
{
    public Right? Right => null;
}

public static class AccessRequirements
{
    public static T Needs<T>(this T endpoint, Right right)
        where T : IEndpointConventionBuilder => endpoint.WithMetadata(new NeedsAttribute(right));

    public static T WithoutAuthentication<T>(this T endpoint)
        where T : IEndpointConventionBuilder => endpoint.WithMetadata(new OpenAttribute());
}
