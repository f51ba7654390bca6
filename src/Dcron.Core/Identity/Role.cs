namespace Dcron.Core.Identity;

/// <summary>Each may do all that those before it may. The numbers are a wire contract.</summary>
public enum Role
{
    Viewer = 1,
    Operator = 2,
    Editor = 3,
    Administrator = 4,
}

/// <summary>Roles as people write them.</summary>
public static class RoleWords
{
    public static readonly IReadOnlyList<string> All = [.. Enum.GetValues<Role>().Select(Word)];

    public static string Word(this Role role) => role.ToString().ToLowerInvariant();

    /// <summary>Null: it is the name of no role.</summary>
    public static Role? Read(string word) => All.Contains(word) ? Enum.Parse<Role>(word, ignoreCase: true) : null;
}
