using Dcron.Core.Definitions;
using Dcron.Ui.Runs;
using Microsoft.AspNetCore.Components;
using Microsoft.AspNetCore.Components.Web;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;

namespace Dcron.Ui.Tests.Runs;

public sealed class InputFieldSpec
{
    [Theory]
    [InlineData("pin", InputKind.Secret, "password")]
    [InlineData("db_password", InputKind.Text, "password")]
    [InlineData("pin", InputKind.Text, "text")]
    public async Task A_secret_is_typed_into_a_password_field(string name, InputKind kind, string type)
    {
        await using var services = new ServiceCollection().BuildServiceProvider();
        await using var renderer = new HtmlRenderer(services, NullLoggerFactory.Instance);
        var parameters = ParameterView.FromDictionary(
            new Dictionary<string, object?> { [nameof(InputField.Input)] = new JobInput(name, kind) }
        );

        var html = await renderer.Dispatcher.InvokeAsync(async () =>
            (await renderer.RenderComponentAsync<InputField>(parameters)).ToHtmlString()
        );

        Assert.Contains($"<input type=\"{type}\"", html, StringComparison.Ordinal);
    }
}
