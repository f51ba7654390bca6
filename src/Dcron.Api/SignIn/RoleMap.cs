namespace Dcron.Api.SignIn;

/// <summary>The role that a group's members receive.</summary>
/// <param name="Group">A claim value, or a part of a certificate's subject.</param>
public sealed record Grant(string Group, Role Role, ImmutableArray<JobLabel> Labels)
{
    private const int MaxCallerNameLength = 100;

    public bool CoversPermissionsOf(Grant other) => Role >= other.Role && Labels.All(other.Labels.Contains);

    /// <param name="name">Untrusted input, which is sanitized for logs and lists.</param>
    public Caller ToCaller(CallerKind kind, string name, string subject) =>
        new(kind, name.KeepFirst(MaxCallerNameLength).ReplaceControlCharacters('?'), Role, Labels)
        {
            Subject = $"{kind}:{subject}",
        };
}

/// <summary>Maps groups to roles.</summary>
/// <param name="ConfigKey">The configuration key, for error messages.</param>
public sealed record RoleMap(string ConfigKey, ImmutableArray<Grant> Grants)
{
    private const int MaxGroupsInMessage = 10;

    /// <summary>Returns the groups' grants, highest first, without those that a higher one includes. Grants are never
    /// merged: an editor of some jobs who may view all jobs must not become an editor of all.</summary>
    public IReadOnlyList<Grant> FindGrants(IReadOnlyCollection<string> groups)
    {
        var found = new List<Grant>();
        var theirs = Grants.Where(grant => groups.Contains(grant.Group));
        var highestFirst = theirs.OrderByDescending(g => g.Role).ThenBy(g => g.Labels.Length);
        foreach (var grant in highestFirst.ThenBy(g => g.Group, StringComparer.Ordinal))
            if (!found.Exists(higher => higher.CoversPermissionsOf(grant)))
                found.Add(grant);
        return found;
    }

    /// <param name="source">Where the groups were read from, such as <c>the claim 'groups'</c>.</param>
    /// <param name="whyEmpty">Why there are no groups, if that is known.</param>
    public string ExplainNoRole(string name, string source, IReadOnlyCollection<string> groups, string? whyEmpty = null)
    {
        var named =
            string.Join(", ", groups.Take(MaxGroupsInMessage))
            + (groups.Count > MaxGroupsInMessage ? $" and {groups.Count - MaxGroupsInMessage} more" : "");
        var found = groups.Count == 0 ? whyEmpty ?? $"{source} is missing or empty" : $"{source} contains only {named}";
        var message =
            $"'{name}' has no role in this cluster: {found}. Ask an administrator to assign one in {ConfigKey}.";
        return message.ReplaceLineEndings(" ");
    }
}
