using Dcron.Core.Changes;
using Dcron.Core.Definitions;
using Dcron.Core.Identity;
using static Dcron.Actors.Tests.Wire.SampleValues;

namespace Dcron.Actors.Tests.Wire;

internal static class ChangeSamples
{
    public static (string, object)[] CreateAll()
    {
        var caller = new Caller(CallerKind.Token, "deploy", Role.Editor, [new JobLabel("team", "web")])
        {
            Subject = "Person:ada",
        };
        var header = new ChangeHeader("4f1d09ab37", caller, "ada", BeforeNoon, "Edit timeout of 2 jobs");
        var step = new RecordedStep(StepTarget.Job, "backup", StepAction.Edited, """[[["timeout"],null,"10m"]]""")
        {
            Id = 1L << 60,
        };
        var reverted = new RecordedStep(StepTarget.NodeDrain, "node-1", StepAction.Created, "")
        {
            Id = 2,
            State = StepState.Reverted,
        };
        var progress = new ChangeProgress("0a1b2c3d4e", 3)
        {
            Answered = 2,
            Done = 1,
            IsOver = true,
            Unreached = ["node-2"],
            Refused = [new Remark("backup", "a later edit of timeout is kept") { IsPartial = true }],
            LeftOut = [new Remark("report", "it is watched")],
        };
        var update = new ChangeUpdate(header)
        {
            Steps = [step],
            Withdrawn = [3],
            Reverted = [2],
            Doing = progress,
            Undoing = progress,
        };
        var summary = new ChangeSummary(header)
        {
            Title = "Edit backup",
            Items = 2,
            PendingItems = 1,
            Examples = ["backup"],
            IsAboutJobs = true,
            IsTooLarge = true,
            PrecedesGap = true,
            IsPartlyReverted = true,
            Doing = progress,
            Undoing = progress,
            IsRunning = true,
        };
        return
        [
            ("udw", new RecordChanges([update, new ChangeUpdate(header)], HasGap: true)),
            ("udl", new ListChanges(caller, 50)),
            ("udf", new FindChange(caller, FindChange.LatestChangeId, WithSteps: true, From: 7)),
            ("uda", new ChangeAnswer([summary, new ChangeSummary(header)]) { Steps = [step], Next = 8 }),
            ("ude", new ChangeEntry(3, Noon, [update], HasGap: true)),
            ("uds", new ChangeSnapshot(3, [new SavedChange(summary, [step, reverted], BeforeNoon, Noon)])),
        ];
    }
}
