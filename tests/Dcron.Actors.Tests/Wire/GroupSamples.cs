using System.Collections.Immutable;
using Dcron.Actors.Protocol;
using Dcron.Core.Executions;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;
using static Dcron.Actors.Tests.Wire.SampleValues;

namespace Dcron.Actors.Tests.Wire;

/// <summary>The state and events of a job with independent nodes.</summary>
internal static class GroupSamples
{
    public static IEnumerable<(string Name, object Value)> CreateAll() =>
        [
            (
                "js.independent",
                NewJobState with
                {
                    Definition = NewJobState.Definition with
                    {
                        Target = Target.AnyOneNode with { Nodes = null, Independent = true },
                    },
                    FailuresByNode = ImmutableDictionary<string, int>.Empty.Add("web1", 2),
                    Open =
                    [
                        new OpenExecution(ManualRun, Trigger.Manual, 1, [])
                        {
                            Overrides = RunOverrides.None with { Nodes = ["web1"] },
                            KillReasonsByNode = ImmutableDictionary<string, string>.Empty.Add("web1", "replaced"),
                        },
                    ],
                }
            ),
            (
                "js.queued",
                NewJobState with
                {
                    Open =
                    [
                        new OpenExecution(
                            ScheduledRun,
                            Trigger.Schedule,
                            1,
                            [new(FirstAttempt, default, Noon, AttemptPhase.Unplaced, null) { QueuedUntil = Noon }]
                        ),
                    ],
                }
            ),
            (
                "js.repaired",
                NewJobState with
                {
                    NodesToRepair = new(["web1", "web2"], ["web3"]),
                    RepairedNodeNames = ["web1"],
                }
            ),
            (
                "pe.node-killed",
                new PartitionEvents([
                    new JobEvent.ExecutionKilled(ManualRun.Job, Noon, ManualRun, "replaced") { Node = "web1" },
                ])
            ),
        ];
}
