using System.Reflection;
using Microsoft.AspNetCore.Components;

namespace Dcron.Ui.Tests;

public sealed class ComponentRulesSpec
{
    // A component that appears because the query changed would subscribe while Blazor enumerates the subscribers,
    // which ends the circuit.
    [Fact]
    public void Only_pages_subscribe_to_the_query() =>
        Assert.Empty(
            from type in typeof(Routes).Assembly.GetTypes()
            where !type.IsDefined(typeof(RouteAttribute))
            from property in type.GetProperties(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic)
            where property.IsDefined(typeof(SupplyParameterFromQueryAttribute))
            select $"{type.Name}.{property.Name}"
        );

    [Fact]
    public void Forms_do_not_use_the_differently_styled_fields_of_MudBlazor() =>
        Assert.All(
            Directory.GetFiles(Repository.PathOf("src/Dcron.Ui"), "*.razor", SearchOption.AllDirectories),
            file => Assert.DoesNotMatch(@"<Mud(\w*Field|Select|CheckBox|Switch|Autocomplete)\b", File.ReadAllText(file))
        );
}
