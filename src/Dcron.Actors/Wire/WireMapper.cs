using static Dcron.Actors.Wire.Values;

namespace Dcron.Actors.Wire;

/// <summary>Converts between the model and its protobuf messages. Mapperly generates each <c>partial</c> method, and
/// the nested messages that have no method, by matching names; a target member without a source fails the build. Null
/// leaves an <c>optional</c> field absent.</summary>
/// <remarks>Mapperly cannot see whether an <c>optional</c> field is present. Such a message is read manually, or by a
/// generated <c>Plain</c> method whose result is corrected with <c>with</c>. Messages whose IDs omit the job's name are
/// mapped manually too.</remarks>
[Mapper(
    AllowNullPropertyAssignment = false,
    RequiredMappingStrategy = RequiredMappingStrategy.Target,
    // No casts: each enum needs a method that refuses unknown numbers.
    EnabledConversions = MappingConversionType.Enumerable | MappingConversionType.Dictionary
)]
[UseStaticMapper(typeof(Values))]
internal static partial class WireMapper
{
    public static Proto.ExecutionId ToProto(this ExecutionId id) => id.ToProto(default);

    /// <param name="within">The job that the whole message is about; its name is not repeated.</param>
    public static Proto.ExecutionId ToProto(this ExecutionId id, JobId within) =>
        new()
        {
            Job = id.Job == within ? "" : id.Job.Value,
            Due = ToDueSeconds(id.Due),
            Suffix = id.Suffix ?? "",
        };

    public static ExecutionId ToCore(this Proto.ExecutionId? id) => id.ToCore(default);

    public static ExecutionId ToCore(this Proto.ExecutionId? id, JobId within)
    {
        RequireNotNull(id);
        return new ExecutionId(ToJobId(id.Job, within), ToDueTime(id.Due), id.Suffix);
    }

    // Mapperly needs a method with a non-nullable parameter to map nullable members, because it ignores methods that
    // accept null there.
    private static ExecutionId ToCoreNonNull(Proto.ExecutionId id) => id.ToCore();

    public static Proto.AttemptId ToProto(this AttemptId id) => id.ToProto(default);

    public static Proto.AttemptId ToProto(this AttemptId id, JobId within) =>
        new()
        {
            Job = id.Execution.Job == within ? "" : id.Execution.Job.Value,
            Due = ToDueSeconds(id.Execution.Due),
            Suffix = id.Execution.Suffix ?? "",
            Node = id.Node,
            Number = id.Number,
        };

    public static AttemptId ToCore(this Proto.AttemptId? id) => id.ToCore(default);

    public static AttemptId ToCore(this Proto.AttemptId? id, JobId within)
    {
        RequireNotNull(id);
        var execution = new ExecutionId(ToJobId(id.Job, within), ToDueTime(id.Due), id.Suffix);
        return new AttemptId(execution, id.Node, id.Number);
    }

    public static partial Proto.AttemptResult ToProto(this AttemptResult model);

    public static AttemptResult ToCore(this Proto.AttemptResult? result)
    {
        RequireNotNull(result);
        var outcome = MapEnum(result.Outcome);
        int? exitCode = result.HasExitCode ? result.ExitCode : null;
        var startedAt = ToInstant(result.HasStartedAt, result.StartedAt);
        var finishedAt = ToInstant(result.FinishedAt);
        return new(outcome, exitCode, result.Reason, startedAt, finishedAt) { Usage = result.Usage?.ToCore() };
    }

    public static partial Proto.ResourceUsage ToProto(this ResourceUsage model);

    public static ResourceUsage ToCore(this Proto.ResourceUsage usage) =>
        new(TimeSpan.FromMilliseconds(usage.Cpu), usage.PeakMemory > 0 ? usage.PeakMemory : null);

    public static partial Proto.HistoryPolicy ToProto(this HistoryPolicy model);

    public static HistoryPolicy ToCore(this Proto.HistoryPolicy policy)
    {
        RequireNotNull(policy);
        return new HistoryPolicy(policy.Keep, policy.HasMaxAge ? ToDuration(policy.MaxAge) : null)
        {
            IsDefaultAgeExplicit = policy.IsDefaultAgeExplicit,
        };
    }

    [UserMapping(Default = false)]
    private static long ToUnixSeconds(DateTimeOffset due) => ToDueSeconds(due);

    [UserMapping(Default = false)]
    private static DateTimeOffset FromUnixSeconds(long seconds) => ToDueTime(seconds);
}
