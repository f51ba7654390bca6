using Dcron.Core.Connectors;
using static Dcron.Actors.Wire.Values;

namespace Dcron.Actors.Wire;

// Job definitions. A new Protobuf field needs code here only if it is <c>optional</c>.
internal static partial class WireMapper
{
    [MapProperty(nameof(JobDefinition.Schedule), nameof(Proto.JobDefinition.After))]
    [MapProperty(nameof(@JobDefinition.Schedule.TimeZone), nameof(Proto.JobDefinition.TimeZone))]
    public static partial Proto.JobDefinition ToProto(this JobDefinition model);

    public static JobDefinition ToCore(this Proto.JobDefinition? job)
    {
        RequireNotNull(RequireNotNull(job).Owner);
        RequireNotNull(job.Misfire);
        var read = MapFieldsByName(job);
        return read with
        {
            Schedule = read.Crontab is null ? read.Schedule : read.Schedule.WithCronDaylightSaving(),
            Target = ReuseDefaultIfEqual(read.Target, Target.AnyOneNode),
            Misfire = ReuseDefaultIfEqual(read.Misfire, MisfirePolicy.Default),
            Retry = ReuseDefaultIfEqual(read.Retry, RetryPolicy.None),
            Timeout = job.HasTimeout ? read.Timeout : null,
            StartsAt = ToInstant(job.HasStartsAt, job.StartsAt),
            ExpiresAt = ToInstant(job.HasExpiresAt, job.ExpiresAt),
        };
    }

    // Mapping an absent time and then clearing it would give every job its own copy of the rare fields.
    [MapperIgnoreTarget(nameof(JobDefinition.StartsAt))]
    [MapperIgnoreTarget(nameof(JobDefinition.ExpiresAt))]
    [MapPropertyFromSource(nameof(JobDefinition.Schedule))]
    [UserMapping(Default = false)]
    private static partial JobDefinition MapFieldsByName(Proto.JobDefinition proto);

    // Shares one instance of each default value, to save memory with 100,000 jobs.
    private static T ReuseDefaultIfEqual<T>(T read, T shared)
        where T : class => read.Equals(shared) ? shared : read;

    private static string ToScheduleText(Schedule schedule) => schedule is AfterSchedule ? "" : schedule.Text;

    private static Proto.After? ToAfterScheduleProto(Schedule schedule) => (schedule as AfterSchedule)?.ToProto();

    private static Schedule ReadSchedule(Proto.JobDefinition job)
    {
        if (job.After is not { } after)
            return ScheduleParser.ParseStored(job.Schedule, job.HasTimeZone ? job.TimeZone : null, ToJobId(job.Name));
        var parents = after.Jobs.ToCoreItems(ToJobId);
        var on = RequireDefined((AfterOn)(int)after.On);
        return new AfterSchedule(parents, on, RequireDefined((AfterJoin)(int)after.Join));
    }

    public static partial Proto.After ToProto(this AfterSchedule model);

    public static partial Proto.Expectations ToProto(this Expectations model);

    public static partial RetryPolicy ToCore(this Proto.RetryPolicy proto);

    private static RetryPolicy ToCoreOrThrow(Proto.RetryPolicy? policy) => RequireNotNull(policy).ToCore();

    private static HistoryPolicy ToCoreOrThrow(Proto.HistoryPolicy? policy) => RequireNotNull(policy).ToCore();

    private static Proto.Expectations? ToProtoOrNull(Expectations expect) =>
        expect == Expectations.None ? null : expect.ToProto();

    private static Expectations ToCore(Proto.Expectations? expect) =>
        expect is null
            ? Expectations.None
            : new()
            {
                DoneBy = expect.HasDoneBy ? TimeOnly.FromTimeSpan(ToDuration(expect.DoneBy)) : null,
                TimeZone = expect.HasTimeZone ? expect.TimeZone : null,
                StartsWithin = expect.HasStartsWithin ? ToDuration(expect.StartsWithin) : null,
                RunsAtMost = expect.HasRunsAtMost ? ToRunLength(expect.RunsAtMost) : null,
                RunsAtLeast = expect.HasRunsAtLeast ? ToRunLength(expect.RunsAtLeast) : null,
            };

    public static partial Proto.AlertOptions ToProto(this AlertOptions model);

    private static Proto.AlertOptions? ToProtoOrNull(AlertOptions alerts) =>
        alerts == AlertOptions.None ? null : alerts.ToProto();

    private static AlertOptions ToCore(Proto.AlertOptions? alerts) =>
        alerts is null
            ? AlertOptions.None
            : new()
            {
                AfterFailures = alerts.HasAfterFailures ? alerts.AfterFailures : null,
                KeepFiringFor = alerts.HasKeepFiringFor ? ToDuration(alerts.KeepFiringFor) : null,
            };

    private static long ToMillisSinceMidnight(TimeOnly time) => ToMillis(time.ToTimeSpan());

    private static long ToFixedMillisOrZero(RunLength length) => ToMillis(length.Fixed ?? TimeSpan.Zero);

    private static RunLength ToRunLength(long millis) =>
        millis == 0 ? RunLength.HistoryBased : new RunLength(ToDuration(millis));

    private static Target ToCore(this Proto.Target? target)
    {
        RequireNotNull(target);
        return new Target(target.Tags.ToCoreItems(), target.HasNodes ? target.Nodes : null)
        {
            Place = RequireDefined((PlacementPolicy)(int)target.Place),
            Wait = target.HasWait ? ToDuration(target.Wait) : null,
            Independent = target.Independent,
        };
    }

