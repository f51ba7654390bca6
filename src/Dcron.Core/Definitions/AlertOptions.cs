namespace Dcron.Core.Definitions;

/// <summary>When a job's failures raise an alert, and when that alert resolves. These options do not affect how the job
/// runs.</summary>
[JobPart]
public sealed record AlertOptions
{
    public static readonly AlertOptions None = new();

    /// <summary>Alert only after this many consecutive failed executions. Null if not set.</summary>
    [JobField(Secrecy.Public, OnEdit.KeepArmed, SupportsFastPath = true, AffectsWhatRuns = false, MinStorageFormat = 3)]
    public int? AfterFailures { get; init; }

    /// <summary>Resolve only after the job has stayed healthy this long. Null if not set.</summary>
    [JobField(Secrecy.Public, OnEdit.KeepArmed, SupportsFastPath = true, AffectsWhatRuns = false, MinStorageFormat = 3)]
    public TimeSpan? KeepFiringFor { get; init; }
}
