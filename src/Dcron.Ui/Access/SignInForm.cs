namespace Dcron.Ui.Access;

/// <summary>The sign-in page's model.</summary>
/// <param name="OidcProviderName">Null if OpenID Connect is not configured.</param>
public sealed record SignInForm(string ReturnUrl, string? OidcProviderName)
{
    public string? InfoMessage { get; init; }

    public string? ErrorMessage { get; init; }

    /// <summary>The roles to choose from, each with the group that grants it. Empty until the user is
    /// authenticated.</summary>
    public IReadOnlyList<(string Group, Caller Caller)> RoleChoices { get; init; } = [];
}
