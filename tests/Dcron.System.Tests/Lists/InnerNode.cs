using Akka.Actor;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Dcron.SystemTests.Lists;

/// <summary>A whole node inside the test's own process, so that one of its parts can be struck alone.</summary>
internal sealed class InnerNode : IAsyncDisposable
{
    private readonly Loading files = new();
    private readonly int[] ports = FreePorts.Next(2);
    private IHost? host;

    public InnerNode() => Http = new HttpClient { BaseAddress = new Uri($"http://127.0.0.1:{ports[1]}"), Timeout = TimeSpan.FromSeconds(90) };

    public HttpClient Http { get; }

    public string Conf { get; init; } = "single.conf";

    /// <summary>Over its own, as <c>--set</c> has them.</summary>
    public string[] Settings { get; init; } = [];

    public async Task StartAsync()
    {
        using var loading = new Loading();
        var config = loading.Config(TestNode.Conf(Conf)).Set(
            "dcron.node.name=only",
            $"akka.remote.dot-netty.tcp.port={ports[0]}",
            $"dcron.http.port={ports[1]}",
            $"dcron.data-dir={Path.Combine(files.Folder, "data")}",
            "dcron.log.level=error",
            TestNode.ToleratesPauses).Set(Settings).Load();
        host = await InProcessNode.StartAsync(config);
        await Until.TrueAsync("the node is ready", async () => (await Http.GetAsync("/health/ready")).IsSuccessStatusCode);
    }

    /// <summary>Ends everything in order, and begins again with the same data.</summary>
    public async Task RestartAsync()
    {
        await StopAsync();
        await StartAsync();
    }

    /// <summary>The scheduler dies; the next one begins from the journal, in a new term.</summary>
    public void StrikeScheduler() => host!.Services.GetRequiredService<ActorSystem>().ActorSelection("/user/scheduler/*/actor").Tell(PoisonPill.Instance);

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        Http.Dispose();
        files.Dispose();
    }

    public async Task StopAsync()
    {
        if (host is null) return;
        await host.StopAsync();
        host.Dispose();
        host = null;
    }
}
