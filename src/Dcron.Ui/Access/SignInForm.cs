namespace Dcron.Ui.Access;

/// <summary>What the sign-in page shows.</summary>
/// <param name="To">The page to redirect to after sign-in.</param>
/// <param name="Provider">The display name of the OpenID Connect provider, or null if none is configured.</param>
public sealed record SignInForm(string To, string? Provider)
{
    public string? Note { get; init; }

    public string? Problem { get; init; }

    /// <summary>
    /// The roles to choose from, each with the group that grants it. Empty until the user is authenticated.
    /// </summary>
    public IReadOnlyList<(string Group, Caller Caller)> Roles { get; init; } = [];
}
