using System.Collections.Immutable;
using Dcron.Actors.Protocol;
using Dcron.Core.Trust;

namespace Dcron.Actors.Tests.Wire;

internal static partial class Samples
{
    private static (string, object)[] TrustSamples()
    {
        var node = new TrustedNode("node-1", "key", ["scheduler", "api"], "host1:4053", "host1:8080");
        var next = new NextAuthority(
            "next",
            ImmutableSortedDictionary<string, string>.Empty.Add("key", "sealed"),
            Signs: true
        );
        var cluster = new ClusterTrust("c1", 7, "authority", [node, node with { Key = "old", RevokedAt = At }])
        {
            Next = next,
            WantsAuthority = true,
        };
        var book = new TrustState(
            cluster,
            [new("one", "hash", ["api"], At), new("two", "hash", ["api"], At, "key")],
            [new("key", "4A", "first", At, "next")]
        );
        return
        [
            ("trb", book),
            ("trc", new ClusterTrust("own", 0, "", [])),
            ("trr", new TrustReport("node-1", "certificate", 7, "next", "host1:4053", "host1:8080")),
            ("tra", new TrustAnswer(book, "refused", ["node-1"])),
            ("trs", new TrustCommand.Show()),
            ("tri", new TrustCommand.Invite("one", "hash", ["executor"], TimeSpan.FromHours(1))),
            ("trj", new TrustCommand.Admit("one", "hash", node, Replace: true)),
            ("trv", new TrustCommand.Revoke("node-1")),
            ("tro", new TrustCommand.Rotate()),
            ("trp", new TrustCommand.Propose(next, 7)),
        ];
    }
}
