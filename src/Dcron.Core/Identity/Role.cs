namespace Dcron.Core.Identity;

/// <summary>Each role includes the rights of those before it. The values are a wire contract.</summary>
public enum Role
{
    Viewer = 1,
    Operator = 2,
    Editor = 3,
    Administrator = 4,
}

/// <summary>Converts roles to and from their lower-case names.</summary>
public static class RoleNames
{
    public static readonly IReadOnlyList<string> All = [.. Enum.GetValues<Role>().Select(ToName)];

    public static string ToName(this Role role) => role.ToString().ToLowerInvariant();

    /// <summary>Null if the name is not a role.</summary>
    public static Role? Parse(string word) => All.Contains(word) ? Enum.Parse<Role>(word, ignoreCase: true) : null;
}
