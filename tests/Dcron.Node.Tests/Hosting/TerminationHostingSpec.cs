using Akka.Hosting;
using Dcron.Node.Hosting;
using Microsoft.Extensions.Hosting;

namespace Dcron.Node.Tests.Hosting;

public sealed class TerminationHostingSpec
{
    [Fact]
    public async Task A_host_stops_only_after_a_slow_termination_callback_that_others_precede()
    {
        using var stopped = new ManualResetEventSlim();
        var wasOvertaken = new TaskCompletionSource<bool>();
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddAkka("termination", akka =>
            akka.AddHocon("akka { loggers = [], loglevel = off, stdout-loglevel = off }", HoconAddMode.Prepend)
                .WithAwaitedTerminationCallbacks()
                .WithActors(
                    (system, _) =>
                    {
                        system.RegisterOnTermination(() => wasOvertaken.SetResult(stopped.Wait(500)));
                        system.RegisterOnTermination(() => { });
                    }
                )
        );
        using var host = builder.Build();
        await host.StartAsync(TestContext.Current.CancellationToken);

        await host.StopAsync(TestContext.Current.CancellationToken);
        stopped.Set();

        Assert.False(await wasOvertaken.Task);
    }
}
