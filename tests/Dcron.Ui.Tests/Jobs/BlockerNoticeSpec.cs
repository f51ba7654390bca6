using Dcron.Core.Jobs;
using Dcron.Core.Primitives;
using Dcron.Ui.Jobs;
using Dcron.Ui.Live;
using Microsoft.AspNetCore.Components;
using Microsoft.AspNetCore.Components.Web;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;

namespace Dcron.Ui.Tests.Jobs;

public sealed class BlockerNoticeSpec
{
    [Theory]
    [InlineData(MissReason.Hung)]
    [InlineData(MissReason.Drained)]
    [InlineData(MissReason.UpstreamMissing)]
    [InlineData(MissReason.LimitFull)]
    public async Task Uses_the_viewers_time_zone_and_recommends_no_command_where_the_UI_has_a_control(MissReason reason)
    {
        await using var services = new ServiceCollection()
            .AddCascadingValue(_ => Viewer.Default with { TimeZoneId = "Europe/Berlin" })
            .BuildServiceProvider();
        await using var renderer = new HtmlRenderer(services, NullLoggerFactory.Instance);
        var parameters = new Dictionary<string, object?>
        {
            [nameof(BlockerNotice.Problem)] = new JobProblem(reason, "since 2026-11-24T12:00:00Z"),
        };

        var html = await renderer.Dispatcher.InvokeAsync(async () =>
            (
                await renderer.RenderComponentAsync<BlockerNotice>(ParameterView.FromDictionary(parameters))
            ).ToHtmlString()
        );

        Assert.Contains("2026-11-24 13:00:00", html, StringComparison.Ordinal);
        Assert.Equal(reason == MissReason.Hung, html.Contains("shorter retry delay", StringComparison.Ordinal));
        Assert.DoesNotContain("dcron ", html, StringComparison.Ordinal);
    }
}
