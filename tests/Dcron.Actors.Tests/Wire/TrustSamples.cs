using System.Collections.Immutable;
using Dcron.Actors.Protocol;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;
using Dcron.Core.Trust;
using static Dcron.Actors.Tests.Wire.SampleValues;

namespace Dcron.Actors.Tests.Wire;

internal static class TrustSamples
{
    public static (string, object)[] CreateAll()
    {
        var node = new TrustedNode("node-1", "key", ["scheduler", "api"], "host1:4053", "host1:8080");
        var next = new NextAuthority(
            "next",
            ImmutableSortedDictionary<string, string>.Empty.Add("key", "sealed"),
            Signs: true
        );
        var cluster = new ClusterTrust("c1", 7, "authority", [node, node with { Key = "old", RevokedAt = BeforeNoon }])
        {
            Next = next,
            WantsAuthority = true,
        };
        var book = new TrustState(
            cluster,
            [new("one", "hash", ["api"], BeforeNoon), new("two", "hash", ["api"], BeforeNoon, "key")],
            [new("key", "4A", "first", BeforeNoon, "next")]
        );
        var changed = new TrustState(
            new("c1", 9, "", [node with { RetiredAt = BeforeNoon }]) { ExcerptVersion = 6 },
            [new("one", "hash", ["executor"], BeforeNoon) { MaxUses = 20, UseCount = 3 }],
            []
        )
        {
            LongestLifetime = TimeSpan.FromDays(90),
        };
        var record = new NodeRecord("node-1", new(7), "host1:4053", ["executor"], NodeRoles.DecodeTags(["tag:dc=eu"]))
        {
            State = NodeState.Absent,
            Since = BeforeNoon,
            Reason = "it has crashed",
            ForgetAfter = TimeSpan.FromMinutes(5),
        };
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
            ("trd", new TrustChange(changed, ["old"], ["two"], ["older"])),
            ("tra.excerpt", new TrustAnswer(changed, null, []) { IsExcerpt = true }),
            ("tra.page", new TrustAnswer(changed, null, []) { ContinuesAfterKey = "key" }),
            (
                "pe.retired-line",
                new PartitionEvents([new JobEvent.Deleted(BackupId, BeforeNoon, DiscardsOutcomes: true)])
            ),
            ("trw", new TrustCommand.RevokeInvitation("one")),
            ("nre", new NodeRecordEntry([record], ["node-2"])),
            ("nrt", new RetireNode("node-1", "sold", IsLeaving: true)),
            ("nra", new RetireAnswer(record)),
            ("nra.unknown", new RetireAnswer(null)),
            (
                "sn.offline",
                new SchedulerShown("a", "", 1, BeforeNoon, 8)
                {
                    OfflineNodes = [record with { Drain = new("node-1", "disk", "ada", BeforeNoon) }],
                }
            ),
            ("sn.none-offline", new SchedulerShown("a", "", 1, BeforeNoon, 8) { OfflineNodes = [] }),
        ];
    }
}
