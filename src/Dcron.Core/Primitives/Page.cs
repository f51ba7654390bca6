namespace Dcron.Core.Primitives;

/// <summary>One page of a list.</summary>
/// <param name="Next">An opaque continuation token, or null on the last page.</param>
public sealed record Page<T>(ImmutableArray<T> Items, string? Next);
