using Dcron.Core.Links;
using Dcron.Core.Membership;
using Dcron.Core.Nodes;
using Dcron.Core.Trust;
using static Dcron.Core.Tests.Links.ExecutorRegistrationSpec;

namespace Dcron.Core.Tests.Links;

public sealed class LinkAdmissionSpec
{
    [Theory]
    [InlineData("web", "executor", 1L << 40, "eu", "^$")]
    [InlineData("payroll", "executor", 1L << 40, "eu", "set dcron.node.name = web")]
    [InlineData("web\n", "executor", 1L << 40, "eu", "node name is not valid")]
    [InlineData("web", "api", 1L << 40, "eu", "lacks the executor role")]
    [InlineData("web", "executor", 17, "eu", "claims the identity of another node")]
    [InlineData("web", "executor", 1L << 40, "e\tu", "control characters")]
    public void A_connecting_executor_must_match_its_certificate(
        string name,
        string role,
        long process,
        string tag,
        string why
    )
    {
        var node = Web with { Name = name, Process = new Incarnation(process), Tags = Web.Tags.Add("dc", tag) };
        Assert.Matches(why, LinkAdmissionRules.WhyInvalidNode(node, new NodeIdentity("c", "web", [role])) ?? "");
    }

    [Theory]
    [InlineData("empty", false, false, null)]
    [InlineData("empty", false, true, false)]
    [InlineData("empty", true, false, true)]
    [InlineData("on", true, true, null)]
    [InlineData("barred", false, false, true)]
    [InlineData("full", false, false, false)]
    public void Refuses_a_connection_temporarily_or_permanently_based_on_the_registry(
        string registry,
        bool wasAdmitted,
        bool isNameTaken,
        bool? isRefusedForGood
    )
    {
        var listed =
            registry == "full"
                ? Web with
                {
                    Process = default,
                    Address = new string('x', ExecutorRegistry.MaxBytes),
                }
                : Web;
        var known = ExecutorRegistry.Empty.WithChange(
            new RegistryChange(
                0,
                1,
                registry == "empty" ? [] : [listed],
                registry == "barred" ? [new BarredExecutor(Web.Process, "")] : [],
                []
            )
        );
        Assert.Equal(
            isRefusedForGood,
            LinkAdmissionRules.CheckAgainstRegistry(Web, known, wasAdmitted, _ => isNameTaken)?.IsFinal
        );
    }

    [Theory]
    [InlineData("a 1 abc, b 1 abc, a", "abc")]
    [InlineData("a 1 abc, b 1 bc, a", "bc")]
    [InlineData("b 1 bc, a 1 abc, a", "bc")]
    [InlineData("a 1 ab, b 1 abc, a 1 ab", "abc")]
    [InlineData("a 1 a, a", "a")]
    // A scheduler node that is isolated by a network partition cannot confirm a lease alone, even after the executor's
    // connection to the new term's gateway has broken.
    [InlineData("a 1 ab, x 2 x, x, a 1 ab", "xab")]
    public void A_lease_needs_confirmation_from_every_scheduler_node_that_any_gateway_reports(
        string story,
        string needed
    )
    {
        var views = new GatewayViews();
        foreach (var step in story.Split(", "))
        {
            if (step.Split(' ') is not [var hub, var term, var seen])
                views.OnConnectionClosed(step);
            else
                views.RecordView(
                    new GatewayView(
                        hub,
                        int.Parse(term),
                        LinkOffer.Open,
                        [.. seen.Select(c => $"{c}")],
                        [],
                        TimeSpan.Zero
                    )
                );
        }

        Assert.Equal(needed, string.Concat(views.Gateways));
    }

    [Theory]
    [InlineData(false, 0, true)]
    [InlineData(false, 1, false)]
    [InlineData(true, 0, false)]
    public void An_executor_may_hold_a_lease_from_the_old_cluster_unless_all_its_schedulers_were_dead(
        bool allWereDead,
        long admittedUnder,
        bool may
    )
    {
        var list = MemberList.CreateInitial(
            "c",
            "dcron",
            new ListChange("", ListChangeKind.Founded, "a", "", default, []) { Free = allWereDead }
        );
        Assert.Equal(may, (Web with { ListNumber = admittedUnder }).MayHaveLeaseFromOldCluster(list));
    }

    [Theory]
    [InlineData(ListChange.SplitReason, true)]
    [InlineData(ListChange.LostContactReason, false)]
    [InlineData(ListChange.CrashedReason, false)]
    public void An_executor_may_hold_a_lease_from_a_scheduler_that_was_downed_after_a_split(string why, bool may)
    {
        var downing = new ListChange("", ListChangeKind.TakenOut, "a", why, default, []);

        Assert.Equal(may, Web.MayHaveLeaseFromOldCluster(MemberList.CreateInitial("c", "dcron", downing)));
    }
}
