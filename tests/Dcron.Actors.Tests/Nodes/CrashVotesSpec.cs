using Dcron.Actors.Nodes;
using Dcron.Actors.Protocol;
using Dcron.Core.Nodes;

namespace Dcron.Actors.Tests.Nodes;

public sealed class CrashVotesSpec
{
    private static readonly Incarnation Executor = new(9);

    // Enough members that a few votes are not a majority.
    private static readonly Incarnation[] AllMembers = [.. Enumerable.Range(1, 40).Select(i => new Incarnation(i))];

    private static readonly DateTimeOffset Noon = new(2026, 11, 24, 12, 0, 0, TimeSpan.Zero);

    // The schedulers are 1..n. Columns: n, the suspected node, the voters, and the number of votes that confirms the
    // crash (0 for never).
    [Theory]
    [InlineData(1, 9, new long[] { 1 }, 1)]
    [InlineData(2, 9, new long[] { 1 }, 0)]
    [InlineData(2, 9, new long[] { 1, 2 }, 2)]
    [InlineData(2, 2, new long[] { 1 }, 0)]
    [InlineData(3, 3, new long[] { 1, 1 }, 0)]
    [InlineData(3, 3, new long[] { 1, 2 }, 2)]
    [InlineData(3, 3, new long[] { 1, 3, 3 }, 0)]
    [InlineData(3, 9, new long[] { 1, 7, 8 }, 0)]
    [InlineData(5, 5, new long[] { 1, 2, 3 }, 3)]
    public void A_majority_of_schedulers_confirms_a_crash(int schedulers, long of, long[] by, int certainWith)
    {
        var votes = new CrashVotes();
        var members = Enumerable.Range(1, schedulers).Select(i => new Incarnation(i)).ToList();

        var certain = by.Select(voter => Add(votes, Vote(of, voter), members, AllMembers, Noon) is not null).ToList();

        Assert.Equal(certainWith, certain.IndexOf(true) + 1);
        Assert.Equal(certainWith > 0, votes.ConfirmedDeaths.Any(d => d.Node == new Incarnation(of)));
    }

    [Fact]
    public void A_majority_of_all_nodes_confirms_a_crash_without_a_scheduler_majority()
    {
        var votes = new CrashVotes();
        Incarnation[] schedulers = [new(1), new(2)];
        Incarnation[] members = [.. schedulers, new(3), new(4), new(5)];

        Assert.Null(Add(votes, Vote(1, 2), schedulers, members, Noon));
        Assert.Null(Add(votes, Vote(1, 3), schedulers, members, Noon));
        Assert.NotNull(Add(votes, Vote(1, 4), schedulers, members, Noon));
    }

    [Fact]
    public void A_crash_is_confirmed_only_once()
    {
        var votes = new CrashVotes();
        Assert.NotNull(Add(votes, Vote(9, 1), [new Incarnation(1)], AllMembers, Noon));
        Assert.Null(Add(votes, Vote(9, 1), [new Incarnation(1)], AllMembers, Noon));
    }

    [Fact]
    public void Expired_votes_do_not_count()
    {
        var votes = new CrashVotes();
        Incarnation[] members = [new(1), new(2), new(3)];
        Add(votes, Vote(9, 1), members, AllMembers, Noon);

        Assert.Null(Add(votes, Vote(9, 2), members, AllMembers, Noon + CrashVotes.VoteLifetime));
        Assert.NotNull(
            Add(votes, Vote(9, 1), members, AllMembers, Noon + CrashVotes.VoteLifetime + TimeSpan.FromSeconds(1))
        );
    }

    [Fact]
    public void The_stop_time_is_the_latest_that_any_voter_reported()
    {
        var votes = new CrashVotes();
        Incarnation[] members = [new(1), new(2), new(3)];
        Add(votes, Vote(9, 1) with { StoppedBy = Noon.AddMilliseconds(300) }, members, AllMembers, Noon);

        var died = Add(votes, Vote(9, 2) with { StoppedBy = Noon.AddMilliseconds(200) }, members, AllMembers, Noon);

        Assert.Equal(new NodeDied(Executor, Noon.AddMilliseconds(300)), died);
    }

    [Fact]
    public void Only_scheduler_votes_determine_the_stop_time()
    {
        var votes = new CrashVotes();
        Incarnation[] schedulers = [new(1), new(2)];
        Incarnation[] members = [.. schedulers, new(3), new(4)];
        Add(votes, Vote(1, 3) with { StoppedBy = Noon.AddSeconds(1) }, schedulers, members, Noon);
        Add(votes, Vote(1, 4) with { StoppedBy = Noon.AddSeconds(1) }, schedulers, members, Noon);

        var died = Add(votes, Vote(1, 2) with { StoppedBy = Noon.AddMilliseconds(100) }, schedulers, members, Noon);

        Assert.Equal(new NodeDied(new Incarnation(1), Noon.AddMilliseconds(100)), died);
    }

    [Fact]
    public void Remembers_the_twenty_latest_crashes()
    {
        var votes = new CrashVotes();
        for (var i = 100; i < 150; i++)
            Add(votes, Vote(i, 1), [new Incarnation(1)], AllMembers, Noon);

        Assert.Equal(20, votes.ConfirmedDeaths.Count);
        Assert.Contains(votes.ConfirmedDeaths, d => d.Node == new Incarnation(149));
    }

    // Adds a vote. A confirmed crash is reported at once, as when no further approval is needed.
    private static NodeDied? Add(
        CrashVotes votes,
        PortRefused vote,
        IReadOnlyCollection<Incarnation> schedulers,
        IReadOnlyCollection<Incarnation> members,
        DateTimeOffset now
    )
    {
        var died = votes.CountVote(vote, schedulers, members, now);
        if (died is not null)
            votes.RecordDeath(died);
        return died;
    }

    private static PortRefused Vote(long of, long by) => new(new Incarnation(of), new Incarnation(by), Noon);
}
