using Akka.Actor;
using Akka.Cluster;
using Dcron.Actors.AkkaInternals;
using Dcron.Actors.Membership;
using Dcron.Actors.Nodes;

namespace Dcron.Actors.Tests.Membership;

/// <summary>The cases are seen from node b. Nodes a (the oldest), b and c are scheduler nodes, and x and y are
/// executors. "cx" means that c cannot reach x.</summary>
public sealed class UnreachableTrackerSpec
{
    [Theory]
    [InlineData("ax bx cx yx", "", "x")]
    [InlineData("", "ax bx cx yx", "")]
    [InlineData("ax bx cx", "ay by cy", "x")] // a is still scheduling, so y can wait
    [InlineData("ba ca xa", "by cy xy", "ay")] // no active scheduler, so y counts at once
    [InlineData("ba ca xa", "cy", "a")] // even then, one report is not enough
    [InlineData("cx", "", "c")] // only c cannot reach x, so c is at fault
    [InlineData("cx", "xc", "x")] // x's report confirms the broken link
    public void Finds_lost_members_from_stable_unreachability_reports_and_uses_recent_reports_only_as_confirmation(
        string lasting,
        string young,
        string silent
    )
    {
        var reachability = new ReachabilityTracker();
        var stableAfter = TimeSpan.FromSeconds(5);
        var tracker = new UnreachableTracker(Id('b'), reachability, stableAfter, monitorsPerMember: 9);
        var voters = "abcxy".Select(name => new Voter(Id(name), IsScheduler: name < 'x', IsUp: true)).ToList();
        reachability.Update(ParseReports(lasting), TimeSpan.Zero);
        Assert.Empty(tracker.FindLostMembers(voters, Id('a'), TimeSpan.Zero)!);

        reachability.Update(ParseReports($"{lasting} {young}"), stableAfter);

        Assert.Equal(
            silent,
            string.Concat(
                tracker.FindLostMembers(voters, Id('a'), stableAfter)!.Select(process => (char)process.Value).Order()
            )
        );
    }

    private static UniqueAddress Id(char name) => new(new Address("akka.tcp", "dcron", $"{name}", 4053), name);

    private static List<UnreachablePair> ParseReports(string pairs) =>
        [
            .. pairs
                .Split(' ', StringSplitOptions.RemoveEmptyEntries)
                .Select(pair => new UnreachablePair(Id(pair[0]), Id(pair[1]))),
        ];
}
