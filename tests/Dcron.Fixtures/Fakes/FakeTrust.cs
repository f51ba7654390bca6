using Dcron.Actors.Protocol;
using Dcron.Actors.Trust;
using Dcron.Core.Nodes;
using Dcron.Core.Trust;

namespace Dcron.Fixtures;

/// <summary>Applies the real trust rules to a cluster of the nodes a and b, and discards every change.</summary>
internal sealed class FakeTrust : ITrustClient
{
    // The state is created lazily, because key creation fails under Wine, and an exception in this type initializer
    // would end the process.
    private static readonly Lazy<TrustState> InitialState = new(() =>
        new(
            new ClusterTrust(
                "c1",
                1,
                Pem.Export([CertificateAuthority.Create("Test", FakeClient.Now).Certificate]),
                [CreateNode("a"), CreateNode("b")]
            ),
            [
                new("k3Xb7Qm2Tz9w", "hash", [NodeRoles.Executor], FakeClient.Now.AddDays(1))
                {
                    MaxUses = 20,
                    UseCount = 3,
                },
            ],
            [new SeenCertificate("a", "4A", "Test", FakeClient.Now.AddDays(90), "Test")]
        )
    );

    public string NodeName => "b";

    public Task<TrustAnswer> SendCommandAsync(TrustCommand command, CancellationToken cancel)
    {
        var (book, refusal) = TrustRules.ApplyCommand(
            InitialState.Value,
            command,
            new TrustContext(FakeClient.Now, ["a", "b"], IsStoreShareable: true)
        );
        return Task.FromResult(new TrustAnswer(book, refusal, []));
    }

    private static TrustedNode CreateNode(string name) =>
        new(name, name, NodeRoles.All, $"{name}:4053", $"{name}:8080");
}
