namespace Dcron.Node.Hocon;

/// <summary>One <c>path = value</c> of a file, before its substitutions are resolved.</summary>
/// <param name="ValueParts">The parts to concatenate; none for an empty section.</param>
/// <param name="Origin">File, line and column of its key.</param>
internal sealed record Assignment(string Path, ImmutableArray<ValuePart> ValueParts, string Origin);

internal abstract record ValuePart
{
    public sealed record Text(string Value) : ValuePart;

    /// <summary>Unquoted white space, which is significant only between text parts.</summary>
    public sealed record Space(string Value) : ValuePart;

    public sealed record List(ImmutableArray<ImmutableArray<ValuePart>> Entries) : ValuePart;

    /// <param name="IncludeSection">The section into which the containing file is included. The path is looked up there
    /// first.</param>
    public sealed record Substitution(string Path, string IncludeSection, bool IsOptional) : ValuePart;
}
