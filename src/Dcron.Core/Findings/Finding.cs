namespace Dcron.Core.Findings;

public enum Severity
{
    /// <summary>The check passed.</summary>
    Ok,

    /// <summary>A recommendation. It says nothing about health: a node with default settings may get it.</summary>
    Advice,
    Warning,

    /// <summary>Due work is not running.</summary>
    Critical,
}

/// <summary>
/// One result of a health check. Views, alerts and the heartbeat only consume findings, and never evaluate health.
/// </summary>
/// <param name="Remedy">Empty if no action is needed, or if the cause already states it.</param>
public sealed record Finding(FindingCode Code, string Cause, string Remedy = "")
{
    public const string ClusterSubject = "cluster";

    private const string JobSubjectPrefix = "job/";

    public string CheckName { get; init; } = Code.CheckName;

    /// <summary>Differs from the code's only for a summary of other findings.</summary>
    public Severity Severity { get; internal init; } = Code.Severity;

    /// <summary><c>cluster</c>, <c>node/NAME</c>, <c>job/NAME</c> or <c>channel/NAME</c>.</summary>
    public string Subject { get; init; } = ClusterSubject;

    /// <summary>When the condition began, or null if unknown.</summary>
    public DateTimeOffset? Since { get; init; }

    /// <summary>Distinguishes problems with one code, such as two files, regardless of the nodes they affect.</summary>
    public string Detail { get; init; } = "";

    /// <summary>A fixed text for unauthenticated callers, if the problem also prevents authentication.</summary>
    public string PublicText { get; init; } = "";

    public ExecutionId? Execution { get; init; }

    public MissReason Reason { get; init; }

    public IReadOnlyList<string> Nodes { get; private init; } = [];

    /// <summary>Null if the subject is not a job.</summary>
    public string? JobName => GetJobName(Subject);

    /// <summary>Null if the subject is not a node.</summary>
    public string? NodeName => Nodes is [var node] ? node : null;

    public bool IsProblem => Severity >= Severity.Warning;

    public string CauseAndRemedy => Remedy.Length == 0 ? Cause : $"{Cause.TrimEnd('.')}. {Remedy}";

    public static Finding Ok(string check, string detail) => new(FindingCode.Passed, detail) { CheckName = check };

    public static string? GetJobName(string subject) =>
        subject.StartsWith(JobSubjectPrefix, StringComparison.Ordinal) ? subject[JobSubjectPrefix.Length..] : null;

    public Finding ForJob(JobId job) => this with { Subject = JobSubjectPrefix + job };

    /// <summary>A finding about several nodes has the cluster as its subject, and names them in its cause.</summary>
    public Finding ForNodes(params IReadOnlyList<string> nodes) =>
        this with
        {
            Nodes = nodes,
            Subject = nodes is [var node] ? $"node/{node}" : Subject,
        };
}
