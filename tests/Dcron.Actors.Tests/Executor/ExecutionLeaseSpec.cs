using Akka.Actor;
using Dcron.Actors.Executor;
using Dcron.Core.Membership;
using Dcron.Runners.Platform;

namespace Dcron.Actors.Tests.Executor;

public sealed class ExecutionLeaseSpec
{
    private static readonly Address A = CreateAddress("a"),
        B = CreateAddress("b"),
        C = CreateAddress("c"),
        D = CreateAddress("d");

    private readonly ManualClock clock = new() { ElapsedMilliseconds = 100_000 };
    private readonly SteppedClock wallClock = new(DateTimeOffset.UnixEpoch);
    private readonly ExecutionLease lease;

    public ExecutionLeaseSpec() => lease = new ExecutionLease(TimeSpan.FromSeconds(3), clock, wallClock);

    public static TheoryData<string, string, bool> Cases =>
        new()
        {
            { "a", "", false },
            { "a", "a", true },
            { "ab", "a", true }, // exactly half suffices with the lowest address
            { "ab", "b", false },
            { "ab", "ab", true },
            { "abc", "a", false },
            { "abc", "bc", true },
            { "abcd", "cd", false },
            { "abcd", "ad", true },
            { "abcd", "bcd", true },
            { "abc", "ad", false }, // a non-scheduler's confirmation does not count
            { "", "a", false },
        };

    [Theory]
    [MemberData(nameof(Cases))]
    public void Requires_confirmation_from_a_group_of_schedulers_that_would_survive_a_network_partition(
        string schedulers,
        string confirming,
        bool valid
    )
    {
        var stamp = lease.BeginRequest(ToAddresses(schedulers));
        foreach (var by in ToAddresses(confirming))
            lease.RecordConfirmation(by, stamp);
        Assert.Equal(valid, lease.IsValid);
    }

    [Fact]
    public void The_lease_period_starts_when_the_oldest_required_confirmation_was_requested()
    {
        var first = lease.BeginRequest([A, B, C]);
        lease.RecordConfirmation(A, first);
        clock.ElapsedMilliseconds += 1000;
        var second = lease.BeginRequest([A, B, C]);
        lease.RecordConfirmation(B, second);

        clock.ElapsedMilliseconds = first + 2999;
        Assert.True(lease.IsValid);
        clock.ElapsedMilliseconds++;
        Assert.False(lease.IsValid);

        lease.RecordConfirmation(C, second);
        Assert.True(lease.IsValid);
        clock.ElapsedMilliseconds = second + 3000;
        Assert.False(lease.IsValid);
    }

    // The node was frozen for 25 s and downed meanwhile. Its local scheduler does not know of the downing yet, and the
    // other schedulers do not respond.
    [Fact]
    public void Is_not_granted_by_the_local_scheduler_alone()
    {
        foreach (var by in (Address[])[A, B, C])
            lease.RecordConfirmation(by, lease.BeginRequest([A, B, C]));
        clock.ElapsedMilliseconds += 25_000;

        lease.RecordConfirmation(A, lease.BeginRequest([A, B, C]));
        Assert.False(lease.IsValid);
    }

    [Fact]
    public void Needs_a_new_read_of_the_table_after_the_wall_clock_jumps_forward()
    {
        var verdict = new MembershipVerdict(true, true, TimeSpan.FromMilliseconds(200));
        lease.RecordConfirmation(A, lease.BeginRequest([A, B]), verdict);
        Assert.True(lease.IsValid);

        wallClock.Step(TimeSpan.FromSeconds(25));
        Assert.False(lease.IsValid);
        clock.ElapsedMilliseconds += 100;
        lease.RecordConfirmation(A, lease.BeginRequest([A, B]), verdict);
        Assert.False(lease.IsValid);
        clock.ElapsedMilliseconds += 100;
        lease.RecordConfirmation(A, lease.BeginRequest([A, B]), verdict);
        Assert.True(lease.IsValid);
    }

