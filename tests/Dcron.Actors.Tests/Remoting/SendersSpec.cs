using Akka.Actor;
using Dcron.Actors.AkkaInternals.Frames;
using Dcron.Actors.Protocol;
using Dcron.Actors.Remoting;
using Dcron.Actors.Tests.Wire;
using Dcron.Actors.Wire;
using Dcron.Core.Executions;
using Dcron.Core.Executor;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;
using Dcron.Core.Trust;

namespace Dcron.Actors.Tests.Remoting;

/// <summary>Which roles may send each of Dcron's messages, and on whose behalf.</summary>
public sealed class SendersSpec
{
    private const string ImpersonationError = "it impersonates another node";

    private static readonly NodeProcessId Web = new(Address.Parse("akka.tcp://dcron@host:405"), new Incarnation(1));
    private static readonly NodeProcessId Payroll = new(
        Address.Parse("akka.tcp://dcron@host:4053"),
        new Incarnation(2)
    );
    private static readonly KnownMember[] Members = [new(Payroll, ["executor", "name:payroll"])];

    [Fact]
    public void Every_wire_type_has_allowed_sender_roles()
    {
        var unsorted = WireSenders
            .AllowedRolesByType.Where(row => row.Value is [])
            .Select(row => row.Key.Name)
            .ToList();
        Assert.True(
            unsorted.Count == 0,
            $"Put into one of the lists of {nameof(WireSenders)}: {string.Join(", ", unsorted)}."
        );
    }

    [Fact]
    public void Every_sample_message_is_rejected_from_unlisted_roles() => Assert.All(Samples.All, sample =>
        {
            var listed = WireSenders.AllowedRolesByType[sample.Value.GetType()];
            Assert.Null(GetMessageRefusal(NodeRoles.Scheduler, sample.Value));
            foreach (var role in new[] { NodeRoles.Executor, NodeRoles.Api })
                Assert.Equal(
                    listed.Contains(role),
                    GetMessageRefusal(role, sample.Value) is null or ImpersonationError
                );
        });

    [Fact]
    public void An_executor_may_report_only_for_its_own_process() =>
        Assert.All(
            new Func<Incarnation, object>[]
            {
                i => new ReportBatch(1, i, []),
                i => new RecordAttempts(i, 1, []),
                i => new LedgerReport(1, i, 0, []),
                i => new OrdersTaken(1, i, 1),
                i => new MemberReloaded(i, new NodeProfile(1, NodeRoles.DecodeTags([]), NodeRoles.DecodeSettings([]))),
                i => new DrainNotice(1, i),
                i => new AskMembership(i),
                i => new PortRefused(new Incarnation(3), i, null),
                i => new PulseRequest("web", i, 0, DateTimeOffset.UnixEpoch, 0, 0, 0),
                i => new LedgerReport(1, Web.Incarnation, 0, []) { Predecessors = [i] },
            },
            of =>
                Assert.Equal(
                    (null, ImpersonationError),
                    (
                        GetMessageRefusal("executor", of(Web.Incarnation)),
                        GetMessageRefusal("executor", of(Payroll.Incarnation))
                    )
                )
        );

    [Fact]
    public void An_executor_may_report_only_its_own_name_and_attempts() =>
        Assert.All(
            new Func<string, object>[]
            {
                node => new PulseRequest(node, Web.Incarnation, 0, DateTimeOffset.UnixEpoch, 0, 0, 0),
                node => new TrustReport(node, "", 1, "", "", ""),
                node => new ReportBatch(
                    1,
                    Web.Incarnation,
                    [new Report.Disarmed(AttemptOn("web")), new Report.Disarmed(AttemptOn(node))]
                ),
                node => new LedgerReport(
                    1,
                    Web.Incarnation,
                    0,
                    [new LedgerEntry(AttemptOn(node), LedgerPhase.Armed, null)]
                ),
                node => new RecordAttempts(Web.Incarnation, 1, [Sample<AttemptRecord>() with { Id = AttemptOn(node) }]),
            },
            of =>
                Assert.Equal(
                    (null, ImpersonationError),
                    (GetMessageRefusal("executor", of("web")), GetMessageRefusal("executor", of("payroll")))
                )
        );

    [Fact]
    public void A_node_cannot_join_gossip_or_watch_as_another_node() =>
        Assert.All(
            new Func<NodeProcessId, Content>[]
            {
                p => new Content.Join(p, ["api", "name:web"]),
                p => new Content.MemberMessage("Gossip", p),
                p => new Content.DeathWatchMessage("Watch", $"{p.Address}/user"),
            },
            of =>
                Assert.Equal(
                    (null, ImpersonationError),
                    (GetContentRefusal("api", of(Web)), GetContentRefusal("api", of(Payroll)))
                )
        );

    [Fact]
    public void Rejects_a_node_that_claims_two_names_or_another_members_address_or_incarnation()
    {
        Assert.NotNull(GetContentRefusal("api", new Content.Join(Web, ["name:web", "name:payroll"])));
        Assert.Null(CreateAuthorization("executor", Web).FindMemberMismatch(Members));
        Assert.NotNull(
            CreateAuthorization("executor", Web with { Address = Payroll.Address }).FindMemberMismatch(Members)
        );
        Assert.NotNull(
            CreateAuthorization("executor", Web with { Incarnation = Payroll.Incarnation }).FindMemberMismatch(Members)
        );
    }

    [Fact]
    public void A_node_cannot_gain_a_role_through_another_incarnation_or_address() =>
        Assert.All(
            new[] { Web, Web with { Incarnation = Payroll.Incarnation }, Web with { Address = Payroll.Address } },
            gossiped =>
            {
                Assert.Null(
                    CreateAuthorization("executor", Web).FindMemberMismatch([new(gossiped, ["executor", "name:web"])])
                );
                Assert.NotNull(
                    CreateAuthorization("executor", Web).FindMemberMismatch([new(gossiped, ["scheduler", "name:web"])])
                );
            }
        );

    private static T Sample<T>() => Samples.All.Select(sample => sample.Value).OfType<T>().First();

    private static AttemptId AttemptOn(string node) =>
        new(ExecutionId.Scheduled(JobId.Parse("wages"), DateTimeOffset.UnixEpoch), node, 1);

    private static PeerAuthorization CreateAuthorization(string role, NodeProcessId process) =>
        new(new NodeIdentity("c1", "web", [role]), process);

    private static string? GetContentRefusal(string role, Content content) =>
        CreateAuthorization(role, Web).FindDeliveryViolation(new Frame.Delivery(null, content), Members);

    private static string? GetMessageRefusal(string role, object message)
    {
        var row = WireTable.ByType[message.GetType()];
        return GetContentRefusal(role, new Content.Message(row, row.Serialize(message)));
    }
}
