using Dcron.Actors.Protocol;
using static Dcron.Actors.Wire.Values;

namespace Dcron.Actors.Wire;

// Watched crontabs.
internal static partial class WireMapper
{
    public static partial Proto.CrontabReport ToProto(this CrontabReport model);

    public static partial Proto.CrontabOrders ToProto(this CrontabOrders model);

    public static partial Proto.LocalResults ToProto(this LocalResults model);

    public static partial Proto.LocalState ToProto(this LocalState model);

    public static CrontabReport ToCore(this Proto.CrontabReport report) =>
        new(
            report.Term,
            ToIncarnation(report.From),
            report.Session,
            report.Number,
            ToInstant(report.Clock),
            RequireNotNull(report.Results).ToCore()
        )
        {
            Declaration = report.Declaration is { } declared ? ToCore(declared) : null,
            IsClockSetBack = report.IsClockSetBack,
            IsComplete = report.IsComplete,
            Paused = report.Paused.ToCoreItems(ToJobId),
        };

    public static CrontabOrders ToCore(this Proto.CrontabOrders orders) =>
        new(orders.Term, ToIncarnation(orders.To), orders.Number)
        {
            IsRejected = orders.IsRejected,
            IsRecorded = orders.IsRecorded,
            Pauses = orders.Pauses.ToCoreItems(line => new LinePause(
                ToJobId(line.Job),
                RequireNotNull(line.Pause).ToCore()
            )),
            Executions = orders.Executions.ToCoreItems(ToProtoWithJobName),
            Duplicates = orders.Duplicates.ToCoreItems(ToCore),
            ResetsClock = orders.ResetsClock,
            IsProvisional = orders.IsProvisional,
            Problems = orders.Problems.ToCoreItems(),
        };

    public static LocalResults ToCore(this Proto.LocalResults results) =>
        new(results.Runs.ToCoreItems(ToCore), results.Skips.ToCoreItems(ToCore), results.Records.ToCoreItems(ToCore));

    public static LocalState ToCore(this Proto.LocalState state) =>
        new(
            ToInstant(state.Cursor),
            state.Boot,
            state.Jobs.ToCoreItems(ToCore),
            state.Duplicates.ToCoreItems(ToCore),
            state.Removed.ToCoreItems(ToCore)
        )
        {
            OnceLines = state.OnceLines.ToCoreItems(ToCore),
            ManualRuns = state.ManualRuns.ToCoreItems(ToCore),
        };

    private static CrontabDeclaration ToCore(Proto.CrontabDeclaration declared) =>
        new(declared.Host, declared.Lines.ToCoreItems(ToCore))
        {
            Inactive = declared.Inactive.ToCoreItems(line => new InactiveLine(ToJobId(line.Job), line.Cause)),
        };

    private static DeclaredLine ToCore(Proto.DeclaredLine line) =>
        new(line.Job.ToCore(), ToInstant(line.Since), line.Pause?.ToCore())
        {
            IsSinceCronStopped = line.IsSinceCronStopped,
        };

    private static DuplicateLine ToCore(Proto.DuplicateLine line) => new(ToJobId(line.Job), ToJobId(line.Of));

    private static Proto.OpenExecution ToProtoWithJobName(OpenExecution execution) => ToProto(execution, default);

    private static OpenExecution ToProtoWithJobName(Proto.OpenExecution execution) =>
        ToCore(RequireNotNull(execution), default);

    private static Proto.LocalRun ToProto(LocalRun run)
    {
        var proto = new Proto.LocalRun
        {
            Execution = ToProtoWithJobName(run.Execution),
            End = run.FinalOutcome?.ToProto(default),
            MayHaveEndedEarlier = run.MayHaveEndedEarlier,
        };
        if (run.StartedAt is { } at)
            proto.StartedAt = ToMillis(at);
        return proto;
    }

    private static LocalRun ToCore(Proto.LocalRun run) =>
        new(ToProtoWithJobName(run.Execution), ToInstant(run.HasStartedAt, run.StartedAt), run.End?.ToCore(default))
        {
            MayHaveEndedEarlier = run.MayHaveEndedEarlier,
        };
}
