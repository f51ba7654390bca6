using Dcron.Actors.Protocol;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;
using static Dcron.Actors.Tests.Wire.SampleValues;

namespace Dcron.Actors.Tests.Wire;

internal static class ReadModelSamples
{
    public static (string, object)[] CreateAll() =>
        [
            ("pjf", new FollowJobs([2, 7], 5)),
            ("pjt", new JobsUpdate(3, 2, 8, 14, [ActiveView, PausedView], [CaféId]) { Whole = true, Mark = 5 }),
            ("pjt.nothing", new JobsUpdate(3, 2, 8, 15, [], [])),
            ("pjt.left", new JobsUpdate(3, 2, 8, 16, [], [BackupId]) { Left = ActiveView.OpenExecutions }),
            ("pjt.unrecorded", new JobsUpdate(3, 2, 8, 17, [], [BackupId]) { Unrecorded = [ScheduledRun, ManualRun] }),
            ("js.ended", BusyJobState with { Recent = RecentOutcomes.FromOutcomes([Outcome.Succeeded, Outcome.Lost]) }),
            (
                "vj.recent",
                ActiveView with
                {
                    RecentOutcomes = RecentOutcomes.FromOutcomes([
                        Outcome.Skipped,
                        .. Enumerable.Repeat(Outcome.Failed, 30),
                    ]),
                    ConsecutiveFailures = 19,
                }
            ),
            ("js.failures", BusyJobState with { ConsecutiveFailures = 70 }),
            ("vj.failures", ActiveView with { ConsecutiveFailures = 70 }),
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
