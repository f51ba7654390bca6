using System.Collections.Immutable;
using Dcron.Core.Definitions;
using Dcron.Core.Identity;

namespace Dcron.Api.SignIn;

/// <summary>The role of whoever is in a group.</summary>
/// <param name="Group">A value of a claim, or a part of a certificate's subject.</param>
public sealed record Grant(string Group, Role Role, ImmutableArray<JobLabel> Labels)
{
    private const int LongestName = 100;

    public bool Includes(Grant other) => Role >= other.Role && Labels.All(other.Labels.Contains);

    /// <param name="name">As others wrote it: it is made fit for logs and lists.</param>
    public Caller To(CallerKind kind, string name, string subject) =>
        new(kind, string.Concat(name.Take(LongestName).Select(c => char.IsControl(c) ? '?' : c)), Role, Labels) { Subject = $"{kind}:{subject}" };
}

/// <summary>Which groups have which role.</summary>
/// <param name="Key">Of the setting, for messages.</param>
public sealed record RoleMap(string Key, ImmutableArray<Grant> Grants)
{
    private const int MaxNamed = 10;

    /// <summary>
    /// The highest first, and none that an earlier one includes. They are never joined: an editor of some jobs who may view all is no editor of all.
    /// </summary>
    public IReadOnlyList<Grant> Of(IReadOnlyCollection<string> groups)
    {
        var found = new List<Grant>();
        var theirs = Grants.Where(grant => groups.Contains(grant.Group));
        foreach (var grant in theirs.OrderByDescending(g => g.Role).ThenBy(g => g.Labels.Length).ThenBy(g => g.Group, StringComparer.Ordinal))
            if (!found.Exists(higher => higher.Includes(grant))) found.Add(grant);
        return found;
    }

    /// <param name="source">Where the groups were looked for, such as <c>the claim 'groups'</c>.</param>
    /// <param name="whyEmpty">The cause of there being no groups, if it is known.</param>
    public string WhyNone(string name, string source, IReadOnlyCollection<string> groups, string? whyEmpty = null)
    {
        var named = string.Join(", ", groups.Take(MaxNamed)) + (groups.Count > MaxNamed ? $" and {groups.Count - MaxNamed} more" : "");
        var found = groups.Count == 0 ? whyEmpty ?? $"{source} is missing or empty" : $"{source} contains only {named}";
        return $"'{name}' has no role in this cluster: {found}. Ask an administrator to assign one in {Key}.".ReplaceLineEndings(" ");
    }
}
