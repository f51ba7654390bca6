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

/// <summary>One result of a health check. Every status view renders these, and judges nothing itself.</summary>
/// <param name="Check">A row of <c>dcron doctor</c>. Released names stay, as do released codes.</param>
/// <param name="Code">Identifies the condition, such as <c>line-inactive</c>.</param>
/// <param name="Remedy">Empty if nothing needs doing, or if the cause says what.</param>
public sealed record Finding(string Check, string Code, Severity Severity, string Cause, string Remedy)
{
    public const string Cluster = "cluster";

    private const string JobPrefix = "job/", NodePrefix = "node/";

    /// <summary><c>cluster</c>, <c>node/NAME</c>, <c>job/NAME</c> or <c>channel/NAME</c>.</summary>
    public string Subject { get; init; } = Cluster;

    /// <summary>Null: not known.</summary>
    public DateTimeOffset? Since { get; init; }

    /// <summary>Null: it is not about one job.</summary>
    public string? Job => JobOf(Subject);

    /// <summary>Null: it is not about one node.</summary>
    public string? Node => Subject.StartsWith(NodePrefix, StringComparison.Ordinal) ? Subject[NodePrefix.Length..] : null;

    public bool IsProblem => Severity >= Severity.Warning;

    public static Finding Ok(string check, string detail) => new(check, "ok", Severity.Ok, detail, "");

    public static string? JobOf(string subject) => subject.StartsWith(JobPrefix, StringComparison.Ordinal) ? subject[JobPrefix.Length..] : null;

    public Finding OfJob(JobId job) => this with { Subject = JobPrefix + job };

    /// <summary>A finding about several nodes has the cluster as its subject, and names them in its cause.</summary>
    public Finding OfNodes(params IReadOnlyList<string> nodes) => nodes is [var node] ? this with { Subject = NodePrefix + node } : this;
}
