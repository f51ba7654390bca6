using System.Collections.Immutable;
using Dcron.Core.Nodes;

namespace Dcron.Core.Tests.Nodes;

public sealed class NodeRecordRulesSpec
{
    // The node connects (+), disconnects (-), is asked to leave (L), retired (R) or revoked (V). A new term begins (T).
    // A minute, an hour or a day passes (m, h, d).
    [Theory]
    [InlineData("+dddddddd", 0, "Connected")]
    [InlineData("+R-dddddd", 0, "Absent it has crashed")]
    [InlineData("+-ddddddd", 0, "Retired it was absent for 7d")]
    [InlineData("+-m", 2, "Absent it has crashed")]
    [InlineData("+-mm", 2, "Retired it was absent for 2m", true)]
    [InlineData("+-mTm", 2, "Absent it has crashed")]
    [InlineData("+-R", 0, "Retired sold", true)]
    [InlineData("+-R+", 0, "Connected")]
    [InlineData("+-Rh", 0, "")]
    [InlineData("+Lm", 0, "Leaving sold")]
    [InlineData("+LT-", 0, "Retired sold")]
    [InlineData("+L-R", 0, "Retired sold", true)]
    [InlineData("+L-V", 0, "Retired it was revoked", true)]
    [InlineData("+-Vh", 0, "")]
    [InlineData("+L+-", 0, "Absent it has crashed")]
    [InlineData("+V-", 0, "Retired it was revoked", true)]
    [InlineData("+-V", 0, "Retired it was revoked", true)]
    public void Follows_a_node_through_its_life(
        string steps,
        int forgetAfterMinutes,
        string expected,
        bool endsDrain = false
    )
    {
        var records = ImmutableDictionary<string, NodeRecord>.Empty;
        Dictionary<string, NodeRecord> connected = [];
        var seen = new NodeObservation(connected, _ => "it has crashed", _ => false, default, default);
        foreach (var (index, step) in steps.Index())
        {
            if (step == '+')
                connected["a"] = new("a", new(index), "", [], NodeRoles.DecodeTags([]))
                {
                    ForgetAfter = TimeSpan.FromMinutes(forgetAfterMinutes),
                };
            else if (step == '-')
                connected.Clear();
            else if (step is 'L' or 'R')
                records = records.SetItem("a", NodeRecordRules.Retire(records["a"], "sold", step == 'L', seen.Now));
            seen = step switch
            {
                'V' => seen with { IsRevoked = _ => true },
                'T' => seen with { TermStartedAt = seen.Now },
                'm' => seen with { Now = seen.Now.AddMinutes(1) },
                'h' => seen with { Now = seen.Now.AddHours(1) },
                'd' => seen with { Now = seen.Now.AddDays(1) },
                _ => seen,
            };
            records = NodeRecordRules.Review(records, seen).ApplyTo(records);
            Assert.Equal(0, NodeRecordRules.Review(records, seen).Count);
        }

        Assert.Equal(endsDrain, records.Values.Any(node => node.IsDecommissioned));
        Assert.Equal(expected, string.Concat(records.Values.Select(node => $"{node.State} {node.Reason}".Trim())));
    }

    [Theory]
    [InlineData(0, false)]
    [InlineData(7, true)]
    public void A_long_absence_alone_does_not_release_the_key(int forgetAfterDays, bool releases)
    {
        var absent = new NodeRecord("a", default, "", [], NodeRoles.DecodeTags([]))
        {
            State = NodeState.Absent,
            ForgetAfter = TimeSpan.FromDays(forgetAfterDays),
        };
        var seen = new NodeObservation(
            new Dictionary<string, NodeRecord>(),
            _ => "",
            _ => false,
            absent.Since,
            absent.Since.AddDays(8)
        );
        var retired = NodeRecordRules
            .Review(ImmutableDictionary<string, NodeRecord>.Empty.Add("a", absent), seen)
            .Records.Single();

        Assert.Equal(releases, NodeRecordRules.ReleasesKey(retired));
        Assert.True(NodeRecordRules.ReleasesKey(NodeRecordRules.Retire(retired, "sold", isLeaving: false, seen.Now)));
    }
}
