using Dcron.Actors.Protocol;
using Dcron.Core.Audit;
using Dcron.Core.Definitions;
using Dcron.Core.Executor;
using Dcron.Core.Primitives;
using static Dcron.Actors.Tests.Wire.SampleValues;

namespace Dcron.Actors.Tests.Wire;

internal static class AuditSamples
{
    private static AuditEntry JobEditAuditEntry =>
        new(new AuditCaller("token", "deploy", "a1B2c3D4e5F6", "192.0.2.7", "api"), "job.put", "job/backup")
        {
            Id = "20261124T120000000-0a1b2c3d00000001",
            At = BeforeNoon,
            Node = "node-1",
            Outcome = AuditOutcome.Done,
            Detail = "changed: schedule",
            Count = 2,
            Before = """{"schedule":"@daily"}""",
            After = """{"schedule":"@hourly"}""",
            RevisionBefore = 3,
            RevisionAfter = 4,
            Labels = FullJob.Labels,
        };

    public static (string, object)[] CreateAll() =>
        [
            ("auw", new WriteAudit([JobEditAuditEntry, new AuditEntry(JobEditAuditEntry.Who, "request", "")])),
            ("aur", new ReadAudit(new AuditQuery(), null, 50)),
            (
                "aur.filtered",
                new ReadAudit(
                    new()
                    {
                        Who = "deploy",
                        Action = "job",
                        Thing = "job/a",
                        Outcome = AuditOutcome.Denied,
                        From = Noon,
                        To = BeforeNoon,
                    },
                    "x",
                    1
                )
            ),
            ("aua", new AuditAnswer([JobEditAuditEntry], JobEditAuditEntry.Id)),
            ("aua.failed", new AuditAnswer([], Failure: "the disk is full")),
            (
                "ob.labels",
                new OrderBatch(
                    3,
                    NodeProcess,
                    17,
                    [
                        new Order.Arm(
                            new(
                                FirstAttempt,
                                Noon,
                                Trigger.Schedule,
                                4,
                                ArgumentsJob.Work,
                                null,
                                TimeSpan.Zero,
                                HistoryPolicy.Default
                            )
                            {
                                Labels = FullJob.Labels,
                            }
                        ),
                    ]
                )
            ),
        ];
}
