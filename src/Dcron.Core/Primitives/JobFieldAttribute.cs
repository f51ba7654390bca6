namespace Dcron.Core.Primitives;

/// <summary>Classifies a field of a job, of its work or of one of its policies. Masking, edits, forecasts, the fast
/// path and the storage format follow from it. A field without it is masked, rearms on an edit and keeps the job off
/// the fast path, and <c>JobFieldsSpec</c> fails.</summary>
[AttributeUsage(AttributeTargets.Property)]
public sealed class JobFieldAttribute(Secrecy secrecy, OnEdit onEdit) : Attribute
{
    public Secrecy Secrecy => secrecy;

    public OnEdit OnEdit => onEdit;

    /// <summary>Whether <c>SteadyJob</c> handles every value. If not, a job takes that fast path only while the field
    /// is false, zero or empty.</summary>
    public bool SupportsFastPath { get; init; }

    /// <summary>False if the field only describes the job, or decides when or where it runs. A forecast reports an edit
    /// of any other field as altered runs.</summary>
    public bool AffectsWhatRuns { get; init; } = true;

    /// <summary>The storage format that a job needs unless the field is false, zero or empty. Release 0.2.0 reads
    /// format 2.</summary>
    public int MinStorageFormat { get; init; } = 2;
}

/// <summary>Marks a record in a job, such as its work or a policy, whose properties are each classified.</summary>
[AttributeUsage(AttributeTargets.Class)]
public sealed class JobPartAttribute : Attribute;

/// <summary>What viewers and operators see of a field.</summary>
public enum Secrecy
{
    Public,

    /// <summary>A mask replaces the text, or each value of the map.</summary>
    Secret,

    /// <summary>Masking depends on the value. <c>Masking</c> has a rule for this field.</summary>
    Custom,
}

/// <summary>What an edit of a field does to the attempts that are already armed.</summary>
public enum OnEdit
{
    /// <summary>The armed attempts start unchanged.</summary>
    KeepArmed,

    /// <summary>The armed attempts are revoked and planned again, because the field decides what starts, when or
    /// where.</summary>
    Rearm,
}
