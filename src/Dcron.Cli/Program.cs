using Dcron.Cli.Output;
using Dcron.Core.Work;

namespace Dcron.Cli;

internal static class Program
{
    private static async Task<int> Main(string[] args)
    {
        if (ProxyRules.ReadNoProxy(Environment.GetEnvironmentVariable) is { } direct)
            HttpClient.DefaultProxy = new ProxyRules(HttpClient.DefaultProxy, direct);
        using var terminal = Terminal.ForCurrentProcess();
        return await CommandLine.RunAsync(args, terminal);
    }
}
