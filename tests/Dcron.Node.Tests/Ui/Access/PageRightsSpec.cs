using System.Reflection;
using Dcron.Api.Http;
using Dcron.Core.Identity;
using Dcron.Ui;
using Microsoft.AspNetCore.Components;

namespace Dcron.Node.Tests.Ui.Access;

public sealed class PageRightsSpec
{
    /// <summary>Every page and its right. <see cref="RolesInPagesSpec"/> visits each in every role.</summary>
    public static readonly SortedDictionary<string, Right?> Rows = new(StringComparer.Ordinal)
    {
        ["/"] = Right.See,
        ["/alerts"] = Right.See,
        ["/alerts/channels"] = Right.SeeAll,
        ["/audit"] = Right.Administer,
        ["/changes"] = Right.Operate,
        ["/calendars"] = Right.See,
        ["/calendars/{Name}"] = Right.See,
        ["/cluster"] = Right.See,
        ["/deleted"] = Right.See,
        ["/executions/{Name}"] = Right.See,
        ["/import"] = Right.Edit,
        ["/jobs"] = Right.See,
        ["/jobs/{Name}"] = Right.See,
        ["/jobs/{Name}/edit"] = Right.Edit,
        ["/me"] = Right.See,
        ["/new"] = Right.Edit,
        ["/night"] = Right.See,
        ["/nodes"] = Right.See,
        ["/not-found"] = Right.See,
        ["/spread"] = Right.Edit,
        ["/pauses"] = Right.See,
        ["/queue"] = Right.See,
        ["/runs"] = Right.See,
        ["/search"] = Right.See,
        ["/timeline"] = Right.See,
        ["/tokens"] = Right.OwnTokens,
        ["/wall"] = Right.See,
    };

    private static readonly Type[] Components = [.. typeof(Routes).Assembly.GetTypes().Where(typeof(IComponent).IsAssignableFrom)];

    [Fact]
    public void Every_page_names_its_right_and_has_a_row()
    {
        var pages = from page in Components
                    from route in page.GetCustomAttributes<RouteAttribute>()
                    select KeyValuePair.Create(route.Template, page.GetCustomAttribute<NeedsAttribute>()?.Right);

        Assert.Equal(Rows.ToList(), pages.OrderBy(page => page.Key, StringComparer.Ordinal));
    }

    [Fact]
    public void No_component_takes_what_is_bound_to_no_caller() => Assert.Empty(
        from component in Components
        from taken in component.GetProperties(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic)
        where taken.GetCustomAttribute<InjectAttribute>() is { } inject
            && (inject.Key is not null || taken.PropertyType.Name is "JobProjection" or "UpdateRing" or "LogRing" or "Sights" or "IServiceProvider")
        select $"{component.Name}.{taken.Name}");
}
