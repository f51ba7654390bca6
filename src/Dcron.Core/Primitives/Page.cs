using System.Collections.Immutable;

namespace Dcron.Core.Primitives;

/// <summary>A part of a list, and how to ask for the rest.</summary>
/// <param name="Next">Opaque; null: there is no more.</param>
public sealed record Page<T>(ImmutableArray<T> Items, string? Next);
