using Akka.Actor;
using Akka.Cluster;
using Dcron.Actors.AkkaInternals;
using Dcron.Actors.Membership;
using Dcron.Actors.Nodes;

namespace Dcron.Actors.Tests.Membership;

/// <summary>As node b sees it. a, b and c have role scheduler, and a is the oldest; x and y only execute. "cx" is: c does not hear x.</summary>
public sealed class UnreachableTrackerSpec
{
    [Theory]
    [InlineData("ax bx cx yx", "", "x")]
    [InlineData("", "ax bx cx yx", "")]
    [InlineData("ax bx cx", "ay by cy", "x")] // a schedules meanwhile: there is no hurry
    [InlineData("ba ca xa", "by cy xy", "ay")] // nobody does
    [InlineData("ba ca xa", "cy", "a")] // the word of one is not enough even then
    [InlineData("cx", "", "c")] // deaf
    [InlineData("cx", "xc", "x")] // the last link of x after a cut
    public void Counts_what_has_lasted_and_what_bears_it_out(string lasting, string young, string silent)
    {
        var (hearing, stableAfter) = (new ReachabilityTracker(), TimeSpan.FromSeconds(5));
        var silence = new UnreachableTracker(Id('b'), hearing, stableAfter, watchers: 9);
        var voters = "abcxy".Select(name => new Voter(Id(name), Schedules: name < 'x', IsUp: true)).ToList();
        hearing.Note(Complaints(lasting), TimeSpan.Zero);
        Assert.Empty(silence.Of(voters, Id('a'), TimeSpan.Zero)!);

        hearing.Note(Complaints($"{lasting} {young}"), stableAfter);

        Assert.Equal(silent, string.Concat(silence.Of(voters, Id('a'), stableAfter)!.Select(process => (char)process.Value).Order()));
    }

    private static UniqueAddress Id(char name) => new(new Address("akka.tcp", "dcron", $"{name}", 4053), name);

    private static List<Unheard> Complaints(string pairs) =>
        [.. pairs.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(pair => new Unheard(Id(pair[0]), Id(pair[1])))];
}
