using Dcron.Core.Identity;

namespace Dcron.SystemTests.Access;

/// <summary>The callers that must be allowed, specified independently of the product's permission table.</summary>
/// <param name="MinimumRole">The minimum role, or null to allow anonymous callers.</param>
/// <param name="IncludesLimited">Whether callers that are limited to labels are also allowed.</param>
internal sealed record AllowedCallers(Role? MinimumRole, bool IncludesLimited)
{
    public static readonly AllowedCallers Anybody = new(null, IncludesLimited: true);
    public static readonly AllowedCallers Viewers = new(Role.Viewer, IncludesLimited: true);
    public static readonly AllowedCallers Operators = new(Role.Operator, IncludesLimited: true);
    public static readonly AllowedCallers Editors = new(Role.Editor, IncludesLimited: true);
    public static readonly AllowedCallers ViewersOfAll = new(Role.Viewer, IncludesLimited: false);
    public static readonly AllowedCallers OperatorsOfAll = new(Role.Operator, IncludesLimited: false);
    public static readonly AllowedCallers EditorsOfAll = new(Role.Editor, IncludesLimited: false);
    public static readonly AllowedCallers Administrators = new(Role.Administrator, IncludesLimited: false);

    public bool Admits(Role role, bool limited) => !(role < MinimumRole) && (IncludesLimited || !limited);
}
