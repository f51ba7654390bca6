using System.Collections.Immutable;
using Dcron.Actors.Protocol;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;

namespace Dcron.Actors.Tests.Wire;

internal static partial class Samples
{
    private static ImmutableArray<(string Name, object Value)> ReadModelSamples =>
        [
            ("pjf", new FollowJobs([2, 7], 5)),
            ("pjt", new JobsUpdate(3, 2, 8, 14, [View, PausedView], [Café]) { Whole = true, Mark = 5 }),
            ("pjt.nothing", new JobsUpdate(3, 2, 8, 15, [], [])),
            ("pjt.left", new JobsUpdate(3, 2, 8, 16, [], [Backup]) { Left = View.Open }),
            ("pjt.unrecorded", new JobsUpdate(3, 2, 8, 17, [], [Backup]) { Unrecorded = [Scheduled, Manual] }),
            ("js.ended", BusyJobState with { Recent = RecentOutcomes.FromOutcomes([Outcome.Succeeded, Outcome.Lost]) }),
            (
                "vj.recent",
                View with
                {
                    Recent = RecentOutcomes.FromOutcomes([Outcome.Skipped, .. Enumerable.Repeat(Outcome.Failed, 30)]),
                    ConsecutiveFailures = 19,
                }
            ),
            ("js.failures", BusyJobState with { ConsecutiveFailures = 70 }),
            ("vj.failures", View with { ConsecutiveFailures = 70 }),
            (
                "js.resumed",
                BusyJobState with
                {
                    Recent = RecentOutcomes.FromOutcomes(Enumerable.Repeat(Outcome.Failed, 6)),
                    ConsecutiveFailures = 0,
                }
            ),
        ];
}
