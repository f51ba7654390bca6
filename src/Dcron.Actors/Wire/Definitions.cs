using Dcron.Core.Connectors;
using Riok.Mapperly.Abstractions;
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
        Require(Require(job).Owner);
        Require(job.Misfire);
        var read = Plain(job);
        return read with
        {
            Schedule = read.Crontab is null ? read.Schedule : read.Schedule.WithCronDaylightSaving(),
            Owner = ShareDefault(read.Owner, Owner.None),
            Target = ShareDefault(read.Target, Target.AnyOneNode),
            Misfire = ShareDefault(read.Misfire, MisfirePolicy.Default),
            Retry = ShareDefault(read.Retry, RetryPolicy.None),
            Timeout = job.HasTimeout ? read.Timeout : null,
            StartsAt = job.HasStartsAt ? read.StartsAt : null,
            ExpiresAt = job.HasExpiresAt ? read.ExpiresAt : null,
            History = ShareDefault(read.History, HistoryPolicy.Default),
        };
    }

    [MapPropertyFromSource(nameof(JobDefinition.Schedule))]
    [UserMapping(Default = false)]
    private static partial JobDefinition Plain(Proto.JobDefinition proto);

    // Shares one instance of each default value, to save memory with 100,000 jobs.
    private static T ShareDefault<T>(T read, T shared)
        where T : class => read.Equals(shared) ? shared : read;

    private static string ScheduleText(Schedule schedule) => schedule is AfterSchedule ? "" : schedule.Text;

    private static Proto.After? ToAfterProto(Schedule schedule) => (schedule as AfterSchedule)?.ToProto();

    private static Schedule ReadSchedule(Proto.JobDefinition job)
    {
        if (job.After is { } after)
            return new AfterSchedule(
                after.Jobs.Read(ToJobId),
                RequireDefined((AfterOn)(int)after.On),
                RequireDefined((AfterJoin)(int)after.Join)
            );
        return ScheduleParser.Parse(job.Schedule, job.HasTimeZone ? job.TimeZone : null, ToJobId(job.Name));
    }

    public static partial Proto.After ToProto(this AfterSchedule model);

    public static partial Proto.Expectations ToProto(this Expectations model);

    public static partial RetryPolicy ToCore(this Proto.RetryPolicy proto);

    private static RetryPolicy Required(Proto.RetryPolicy? policy) => Require(policy).ToCore();

    private static HistoryPolicy Required(Proto.HistoryPolicy? policy) => Require(policy).ToCore();

    private static Proto.Expectations? ToProtoOrNull(Expectations expect) =>
        expect == Expectations.None ? null : expect.ToProto();

    private static Expectations ToCore(Proto.Expectations? expect) =>
        expect is null
            ? Expectations.None
            : new()
            {
                DoneBy = expect.HasDoneBy ? TimeOnly.FromTimeSpan(Duration(expect.DoneBy)) : null,
                TimeZone = expect.HasTimeZone ? expect.TimeZone : null,
                StartsWithin = expect.HasStartsWithin ? Duration(expect.StartsWithin) : null,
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
                KeepFiringFor = alerts.HasKeepFiringFor ? Duration(alerts.KeepFiringFor) : null,
            };

    private static long SinceMidnight(TimeOnly time) => Millis(time.ToTimeSpan());

    private static long FixedOrZero(RunLength length) => Millis(length.Fixed ?? TimeSpan.Zero);

    private static RunLength ToRunLength(long millis) =>
        millis == 0 ? RunLength.Usual : new RunLength(Duration(millis));

    private static Target ToCore(this Proto.Target? target)
    {
        Require(target);
        return new Target(target.Tags.Read(), target.HasNodes ? target.Nodes : null)
        {
            Place = RequireDefined((PlacementPolicy)(int)target.Place),
            Wait = target.HasWait ? Duration(target.Wait) : null,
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
        Require(work).KindCase switch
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
        Plain(work) with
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
    private static partial ShellWork Plain(Proto.ShellWork proto);

    private static HttpWork ToCore(this Proto.HttpWork work) =>
        Plain(work) with
        {
            Body = work.HasBody ? work.Body : null,
            ExpectedBody = work.HasExpectedBody ? work.ExpectedBody : null,
            Remark = work.HasRemark ? work.Remark : null,
        };

    [UserMapping(Default = false)]
    private static partial HttpWork Plain(Proto.HttpWork proto);

    private static HttpTls ToCore(Proto.HttpTls? tls)
    {
        Require(tls);
        var caFile = tls.HasCaFile ? tls.CaFile : null;
        var certificateFile = tls.HasCertificateFile ? tls.CertificateFile : null;
        var keyFile = tls.HasKeyFile ? tls.KeyFile : null;
        return new(tls.SkipVerify, caFile, certificateFile, keyFile);
    }

    private static Proto.OverlapPolicy Convert(OverlapPolicy word) => (Proto.OverlapPolicy)(int)RequireDefined(word);

    private static OverlapPolicy Convert(Proto.OverlapPolicy word) => RequireDefined((OverlapPolicy)(int)word);

    private static Proto.CatchUp Convert(CatchUp word) => (Proto.CatchUp)(int)RequireDefined(word);

    private static CatchUp Convert(Proto.CatchUp word) => RequireDefined((CatchUp)(int)word);

    private static Proto.OnLost Convert(OnLost word) => (Proto.OnLost)(int)RequireDefined(word);

    private static OnLost Convert(Proto.OnLost word) => RequireDefined((OnLost)(int)word);

    private static Proto.OnExcluded Convert(OnExcluded word) => (Proto.OnExcluded)(int)RequireDefined(word);

    private static OnExcluded Convert(Proto.OnExcluded word) => RequireDefined((OnExcluded)(int)word);

    private static Proto.OutputPlace Convert(OutputPlace word) => (Proto.OutputPlace)(int)RequireDefined(word);

    private static Proto.Placement Convert(PlacementPolicy word) => (Proto.Placement)(int)RequireDefined(word);

    private static Proto.InputKind Convert(InputKind word) => (Proto.InputKind)(int)RequireDefined(word);

    private static Proto.AfterOn Convert(AfterOn word) => (Proto.AfterOn)(int)RequireDefined(word);

    private static Proto.AfterJoin Convert(AfterJoin word) => (Proto.AfterJoin)(int)RequireDefined(word);
}
