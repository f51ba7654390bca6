using Dcron.Core.Executions;
using Dcron.Core.Primitives;
using Dcron.Ui.Runs;
using Microsoft.AspNetCore.Components;
using Microsoft.AspNetCore.Components.Web;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;

namespace Dcron.Ui.Tests.Runs;

public sealed class RunBadgeSpec
{
    [Theory]
    [InlineData(AttemptState.Running)]
    [InlineData(AttemptState.Armed)]
    [InlineData(AttemptState.Revoking)]
    public async Task An_attempt_waiting_for_a_node_restart_is_shown_as_node_offline_in_any_state(AttemptState state)
    {
        var id = ExecutionId.Parse("backup.20261124T120000Z");
        var attempt = new AttemptView(new AttemptId(id, "n1", 1), state, id.Due, null, null)
        {
            NodeRestartDeadline = id.Due.AddMinutes(1),
        };
        var run = new ExecutionView(id, Trigger.Schedule, 1, [attempt]);
        await using var services = new ServiceCollection().BuildServiceProvider();
        await using var renderer = new HtmlRenderer(services, NullLoggerFactory.Instance);
        var parameters = ParameterView.FromDictionary(new Dictionary<string, object?> { [nameof(RunBadge.Run)] = run });

        var html = await renderer.Dispatcher.InvokeAsync(async () =>
            (await renderer.RenderComponentAsync<RunBadge>(parameters)).ToHtmlString()
        );

        Assert.Contains("Node offline", html, StringComparison.Ordinal);
    }
}
