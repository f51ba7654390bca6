using System.Collections.Immutable;
using Dcron.Core.Links;
using Dcron.Core.Nodes;

namespace Dcron.Core.Tests.Links;

/// <summary>
/// One linked executor and three gateways; the first is on the active scheduler's node. One character per gateway gives
/// its view of the executor: H connected, M missing, C port closed, F graceful shutdown, D down requested, B outdated
/// registry, ? no report, - gateway left the cluster, A missing, with the age of the gateway's last renewal.
/// </summary>
public sealed class ExecutorRegistrationSpec
{
    internal static readonly LinkedNode Web = new(
        new Incarnation(1L << 40),
        "web",
        "",
        ImmutableSortedDictionary<string, string>.Empty,
        "1",
        TimeSpan.FromSeconds(3)
    );

    private static readonly LinkedNode Successor = Web with { Process = new Incarnation(1L << 41) };

    private readonly List<Absence> removals = [];
    private ExecutorRegistration registration = CreateRegistration();
    private Incarnation? route;
    private readonly int[] renewedAt = new int[3];
    private int second;

    private TimeSpan Uptime => TimeSpan.FromSeconds(second);

    [Theory]
    [InlineData("HHH 60", "by 0")]
    [InlineData("MHH 60", "by 1")]
    [InlineData("MMH 1, MHH 1", "by 2")]
    [InlineData("MMH 1, HMH 1", "by 0")]
    [InlineData("MHH 1, M?H 5", "by 2")]
    [InlineData("MMM 6", "unheard")]
    [InlineData("MMM 7", "barred")]
    [InlineData("MMM 6, HMM 1, MMM 6", "unheard")]
    [InlineData("MMM 7, HHH 1", "barred")]
    // The executor's work moves one lease period after the last gateway stops renewing its lease.
    [InlineData("MMM 10", "barred")]
    [InlineData("MMM 11", "gone")]
    [InlineData("MMM 7, MM? 60", "barred")]
    [InlineData("MMM 7, MMB 60", "barred")]
    [InlineData("MMM 7, MM? 60, MM- 3", "barred")]
    [InlineData("MMM 7, MM? 60, MM- 4", "gone")]
    [InlineData("MMM 10, takeover, MMM 3", "barred")]
    [InlineData("MMM 10, takeover, MMM 4", "gone")]
    // When the other gateways do not report, the executor is not removed, because the scheduler's own node may be the
    // one that is cut off.
    [InlineData("M?? 60", "unheard")]
    [InlineData("M?? 60, MMM 6", "unheard")]
    [InlineData("M?? 60, M-- 1", "barred")]
    [InlineData("MMM 6, takeover, MMM 6", "unheard")]
    [InlineData("CCM 1", "stopped")]
    [InlineData("CMM 1", "unheard")]
    [InlineData("CCH 60", "by 2")]
    [InlineData("CC? 60", "unheard")]
    [InlineData("MFM 1", "stopped")]
    [InlineData("HDH 1", "barred")]
    // A stop is confirmed in the same way after the executor was downed or revoked.
    [InlineData("HDH 1, MFM 1", "stopped")]
    [InlineData("HDH 1, CCM 1", "stopped")]
    [InlineData("HDH 1, CMM 1", "barred")]
    [InlineData("HDH 1, CC? 60", "barred")]
    [InlineData("HDH 1, takeover, MFM 1", "stopped")]
    public void Derives_the_executor_status_from_gateway_reports(string story, string expected)
    {
        Admit(Web);
        foreach (var part in story.Split(", "))
        {
            if (part.Split(' ') is [var hubs, var seconds])
                Advance(hubs, int.Parse(seconds));
            else
                FailOver();
        }

        Assert.Equal(expected, Standing);
    }

    [Theory]
    [InlineData("AAA", 0, "AAA", 8)]
    [InlineData("AAH", 20, "AAA", 8)]
    // A gateway of an earlier release, one that has left, and one that renewed the lease until it saw the bar.
    [InlineData("AAA", 0, "AAM", 3)]
    [InlineData("AAA", 3, "AA-", 4)]
    [InlineData("AAA", 7, "AAH", 3)]
    public void Dates_the_last_lease_by_the_latest_possible_renewal(string first, int seconds, string then, int age)
    {
        Admit(Web);
        Advance(first, seconds);
        Advance(then, 30);
        Assert.Equal(TimeSpan.FromSeconds(age), Assert.Single(removals).LeaseAge);
    }

    [Fact]
    public void Takes_the_executors_clock_from_any_gateway_that_has_measured_it()
    {
        Admit(Web);
        Advance("AAA", 8);
        Assert.Equal(DateTimeOffset.UnixEpoch.AddSeconds(9), Assert.Single(removals).ExecutorClock);
    }

