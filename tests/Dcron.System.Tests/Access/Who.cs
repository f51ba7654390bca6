using Dcron.Core.Identity;

namespace Dcron.SystemTests.Access;

/// <summary>Who is to be let in, said without the product's table of rights.</summary>
/// <param name="From">Null: anybody, also without a token.</param>
/// <param name="Limited">Also those who are limited to labels.</param>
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
