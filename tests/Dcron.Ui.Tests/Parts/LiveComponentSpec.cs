using Dcron.Ui.Live;
using Dcron.Ui.Parts;
using Microsoft.AspNetCore.Components;
using Microsoft.AspNetCore.Components.Web;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Hosting.Internal;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Dcron.Ui.Tests.Parts;

/// <summary>Tests that a component unsubscribes without being disposed. The test's renderer does not dispose it, just
/// like a circuit whose browser has disconnected.</summary>
public sealed class LiveComponentSpec
{
    [Theory]
    [InlineData("nothing", 6)]
    [InlineData("a refresh fails", 2)]
    [InlineData("the host stops", 1)]
    public async Task Unsubscribes_when_a_refresh_fails_or_the_host_stops(string happens, int ticks)
    {
        var clock = new FakeTimeProvider();
        var host = new ApplicationLifetime(NullLogger<ApplicationLifetime>.Instance);
        var created = new List<Page>();
        await using var services = new ServiceCollection()
            .AddSingleton<IHostApplicationLifetime>(host)
            .AddSingleton(new Ticker(clock))
            .AddSingleton(created)
            .BuildServiceProvider();
        await using var renderer = new HtmlRenderer(services, NullLoggerFactory.Instance);
        await renderer.Dispatcher.InvokeAsync(() => renderer.RenderComponentAsync<Page>());
        var page = Assert.Single(created);
        await renderer.Dispatcher.InvokeAsync(((IHandleAfterRender)page).OnAfterRenderAsync);
        await AdvanceClockAsync(seconds: 1);

        page.Fails = happens == "a refresh fails";
        if (happens == "the host stops")
            host.NotifyStopped();
        await AdvanceClockAsync(seconds: 5);

        Assert.Equal(ticks, page.Ticks);

        async Task AdvanceClockAsync(int seconds)
        {
            for (var i = 0; i < seconds; i++)
            {
                clock.Advance(TimeSpan.FromSeconds(1));
                await renderer.Dispatcher.InvokeAsync(() => { });
            }
        }
    }

    public sealed class Page : LiveComponent
    {
        public int Ticks { get; private set; }

        public bool Fails { get; set; }

        [Inject]
        private Ticker Ticker { get; set; } = null!;

        [Inject]
        private List<Page> Created { get; set; } = null!;

        protected override void OnInitialized() => Created.Add(this);

        protected override IDisposable Subscribe() =>
            Ticker.Watch(() =>
            {
                Ticks++;
                return RerenderAsync();
            });

        protected override Task RefreshAsync() =>
            Fails ? throw new InvalidOperationException("The refresh has failed.") : Task.CompletedTask;
    }
}
