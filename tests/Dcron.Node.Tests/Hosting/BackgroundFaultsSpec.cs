using Dcron.Node.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Dcron.Node.Tests.Hosting;

public sealed class BackgroundFaultsSpec
{
    [Theory]
    [InlineData(1, false, false, false)]
    [InlineData(2, false, false, false)]
    [InlineData(1, true, false, true)]
    [InlineData(1, false, true, true)]
    public async Task A_stop_can_ignore_failed_background_services_but_no_other_failure(
        int count,
        bool throwBackgroundFaults,
        bool failsToStop,
        bool throws
    )
    {
        var actorsStopped = new TaskCompletionSource();
        var builder = Host.CreateEmptyApplicationBuilder(null);
        for (var i = 0; i < count; i++)
            builder.Services.AddSingleton<IHostedService>(new FailingService(actorsStopped.Task, failsToStop));
        using var host = builder.Build();
        await host.StartAsync();
        actorsStopped.SetResult();
        var stopping = host.Services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping;
        await TrueAsync("the failure stops the application", () => stopping.IsCancellationRequested);

        var fault = await Record.ExceptionAsync(() => host.StopAsync(throwBackgroundFaults));

        Assert.Equal(throws, fault is not null);
    }

    private sealed class FailingService(Task actorsStopped, bool failsToStop) : BackgroundService
    {
        public override Task StopAsync(CancellationToken cancellationToken) =>
            failsToStop ? throw new IOException("cannot stop") : base.StopAsync(cancellationToken);

        protected override async Task ExecuteAsync(CancellationToken stoppingToken)
        {
            await actorsStopped;
            throw new InvalidOperationException("the actors have stopped");
        }
    }
}
