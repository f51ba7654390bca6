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
            Instant(report.Clock),
            Require(report.Results).ToCore()
        )
        {
            Declaration = report.Declaration is { } declared ? ToCore(declared) : null,
            IsClockSetBack = report.IsClockSetBack,
            IsComplete = report.IsComplete,
            Paused = report.Paused.Read(ToJobId),
        };

    public static CrontabOrders ToCore(this Proto.CrontabOrders orders) =>
        new(orders.Term, ToIncarnation(orders.To), orders.Number)
        {
            IsRejected = orders.IsRejected,
            IsRecorded = orders.IsRecorded,
            Pauses = orders.Pauses.Read(line => new LinePause(ToJobId(line.Job), Require(line.Pause).ToCore())),
            Executions = orders.Executions.Read(WithJobName),
            Duplicates = orders.Duplicates.Read(ToCore),
            ResetsClock = orders.ResetsClock,
            IsProvisional = orders.IsProvisional,
            Problems = orders.Problems.Read(),
        };

    public static LocalResults ToCore(this Proto.LocalResults results) =>
        new(results.Runs.Read(ToCore), results.Skips.Read(ToCore), results.Records.Read(ToCore));

    public static LocalState ToCore(this Proto.LocalState state) =>
        new(
            Instant(state.Cursor),
            state.Boot,
            state.Jobs.Read(ToCore),
            state.Duplicates.Read(ToCore),
            state.Removed.Read(ToCore)
        )
        {
            OnceLines = state.OnceLines.Read(ToCore),
        };

    private static CrontabDeclaration ToCore(Proto.CrontabDeclaration declared) =>
        new(declared.Host, declared.Lines.Read(ToCore))
        {
            Inactive = declared.Inactive.Read(line => new InactiveLine(ToJobId(line.Job), line.Cause)),
        };

    private static DeclaredLine ToCore(Proto.DeclaredLine line) =>
        new(line.Job.ToCore(), Instant(line.Since), line.Pause?.ToCore());

    private static DuplicateLine ToCore(Proto.DuplicateLine line) => new(ToJobId(line.Job), ToJobId(line.Of));

    private static Proto.OpenExecution WithJobName(OpenExecution execution) => ToProto(execution, default);

    private static OpenExecution WithJobName(Proto.OpenExecution execution) => ToCore(Require(execution), default);

    private static Proto.LocalRun ToProto(LocalRun run)
    {
        var proto = new Proto.LocalRun { Execution = WithJobName(run.Execution), End = run.End?.ToProto(default) };
        if (run.StartedAt is { } at)
            proto.StartedAt = Millis(at);
        return proto;
    }

    private static LocalRun ToCore(Proto.LocalRun run) =>
        new(WithJobName(run.Execution), Instant(run.HasStartedAt, run.StartedAt), run.End?.ToCore(default));
}
