using System.Diagnostics;
using System.Net.Http.Headers;
using System.Security.Cryptography.X509Certificates;
using Dcron.Core.Trust;

namespace Dcron.Benchmarks;

// TLS setup for the node, using the same commands as an operator.
internal sealed partial class NodeUnderTest
{
    private Token? token;

    /// <summary>
    /// Runs <c>dcrond init</c> before the first start, and gives <see cref="Http"/> the administrator's token.
    /// </summary>
    public async Task InitAsync(IReadOnlyList<string> more)
    {
        var said = await RunAsync("dcrond.dll", ["init", "--address", "127.0.0.1", .. BuildSetArguments(more)]);
        if (!said.Any(word => Token.TryParse(word, out token, out _)))
            throw new BenchException("dcrond init printed no token");
        Http.BaseAddress = Endpoint;
        Http.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", token!.Text);
    }

    /// <summary>Joins the node to a cluster as an executor, before its first start.</summary>
    public async Task JoinAsync(NodeUnderTest first, IReadOnlyList<string> more)
    {
        var line = await first.RunAsync("dcron.dll", ["node", "invite", "--roles", "executor"]);
        await RunAsync(
            "dcrond.dll",
            [.. line.SkipWhile(word => word != "dcrond").Skip(1).Take(3), .. BuildSetArguments(more)]
        );
    }

    private bool IsClusterCertificate(X509Certificate? shown) =>
        shown is X509Certificate2 own && Chains.ValidateByFingerprint(own, token!.Fingerprint!, [], now: null) is null;

    // Returns the words that the program prints. The environment isolates it from the user's own contexts and cluster.
    private async Task<string[]> RunAsync(string program, string[] arguments)
    {
        using var run = Process.Start(
            new ProcessStartInfo("dotnet", [FindExecutable(program), .. arguments])
            {
                UseShellExecute = false,
                RedirectStandardOutput = true,
                RedirectStandardError = true,
                Environment =
                {
                    ["XDG_CONFIG_HOME"] = directory,
                    ["DCRON_ENDPOINT"] = $"{Endpoint}",
                    ["DCRON_TOKEN"] = token?.Text,
                },
            }
        )!;
        var output = await Task.WhenAll(run.StandardOutput.ReadToEndAsync(), run.StandardError.ReadToEndAsync());
        await run.WaitForExitAsync();
        return run.ExitCode == 0
            ? output[0].Split(' ', '\n')
            : throw new BenchException($"{program} {arguments[0]} ended with {run.ExitCode}: {output[1]}");
    }
}
