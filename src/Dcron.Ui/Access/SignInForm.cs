namespace Dcron.Ui.Access;

/// <summary>The sign-in page's model.</summary>
/// <param name="Provider">Null if OpenID Connect is not configured.</param>
public sealed record SignInForm(string To, string? Provider)
{
    public string? Note { get; init; }

    public string? Problem { get; init; }

    /// <summary>
    /// The roles to choose from, each with the group that grants it. Empty until the user is authenticated.
    /// </summary>
    public IReadOnlyList<(string Group, Caller Caller)> Roles { get; init; } = [];
}
