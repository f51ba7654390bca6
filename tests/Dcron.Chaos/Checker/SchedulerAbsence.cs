using Dcron.Chaos.Nemesis;
using Dcron.Chaos.Topology;

namespace Dcron.Chaos.Checker;

/// <summary>How long the cluster had no working active scheduler. This is reported, but is not a violation.</summary>
/// <param name="LongestWithHealthyNode">The longest continuous absence during which a healthy scheduler node was
/// available.</param>
internal sealed record SchedulerAbsence(TimeSpan Total, TimeSpan Longest, TimeSpan LongestWithHealthyNode)
{
    private static readonly TimeSpan Step = TimeSpan.FromMilliseconds(50);

    // Faults that disable a node while its process stays alive.
    private static readonly string[] DisablingFaultKinds = ["stop", "cut"];

    public static SchedulerAbsence Measure(Evidence evidence, IReadOnlyCollection<string> schedulers)
    {
        var total = TimeSpan.Zero;
        var longest = TimeSpan.Zero;
        var whileOneCould = TimeSpan.Zero;
        if (evidence.Terms.Count == 0)
            return new SchedulerAbsence(total, longest, whileOneCould);
        var disablingFaults = evidence.Faults.Where(f => DisablingFaultKinds.Contains(f.Kind)).ToList();
        var length = TimeSpan.Zero;
        var able = TimeSpan.Zero;
        var next = 0;
        for (var at = evidence.Terms[0].At; at <= evidence.End; at += Step)
        {
            while (next < evidence.Terms.Count && evidence.Terms[next].At <= at)
                next++;
            var term = evidence.Terms[next - 1];
            if (IsHealthy(term.Node, at, since: term.At))
            {
                length = TimeSpan.Zero;
                able = TimeSpan.Zero;
                continue;
            }

            total = total + Step;
            length = length + Step;
            able = schedulers.Any(s => IsHealthy(s, at, at)) ? able + Step : TimeSpan.Zero;
            longest = Max(longest, length);
            whileOneCould = Max(whileOneCould, able);
        }

        return new SchedulerAbsence(total, longest, whileOneCould);

        // True if the same process has run since the given time and no fault currently disables it.
        bool IsHealthy(string node, DateTimeOffset at, DateTimeOffset since) =>
            evidence.Lives.Any(l => l.Node == node && l.From <= since && at < l.To)
            && !disablingFaults.Exists(h => h.Target == node && h.From <= at && at < h.To);
    }

    public override string ToString() =>
        $"nobody for {Total.TotalSeconds:0.0} s in all, {Longest.TotalSeconds:0.0} s at a stretch, and {LongestWithHealthyNode.TotalSeconds:0.0} s while a scheduler node was there that nothing kept from it";

    private static TimeSpan Max(TimeSpan one, TimeSpan other) => one > other ? one : other;
}
