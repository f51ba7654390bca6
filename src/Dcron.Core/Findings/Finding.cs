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
/// One result of a health check. Status views only render findings, and never evaluate health themselves.
/// </summary>
/// <param name="CheckName">The name of a <c>dcron doctor</c> row. Released check names and codes must not change.</param>
/// <param name="Code">Identifies the condition, such as <c>line-inactive</c>.</param>
/// <param name="Remedy">Empty if no action is needed, or if the cause already states it.</param>
public sealed record Finding(string CheckName, string Code, Severity Severity, string Cause, string Remedy)
{
    public const string ClusterSubject = "cluster";

    private const string JobSubjectPrefix = "job/",
        NodeSubjectPrefix = "node/";

    /// <summary><c>cluster</c>, <c>node/NAME</c>, <c>job/NAME</c> or <c>channel/NAME</c>.</summary>
    public string Subject { get; init; } = ClusterSubject;

    /// <summary>When the condition began, or null if unknown.</summary>
    public DateTimeOffset? Since { get; init; }

    /// <summary>Null if the subject is not a job.</summary>
    public string? JobName => GetJobName(Subject);

    /// <summary>Null if the subject is not a node.</summary>
    public string? NodeName =>
        Subject.StartsWith(NodeSubjectPrefix, StringComparison.Ordinal) ? Subject[NodeSubjectPrefix.Length..] : null;

    public bool IsProblem => Severity >= Severity.Warning;

    public static Finding Ok(string check, string detail) => new(check, "ok", Severity.Ok, detail, "");

    public static string? GetJobName(string subject) =>
        subject.StartsWith(JobSubjectPrefix, StringComparison.Ordinal) ? subject[JobSubjectPrefix.Length..] : null;

    public Finding ForJob(JobId job) => this with { Subject = JobSubjectPrefix + job };

    /// <summary>A finding about several nodes has the cluster as its subject, and names them in its cause.</summary>
    public Finding ForNodes(params IReadOnlyList<string> nodes) =>
        nodes is [var node] ? this with { Subject = NodeSubjectPrefix + node } : this;
}
