using Dcron.Core.Definitions;

namespace Dcron.Core.Identity;

/// <summary>How a caller authenticated. The values are a wire contract.</summary>
public enum CallerKind
{
    /// <summary>Authentication is disabled on this node.</summary>
    Anonymous = 1,

    /// <summary>An API token.</summary>
    Token = 2,

    /// <summary>A sign-in through the identity provider.</summary>
    Person = 3,

    /// <summary>A JWT from the identity provider.</summary>
    Machine = 4,

    Certificate = 5,
}

/// <summary>The identity and permissions of a request's sender.</summary>
/// <param name="Labels">Restricts the role to jobs that have all of these labels. Empty for all jobs.</param>
public sealed record Caller(CallerKind Kind, string Name, Role Role, ImmutableArray<JobLabel> Labels)
{
    /// <summary>The caller of every request when authentication is disabled.</summary>
    public static readonly Caller Anonymous = new(CallerKind.Anonymous, "anonymous", Role.Administrator, []);

    /// <summary>A unique identifier, unlike the name, which may be reused. The caller owns the tokens with the same
    /// subject.</summary>
    public string Subject { get; init; } = $"{Kind}:{Name}";

    /// <summary>The ID of the presented API token or session, if any.</summary>
    public string? TokenId { get; init; }

    /// <summary>When the presented credential expires, or null if it never does.</summary>
    public DateTimeOffset? ExpiresAt { get; init; }

    public bool IsLimitedToLabels => !Labels.IsEmpty;

    /// <summary>The role and its scope, such as <c>editor of jobs with team=web</c>.</summary>
    public string RoleDescription =>
        IsLimitedToLabels ? $"{Role.ToName()} of jobs with {string.Join(" and ", Labels)}" : Role.ToName();

    public bool HasRight(Right right) =>
        Rights.RulesByRight[right] is var rule
        && Role >= rule.MinimumRole
        && !(rule.IsClusterWide && IsLimitedToLabels);

    public bool CanAccess(JobDefinition job) => Labels.All(label => label.IsSetOn(job));

    /// <summary>Whether every job that has all of these labels is in the caller's scope.</summary>
    public bool CanAccessJobsWithLabels(ImmutableArray<JobLabel> labels) => Labels.All(labels.Contains);

    /// <summary>Whether this caller has at least the other's role and scope.</summary>
    public bool HasAllRightsOf(Caller other) => Role >= other.Role && CanAccessJobsWithLabels(other.Labels);

    /// <summary>The error message for a caller who lacks the right.</summary>
    public string DescribeMissingRight(Right right) =>
        $"'{Name}' has the role {RoleDescription} and may not {Rights.RulesByRight[right].Description}. Required role: {Rights.RulesByRight[right].RequiredRoleText}. Ask an administrator.";
}