    [Fact]
    public void Dates_no_lease_before_the_term_began()
    {
        Admit(Web);
        Advance("AAA", 7);
        FailOver();
        Advance("AA-", 30);
        Assert.Equal(TimeSpan.FromSeconds(3), Assert.Single(removals).LeaseAge);
    }

    [Fact]
    public void Waits_longer_before_removing_an_executor_with_a_longer_lease()
    {
        Admit(Web with { Lease = TimeSpan.FromSeconds(20) });
        Advance("MMM", 27);
        Assert.Equal("barred", Standing);
        Advance("MMM", 1);
        Assert.Equal("gone", Standing);
    }

    [Theory]
    [InlineData("MMM", true)]
    [InlineData("MMH", false)]
    public void A_new_process_takes_over_a_node_name_only_if_the_old_process_is_unreachable(
        string hubs,
        bool isReplaced
    )
    {
        Admit(Web);
        Advance(hubs, 1, new LinkCall(Successor, 0, 0));
        Assert.Equal((isReplaced ? Successor : Web).Process, registration.Registry.AdmittedByName["web"].Process);
        Assert.Equal(isReplaced, Standing == "barred");
    }

    [Fact]
    public void Admits_only_one_of_two_executors_with_the_same_name()
    {
        Advance("HHH", 3, new LinkCall(Web, 0, 0), new LinkCall(Successor, 0, 0));
        Assert.Single(registration.Registry.Nodes);
    }

    [Fact]
    public void Rejects_a_removed_executor_that_reconnects_and_never_reuses_its_registration_ticket()
    {
        Admit(Web);
        var admitted = registration.Registry.Nodes[Web.Process];
        Advance("MMM", 11);
        FailOver();
        Advance("MMM", 1, new LinkCall(admitted, 1, 0));
        Assert.Equal("the cluster continued without it", registration.Registry.BarReasonsByProcess[Web.Process]);
        Assert.NotEqual(admitted.Ticket, registration.Registry.Nodes[Web.Process].Ticket);
    }

    [Fact]
    public void Rejects_an_executor_that_has_seen_a_later_term_than_the_store()
    {
        Admit(Web);
        Advance("MMM", 1, new LinkCall(Web with { Ticket = 1 }, Term: 8, 0));
        Assert.Contains("restore", registration.Registry.BarReasonsByProcess[Web.Process]);
    }

    private string Standing
    {
        get
        {
            if (removals is [var end])
                return end.StoppedBy is null ? "gone" : "stopped";
            if (registration.Registry.BarReasonsByProcess.ContainsKey(Web.Process))
                return "barred";

            return route is { } hub ? $"by {hub}" : "unheard";
        }
    }

    private static ExecutorRegistration CreateRegistration() =>
        new(
            new Incarnation(0),
            term: 7,
            TimeSpan.FromSeconds(3),
            new LinkTimeouts(UnavailableAfterSeconds: 4, DownAfterSeconds: 5)
        );

    private void Admit(LinkedNode node) => Advance("HHH", 2, new LinkCall(node, 0, 0));

    private void FailOver()
    {
        var whole = registration.Registry.ToSnapshotChange();
        registration = CreateRegistration();
        registration.Apply(whole);
    }

    private void Advance(string gateways, int seconds, params ImmutableArray<LinkCall> calls)
    {
        registration.SetGateways(
            gateways.Index().Where(hub => hub.Item != '-').Select(hub => new Incarnation(hub.Index)),
            Uptime
        );
        for (var end = second + seconds; second < end; second++)
        {
            registration.Tick();
            foreach (var (index, how) in gateways.Index().Where(hub => hub.Item != '?'))
            {
                ImmutableArray<Absence> absent = how is 'H' or 'D'
                    ? []
                    :
                    [
                        new(Web.Process, how is 'C' or 'F' ? DateTimeOffset.UnixEpoch : null, how == 'F')
                        {
                            LeaseAge = TimeSpan.FromSeconds(how == 'A' ? second - renewedAt[index] : 0),
                            ExecutorClock = index == 1 ? DateTimeOffset.UnixEpoch + Uptime : null,
                        },
                    ];
                if (how is 'H' or 'D')
                    renewedAt[index] = second;
                registration.RecordReport(
                    new ConnectionsReport(
                        new Incarnation(index),
                        how == 'B' ? 1 : registration.Registry.Version,
                        calls,
                        absent,
                        how == 'D' ? [new(Web.Process, "")] : []
                    ),
                    Uptime
                );
            }

            foreach (var (_, hub) in registration.TakeChangedRoutes())
                route = hub;
            if (registration.DecideNextChange(Uptime, listNumber: 0) is not { } step)
                continue;
            registration.Apply(step.Change);
            removals.AddRange(step.Removals);
        }
    }
}