    [Fact]
    public void Needs_no_confirmation_from_schedulers_that_have_left()
    {
        lease.RecordConfirmation(C, lease.BeginRequest([A, B, C]));
        Assert.False(lease.IsValid);

        lease.BeginRequest([C]);
        Assert.True(lease.IsValid);
        lease.BeginRequest([A, B, C]);
        Assert.False(lease.IsValid);
    }

    [Fact]
    public void Ignores_future_and_out_of_order_confirmations()
    {
        var stamp = lease.BeginRequest([A]);
        lease.RecordConfirmation(A, stamp + 1);
        Assert.False(lease.IsValid);
        lease.RecordConfirmation(A, stamp);
        clock.ElapsedMilliseconds += 10;
        lease.RecordConfirmation(A, stamp - 500);
        clock.ElapsedMilliseconds = stamp + 2999;
        Assert.True(lease.IsValid);
    }

    [Fact]
    public void Reports_the_lease_as_missing_after_one_lease_period_without_confirmation()
    {
        Assert.False(lease.IsRenewalOverdue);
        lease.BeginRequest([A]);
        clock.ElapsedMilliseconds += 2999;
        Assert.False(lease.IsRenewalOverdue);
        clock.ElapsedMilliseconds++;
        Assert.True(lease.IsRenewalOverdue);
        lease.RecordConfirmation(A, lease.BeginRequest([A]));
        Assert.False(lease.IsRenewalOverdue);
    }

    // The second column has one character per scheduler: '-' for no reply, 's' if it has not downed the node, and 'o'
    // if it has. A digit is a confirmation from a membership table that was read that many tenths of a second ago.
    [Theory]
    [InlineData("abc", "1--", true)] // one recent read of the table suffices
    [InlineData("abc", "ss-", false)] // the third may have downed the node
    [InlineData("abc", "sss", true)]
    [InlineData("abc", "sso", false)]
    [InlineData("abc", "oo1", true)] // the first two have an older table
    [InlineData("abc", "9s-", true)]
    [InlineData("ab", "s-", false)] // half is not enough with a membership table
    public void Requires_one_membership_table_read_or_confirmation_from_all_schedulers(
        string schedulers,
        string words,
        bool valid
    )
    {
        var stamp = lease.BeginRequest(ToAddresses(schedulers));
        foreach (var (by, word) in ToAddresses(schedulers).Zip(words))
        {
            if (word == '-')
                continue;
            lease.RecordConfirmation(
                by,
                stamp,
                new MembershipVerdict(
                    HasMembershipTable: true,
                    IsExecutorMember: word != 'o',
                    char.IsDigit(word) ? TimeSpan.FromMilliseconds(100 * (word - '0')) : null
                )
            );
        }

        Assert.Equal(valid, lease.IsValid);
    }

    [Fact]
    public void The_lease_starts_at_the_membership_table_read_and_without_one_joining_schedulers_must_also_confirm()
    {
        var stamp = lease.BeginRequest([A], [B]);
        lease.RecordConfirmation(A, stamp, new MembershipVerdict(true, true, TimeSpan.FromSeconds(1)));
        clock.ElapsedMilliseconds = stamp + 1999;
        Assert.True(lease.IsValid);
        clock.ElapsedMilliseconds++;
        Assert.False(lease.IsValid);

        stamp = lease.BeginRequest([A], [B]);
        lease.RecordConfirmation(A, stamp, new MembershipVerdict(true, true, null));
        Assert.False(lease.IsValid);
        lease.RecordConfirmation(B, stamp, new MembershipVerdict(true, true, null));
        Assert.True(lease.IsValid);
    }

    private static Address CreateAddress(string host) => new("akka.tcp", "dcron", host, 4053);

    private static Address[] ToAddresses(string names) =>
        [
            .. names.Select(n =>
                n switch
                {
                    'a' => A,
                    'b' => B,
                    'c' => C,
                    _ => D,
                }
            ),
        ];

    private sealed class ManualClock : IBootClock
    {
        public long ElapsedMilliseconds { get; set; }
    }
}
