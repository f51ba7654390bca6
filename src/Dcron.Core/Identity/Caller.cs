using System.Collections.Immutable;
using Dcron.Core.Definitions;

namespace Dcron.Core.Identity;

/// <summary>How a caller has shown who they are. The numbers are a wire contract.</summary>
public enum CallerKind
{
    /// <summary>Nobody is asked on this node.</summary>
    Anonymous = 1,

    /// <summary>By an API token.</summary>
    Token = 2,

    /// <summary>By signing in at a provider.</summary>
    Person = 3,

    /// <summary>By a JWT of that provider.</summary>
    Machine = 4,

    Certificate = 5,
}

/// <summary>Who is asking.</summary>
/// <param name="Labels">The role holds for the jobs that have all of these; none: for all jobs.</param>
public sealed record Caller(CallerKind Kind, string Name, Role Role, ImmutableArray<JobLabel> Labels)
{
    /// <summary>Whoever asks where nobody is asked who they are.</summary>
    public static readonly Caller Anybody = new(CallerKind.Anonymous, "anonymous", Role.Administrator, []);

    /// <summary>What never names another, as a name may. Tokens of the same subject are the caller's own.</summary>
    public string Subject { get; init; } = $"{Kind}:{Name}";

    /// <summary>Of the API token or the session that was shown; null: none was.</summary>
    public string? TokenId { get; init; }

    /// <summary>When what was shown stops counting; null: never.</summary>
    public DateTimeOffset? ExpiresAt { get; init; }

    public bool IsLimited => !Labels.IsEmpty;

    /// <summary>Such as <c>editor of jobs with team=web</c>.</summary>
    public string Standing => IsLimited ? $"{Role.Word()} of jobs with {string.Join(" and ", Labels)}" : Role.Word();

    public bool May(Right right) => Rights.Table[right] is var rule && Role >= rule.From && !(rule.WholeCluster && IsLimited);

    public bool Covers(JobDefinition job) => Labels.All(label => label.IsOn(job));

    /// <summary>Whether every job that has all of these labels is the caller's.</summary>
    public bool Covers(ImmutableArray<JobLabel> labels) => Labels.All(labels.Contains);

    /// <summary>Whether the other may do nothing that this one may not.</summary>
    public bool Covers(Caller other) => Role >= other.Role && Covers(other.Labels);

    /// <summary>Why the caller does not have the right.</summary>
    public string WhyNot(Right right) =>
        $"'{Name}' has the role {Standing} and may not {Rights.Table[right].What}. Required role: {Rights.Table[right].Least}. Ask an administrator.";
}
