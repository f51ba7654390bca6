using Dcron.SystemTests.EndToEnd;
using Dcron.Testing.Processes;
using static Dcron.Fixtures.Deployment;

namespace Dcron.SystemTests.Containers;

/// <summary>Runs the last commands of the walkthroughs in containers.md with the real programs. The first scheduler's
/// container is a process.</summary>
public sealed class WalkthroughsSpec(SharedPostgres postgres)
{
    // Stands in for 'docker compose exec' and 'kubectl exec'. The script's arguments are the container's variables.
    private const string Prelude = """
        variables=("$@")
        inside() { while [[ $1 != dcrond ]]; do shift; done; shift; env "${variables[@]}" dotnet "$NODE" "${@/#\/etc/$ROOT/etc}"; }
        docker() { inside "$@"; }
        kubectl() { inside "$@"; }
        dcron() { dotnet "$CLI" "$@" --timeout 2m; }

        """;

    [Fact]
    public async Task The_Compose_walkthrough_lists_its_nodes()
    {
        using var deployment = new Deployment("compose");
        await deployment.CertifyAsync(
            Items(Compose["services"]["certify"]["command"]).Skip(2).Select(word => $"{word}")
        );

        await ListNodesAsync(
            deployment,
            deployment.CreateComposeContainer("scheduler-1"),
            "scheduler-1",
            "## Docker Compose"
        );
    }

    [Fact]
    public async Task The_Kubernetes_walkthrough_lists_its_nodes()
    {
        const string name = "dcron-scheduler-0";
        using var deployment = new Deployment("kubernetes");
        await deployment.RunDocumentedCertifyCommandsAsync();

        await ListNodesAsync(deployment, deployment.CreatePodContainer(Scheduler, name), name, "## Kubernetes");
    }

    private async Task ListNodesAsync(Deployment deployment, Container container, string name, string heading)
    {
        container.Variables["DCRON__POSTGRESQL__CONNECTION_STRING"] = await postgres.CreateDatabaseAsync();
        await using var node = new RunningPod(deployment, container, name, [], []).Process;
        await node.UntilReadyAsync();
        var page = await File.ReadAllTextAsync(Repository.PathOf("docs/operate/containers.md"));
        var block = page.Split(heading)[1].Split("```")[1];
        var commands = block[block.IndexOf("export ", StringComparison.Ordinal)..]
            .Replace(":8080", $":{node.Http.BaseAddress!.Port}");

        var output = await new Command(
            "bash",
            ["-ec", Prelude + commands, "bash", .. container.Variables.Select(one => $"{one.Key}={one.Value}")]
        )
        {
            Folder = deployment.Folder,
            Variables = new()
            {
                ["NODE"] = TestNode.Program,
                ["CLI"] = Path.Combine(AppContext.BaseDirectory, "dcron.dll"),
                ["ROOT"] = deployment.PathOf(name),
                ["XDG_CONFIG_HOME"] = deployment.Folder,
            },
        }.OutputAsync();

        Assert.Contains(name, output);
    }
}
