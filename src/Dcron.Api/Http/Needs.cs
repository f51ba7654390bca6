using Dcron.Core.Identity;

namespace Dcron.Api.Http;

/// <summary>Who may use a route or a page. Of several the last counts. Where callers are asked who they are, a route without any is refused.</summary>
public interface IAdmission
{
    /// <summary>Null: anybody, unasked.</summary>
    Right? Right { get; }
}

[AttributeUsage(AttributeTargets.Class)]
public sealed class NeedsAttribute(Right right) : Attribute, IAdmission
{
    public Right? Right => right;
}

[AttributeUsage(AttributeTargets.Class)]
internal sealed class OpenAttribute : Attribute, IAdmission
{
    public Right? Right => null;
}

public static class Admissions
{
    public static T Needs<T>(this T endpoint, Right right) where T : IEndpointConventionBuilder => endpoint.WithMetadata(new NeedsAttribute(right));

    /// <summary>Nobody is asked who they are.</summary>
    public static T Open<T>(this T endpoint) where T : IEndpointConventionBuilder => endpoint.WithMetadata(new OpenAttribute());
}