    public static OutputCopy ToCore(this Proto.OutputCopy copy) =>
        new(RequireDefined((OutputPlace)(int)copy.To), copy.HasFolder ? copy.Folder : null, copy.InHistory)
        {
            BodyOnly = copy.BodyOnly,
        };

    public static JobInput ToCore(Proto.JobInput input) =>
        new(input.Name, RequireDefined((InputKind)(int)input.Kind))
        {
            Choices = [.. input.Choices],
            Default = input.HasDefault ? input.Default : null,
            Description = input.Description,
        };

    public static Proto.WorkSpec ToProto(this WorkSpec work) =>
        work switch
        {
            ShellWork shell => new() { Shell = ToProto(shell) },
            HttpWork http => new() { Http = ToProto(http) },
            NoopWork => new() { Noop = new() },
            ConnectorWork connector => new() { Foreign = ToProto(connector.ToForeign()) },
            ForeignWork foreign => new() { Foreign = ToProto(foreign) },
            _ => throw UnknownKindError("Work", work.Kind),
        };

    public static WorkSpec ToCore(this Proto.WorkSpec? work) =>
        RequireNotNull(work).KindCase switch
        {
            Proto.WorkSpec.KindOneofCase.Shell => work.Shell.ToCore(),
            Proto.WorkSpec.KindOneofCase.Http => work.Http.ToCore(),
            Proto.WorkSpec.KindOneofCase.Noop => new NoopWork(),
            Proto.WorkSpec.KindOneofCase.Foreign => ConnectorWork.From(work.Foreign.ToCore()),
            _ => throw UnknownKindError("Work", work.KindCase),
        };

    private static partial Proto.ShellWork ToProto(ShellWork model);

    private static partial Proto.HttpWork ToProto(HttpWork model);

    private static partial Proto.ForeignWork ToProto(ForeignWork model);

    private static partial ForeignWork ToCore(this Proto.ForeignWork proto);

    private static ShellWork ToCore(this Proto.ShellWork work) =>
        MapFieldsByName(work) with
        {
            Command = work.HasCommand ? work.Command : null,
            Shell = work.HasShell ? work.Shell : null,
            WorkingDirectory = work.HasWorkingDirectory ? work.WorkingDirectory : null,
            User = work.HasUser ? work.User : null,
            Stdin = work.HasStdin ? work.Stdin : null,
            MemoryLimit = work.HasMemoryLimit ? work.MemoryLimit : null,
            OutputEncoding = work.HasOutputEncoding ? work.OutputEncoding : null,
        };

    [UserMapping(Default = false)]
    private static partial ShellWork MapFieldsByName(Proto.ShellWork proto);

    private static HttpWork ToCore(this Proto.HttpWork work) =>
        MapFieldsByName(work) with
        {
            Body = work.HasBody ? work.Body : null,
            ExpectedBody = work.HasExpectedBody ? work.ExpectedBody : null,
            Remark = work.HasRemark ? work.Remark : null,
        };

    [UserMapping(Default = false)]
    private static partial HttpWork MapFieldsByName(Proto.HttpWork proto);

    private static HttpTls ToCore(Proto.HttpTls? tls)
    {
        RequireNotNull(tls);
        var caFile = tls.HasCaFile ? tls.CaFile : null;
        var certificateFile = tls.HasCertificateFile ? tls.CertificateFile : null;
        var keyFile = tls.HasKeyFile ? tls.KeyFile : null;
        return new(tls.SkipVerify, caFile, certificateFile, keyFile);
    }

    private static Proto.OverlapPolicy ConvertEnum(OverlapPolicy word) =>
        (Proto.OverlapPolicy)(int)RequireDefined(word);

    private static OverlapPolicy ConvertEnum(Proto.OverlapPolicy word) => RequireDefined((OverlapPolicy)(int)word);

    private static Proto.CatchUp ConvertEnum(CatchUp word) => (Proto.CatchUp)(int)RequireDefined(word);

    private static CatchUp ConvertEnum(Proto.CatchUp word) => RequireDefined((CatchUp)(int)word);

    private static Proto.OnLost ConvertEnum(OnLost word) => (Proto.OnLost)(int)RequireDefined(word);

    private static OnLost ConvertEnum(Proto.OnLost word) => RequireDefined((OnLost)(int)word);

    private static Proto.OnExcluded ConvertEnum(OnExcluded word) => (Proto.OnExcluded)(int)RequireDefined(word);

    private static OnExcluded ConvertEnum(Proto.OnExcluded word) => RequireDefined((OnExcluded)(int)word);

    private static Proto.OutputPlace ConvertEnum(OutputPlace word) => (Proto.OutputPlace)(int)RequireDefined(word);

    private static Proto.Placement ConvertEnum(PlacementPolicy word) => (Proto.Placement)(int)RequireDefined(word);

    private static Proto.InputKind ConvertEnum(InputKind word) => (Proto.InputKind)(int)RequireDefined(word);

    private static Proto.AfterOn ConvertEnum(AfterOn word) => (Proto.AfterOn)(int)RequireDefined(word);

    private static Proto.AfterJoin ConvertEnum(AfterJoin word) => (Proto.AfterJoin)(int)RequireDefined(word);
}
