namespace Dcron.Node.Hosting;

internal static class BackgroundFaults
{
    /// <summary>Stops the host, which rethrows the failures of background services that it has already logged. A
    /// service can fail because the actors stop under it, and that must not replace the reason for the stop.</summary>
    public static async Task StopAsync(this IHost host, bool throwBackgroundFaults, CancellationToken cancel = default)
    {
        var services = host.Services.GetServices<IHostedService>().OfType<BackgroundService>().ToList();
        try
        {
            await host.StopAsync(cancel);
        }
        catch (Exception e) when (!throwBackgroundFaults && IsBackgroundFault(e))
        {
            // Already logged.
        }

        bool IsBackgroundFault(Exception fault) =>
            services.Exists(service => service.ExecuteTask?.Exception?.InnerException == fault)
            || (fault is AggregateException several && several.InnerExceptions.All(IsBackgroundFault));
    }
}
