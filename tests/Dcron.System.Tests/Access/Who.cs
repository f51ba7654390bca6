using Dcron.Core.Identity;

namespace Dcron.SystemTests.Access;

/// <summary>The callers that must be allowed, specified independently of the product's permission table.</summary>
/// <param name="From">The minimum role, or null to allow anonymous callers.</param>
/// <param name="Limited">Whether callers that are limited to labels are also allowed.</param>
internal sealed record Who(Role? From, bool Limited)
{
    public static readonly Who Anybody = new(null, Limited: true);
    public static readonly Who Viewers = new(Role.Viewer, Limited: true);
    public static readonly Who Operators = new(Role.Operator, Limited: true);
    public static readonly Who Editors = new(Role.Editor, Limited: true);
    public static readonly Who ViewersOfAll = new(Role.Viewer, Limited: false);
    public static readonly Who OperatorsOfAll = new(Role.Operator, Limited: false);
    public static readonly Who EditorsOfAll = new(Role.Editor, Limited: false);
    public static readonly Who Administrators = new(Role.Administrator, Limited: false);

    public bool Admits(Role role, bool limited) => !(role < From) && (Limited || !limited);
}
