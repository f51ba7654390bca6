using System.Net.Http.Headers;
using System.Net.Http.Json;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json;

namespace Dcron.Chaos.Topology;

/// <summary>
/// Sets up the nodes as an operator does: <c>dcrond init</c> on the first, then an invitation and <c>dcrond join</c>
/// for each of the others.
/// </summary>
/// <param name="folder">The parent of the nodes' data directories.</param>
internal sealed class Enrollment(INetwork network, string dcrond, string folder)
{
    /// <summary>The client's trust policy: only the cluster's CA, once <see cref="RunAsync"/> has created it.</summary>
    public X509ChainPolicy Trust { get; } =
        new() { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };

    /// <summary>
    /// Starts each node as soon as it is set up, and gives <paramref name="http"/> the administrator's token.
    /// </summary>
    /// <param name="nodes">Each with its roles and the options for init or join.</param>
    /// <exception cref="ChaosException">A command failed.</exception>
    public async Task RunAsync(
        IReadOnlyList<(DcronNode Node, string Roles, string[] Options)> nodes,
        HttpClient http,
        CancellationToken stop
    )
    {
        var (first, _, options) = nodes[0];
        var output = await SetUpAsync(first, ["init", .. options]);
        var token = output.Split().Single(word => word.StartsWith("dcron_", StringComparison.Ordinal));
        http.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", token);
        Trust.CustomTrustStore.ImportFromPemFile(Path.Combine(folder, first.Name, "trust", "authorities.pem"));
        first.Process.Start();

        // Join all nodes before starting any, because the first node alone responds more reliably than a forming
        // cluster.
        await Parallel.ForEachAsync(
            nodes.Skip(1),
            new ParallelOptions { MaxDegreeOfParallelism = 3, CancellationToken = stop },
            async (next, cancel) =>
            {
                var invitation = await InviteAsync(first, next.Roles, http, cancel);
                await SetUpAsync(next.Node, ["join", first.Api.Authority, invitation, .. next.Options]);
            }
        );
        foreach (var (node, _, _) in nodes.Skip(1))
            node.Process.Start();
    }

    private static async Task<string> InviteAsync(
        DcronNode first,
        string roles,
        HttpClient http,
        CancellationToken stop
    )
    {
        string? token = null;
        await Wait.UntilAsync(
            $"{first.Name} issues an invitation",
            ChaosEnvironment.StartupTimeout,
            async () =>
            {
                using var answer = await http.PostAsJsonAsync(
                    new Uri(first.Api, "api/invitations"),
                    new { roles },
                    stop
                );
                if (answer.IsSuccessStatusCode)
                    token = (await answer.Content.ReadFromJsonAsync<JsonElement>(stop))
                        .GetProperty("token")
                        .GetString();
                return token is not null;
            },
            stop
        );
        return token!;
    }

    // init writes a CLI context, which must not replace the context of the user who runs chaos.
    private Task<string> SetUpAsync(DcronNode node, string[] arguments) =>
        Tool.RunAsync(
            "env",
            [
                $"XDG_CONFIG_HOME={folder}",
                .. network.WrapCommand(node.Machine, [dcrond, .. arguments]),
                "--name",
                node.Name,
                "--address",
                node.Machine.Address,
                "--data-dir",
                Path.Combine(folder, node.Name),
            ]
        );
}
