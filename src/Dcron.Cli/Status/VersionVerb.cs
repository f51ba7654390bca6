using Dcron.Cli.Commands;
using Dcron.Cli.Output;
using Dcron.Cli.Primitives;

namespace Dcron.Cli.Status;

internal static class VersionVerb
{
    public static Verb Build(GlobalOptions options)
    {
        var clientOnly = new Option<bool>("--client")
        {
            Description = "Print only the client's version, without contacting the server.",
        };
        return new Verb(
            "version",
            "Prints the versions of this client and of the cluster's nodes. Exits with 0 even if the server is unreachable.",
            "dcron version",
            options,
            async (parsed, session, cancel) =>
            {
                var client = typeof(VersionVerb).Assembly.GetName().Version!.ToString(fieldCount: 3);
                var servers = parsed.GetValue(clientOnly) ? [] : await GetServerVersionsAsync(session, cancel);
                session.Print(
                    json =>
                    {
                        json.WriteStartObject();
                        json.WriteString("client", client);
                        json.WriteStartArray("servers");
                        foreach (var version in servers)
                            json.WriteStringValue(version);
                        json.WriteEndArray();
                        json.WriteEndObject();
                    },
                    [client],
                    () =>
                    {
                        var facts = new KeyValueList();
                        facts.Add("client", client);
                        facts.Add("server", string.Join(", ", servers));
                        facts.Print(session.Terminal);
                    }
                );
            }
        )
        {
            clientOnly,
        };
    }

    private static async Task<List<string>> GetServerVersionsAsync(Session session, CancellationToken cancel)
    {
        try
        {
            var nodes = await session.Api.ListNodesAsync(cancel: cancel);
            var versions = nodes.Select(node => node.Value.Version ?? "").Where(version => version.Length > 0);
            return [.. versions.Distinct().Order(StringComparer.Ordinal)];
        }
        catch (Failure failure) when (failure.ExitCode != ExitCode.UsageError)
        {
            session.Terminal.PrintNote($"Server version unavailable: {failure.Message}");
            return [];
        }
    }
}
