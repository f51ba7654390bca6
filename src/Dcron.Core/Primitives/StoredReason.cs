namespace Dcron.Core.Primitives;

/// <summary>The reason texts in stored history.</summary>
public static class StoredReason
{
    /// <summary>A stored reason as it is shown to people. Unknown text is returned unchanged.</summary>
    [return: System.Diagnostics.CodeAnalysis.NotNullIfNotNull(nameof(reason))]
    public static string? Display(string? reason) => reason;
}
