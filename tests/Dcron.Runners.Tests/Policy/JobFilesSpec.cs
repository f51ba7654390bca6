using System.Diagnostics;
using Dcron.Core.Connectors;
using Dcron.Core.Work;
using Dcron.Runners.Policy;

namespace Dcron.Runners.Tests.Policy;

public sealed class JobFilesSpec : IDisposable
{
    private static readonly string[] Fields = ["caFile", "certificateFile", "keyFile", "tls.caFile", "credentialsFile"];

    private readonly ConfiguredNode node = new();
    private readonly RecordingConnector connector = new();

    public static TheoryData<string> EachField => [.. Fields];

    public void Dispose() => node.Dispose();

    [Theory, MemberData(nameof(EachField))]
    public async Task Rejects_anything_but_a_small_regular_file(string field)
    {
        var pipe = Path.Combine(node.Data, "pipe");
        var large = node.Write("large", "");
        using (var mkfifo = Process.Start("mkfifo", [pipe]))
            await mkfifo.WaitForExitAsync(TestContext.Current.CancellationToken);
        using (var file = File.OpenWrite(large))
            file.SetLength(JobFile.MaxBytes + 1);

        Assert.Matches(
            "^not sent: .*'DATA/pipe' on node n1 is empty or not a regular file",
            await GetFailureReasonAsync(field, pipe)
        );
        Assert.Matches("^not sent: .*DATA/large has more than 4096 KiB", await GetFailureReasonAsync(field, large));
        Assert.Matches("^not sent: .*'DATA' is a directory", await GetFailureReasonAsync(field, node.Data));
        Assert.Null(connector.Sent);
    }

    [Theory, MemberData(nameof(EachField))]
    public async Task Rejects_the_nodes_keys_secrets_and_databases_even_through_a_symlink(string field)
    {
        node.Variables["CREDENTIALS_DIRECTORY"] = Path.Combine(node.Data, "credentials");
        // Test the secrets first, because the node has no certificate until the "trust" directory exists.
        foreach (var name in (string[])["secrets/a", "credentials/a", "journal.db", "trust/node.pem", "node.conf"])
        {
            var link = File.CreateSymbolicLink(
                Path.Combine(node.Data, Path.GetRandomFileName()),
                node.Write(name, "private")
            );
            Assert.Matches(
                $"^not allowed on node n1: no job may use .* 'DATA/{name}'",
                await GetFailureReasonAsync(field, link.FullName)
            );
        }
    }

    [Theory]
    [InlineData("tls.caFile", "")]
    [InlineData(
        "credentialsFile",
        "not allowed on node n1: dcron.executor.allow.folders does not allow work.credentialsFile 'DATA/a'"
    )]
    public async Task Applies_the_directory_allow_list_only_to_credential_files(string field, string reason) =>
        Assert.Equal(
            reason,
            await GetFailureReasonAsync(field, node.Write("a", "text"), "allow.folders = [\"DATA/srv\"]")
        );

    [Fact]
    public async Task Passes_the_file_content_to_a_connector_without_the_byte_order_mark()
    {
        Assert.Equal("", await GetFailureReasonAsync("tls.caFile", node.Write("ca.pem", "\uFEFFtext")));
        Assert.Equal(
            ("text", null),
            (connector.Sent!.FileContent("tls.caFile"), connector.Sent.FileContent("credentialsFile"))
        );
    }

    private async Task<string> GetFailureReasonAsync(string field, string path, string settings = "")
    {
        var http = new HttpWork { Url = "https://localhost:1/" };
        WorkSpec work = field switch
        {
            "caFile" => http with { Tls = new HttpTls(false, path, null, null) },
            "certificateFile" => http with { Tls = new HttpTls(false, null, path, null) },
            "keyFile" => http with { Tls = new HttpTls(false, null, node.Write("client.pem", "certificate"), path) },
            _ => new ConnectorWork { Connector = connector.Kind }
                .With("url", "tls://localhost:1")
                .With(field, path),
        };
        var running = RunnerSet
            .CreateWithAllRunners(node.CreateRules(settings), connector)
            .RunAsync(Runs.Create(work), CancellationToken.None)
            .AsTask();
        return (await running.WaitAsync(Patience, TimeProvider.System)).Reason.Replace(
            node.Data,
            "DATA",
            StringComparison.Ordinal
        );
    }

    private sealed class RecordingConnector : IConnector
    {
        public string Kind => ConnectorKind.Nats;

        public ConnectorWork? Sent { get; private set; }

        public Task<int?> SendAsync(ConnectorWork work, Action<string> writeLine, CancellationToken stop)
        {
            Sent = work;
            return Task.FromResult<int?>(null);
        }
    }
}
