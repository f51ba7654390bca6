using Dcron.Core.Identity;

namespace Dcron.Ui.Access;

/// <summary>What the sign-in page shows.</summary>
/// <param name="To">The page that comes after it.</param>
/// <param name="Provider">What people call the provider of OpenID Connect; null: there is none.</param>
public sealed record SignInForm(string To, string? Provider)
{
    public string? Note { get; init; }

    public string? Problem { get; init; }

    /// <summary>To choose from, each with the group that gives it; none: it is not known yet who this is.</summary>
    public IReadOnlyList<(string Group, Caller Caller)> Roles { get; init; } = [];
}
