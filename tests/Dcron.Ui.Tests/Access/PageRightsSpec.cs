using System.Reflection;
using Dcron.Api.Http;
using Microsoft.AspNetCore.Components;

namespace Dcron.Ui.Tests.Access;

public sealed class PageRightsSpec
{
    private static readonly Type[] Components =
    [
        .. typeof(Routes).Assembly.GetTypes().Where(typeof(IComponent).IsAssignableFrom),
    ];

    [Fact]
    public void Every_page_declares_the_right_listed_in_PageRights()
    {
        var pages =
            from page in Components
            from route in page.GetCustomAttributes<RouteAttribute>()
            select KeyValuePair.Create(route.Template, page.GetCustomAttribute<NeedsAttribute>()?.Right);

        Assert.Equal(PageRights.Rows.ToList(), pages.OrderBy(page => page.Key, StringComparer.Ordinal));
    }

    [Fact]
    public void No_component_injects_a_service_that_is_not_scoped_to_the_caller() =>
        Assert.Empty(
            from component in Components
            from taken in component.GetProperties(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic)
            where
                taken.GetCustomAttribute<InjectAttribute>() is { } inject
                && (
                    inject.Key is not null
                    || taken.PropertyType.Name
                        is "JobProjection"
                            or "UpdateRing"
                            or "LogRing"
                            or "CallerViews"
                            or "IServiceProvider"
                )
            select $"{component.Name}.{taken.Name}"
        );
}
