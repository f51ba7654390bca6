using Dcron.Core.Connectors;
using Dcron.Core.Definitions;
using Dcron.Core.Nodes;
using Dcron.Core.Schedules;
using Dcron.Core.Work;
using static Dcron.Actors.Wire.Values;

namespace Dcron.Actors.Wire;

/// <summary>A job as its user wrote it.</summary>
internal static class Definitions
{
    public static Proto.JobDefinition ToProto(this JobDefinition job)
    {
        var proto = new Proto.JobDefinition
        {
            Name = job.Name.Value,
            Description = job.Description,
            Labels = { job.Labels },
            Owner = new Proto.Owner { Name = job.Owner.Name, Email = job.Owner.Email },
            Schedule = job.Schedule is AfterSchedule ? "" : job.Schedule.Text,
            Work = job.Work.ToProto(),
            Inputs = { job.Inputs.Write(Runs.ToProto) },
            Target = job.Target.ToProto(),
            Overlap = (Proto.OverlapPolicy)(int)Known(job.Overlap),
            Misfire = new Proto.MisfirePolicy { Policy = (Proto.CatchUp)(int)Known(job.Misfire.Policy), Window = Millis(job.Misfire.Window) },
            Retry = job.Retry.ToProto(),
            KillGrace = Millis(job.KillGrace),
            OnLost = (Proto.OnLost)(int)Known(job.OnLost),
            Ephemeral = job.Ephemeral,
            Priority = job.Priority,
            History = job.History.ToProto(),
            Foreign = { job.Foreign },
            Calendars = { job.Calendars.Write(name => name.Value) },
            OnExcluded = (Proto.OnExcluded)(int)Known(job.OnExcluded),
            IgnoreBlackouts = job.IgnoreBlackouts,
            Jitter = Millis(job.Jitter),
            CopyOutput = { job.CopyOutput.Write(ToProto) },
            Expect = job.Expect == Expectations.None ? null : Write(job.Expect),
        };
        if (job.Schedule is AfterSchedule after) proto.After = after.ToProto();
        if (job.Schedule.TimeZone is { } zone) proto.TimeZone = zone;
        if (job.Timeout is { } timeout) proto.Timeout = Millis(timeout);
        if (job.StartsAt is { } starts) proto.StartsAt = Millis(starts);
        if (job.ExpiresAt is { } expires) proto.ExpiresAt = Millis(expires);
        return proto;
    }

    public static JobDefinition ToCore(this Proto.JobDefinition? job)
    {
        Require(job);
        Require(job.Owner);
        Require(job.Misfire);
        var name = Job(job.Name);
        return new JobDefinition
        {
            Name = name,
            Description = job.Description,
            Labels = job.Labels.Read(),
            Owner = Usual(new Owner(job.Owner.Name, job.Owner.Email), Owner.None),
            Schedule = job.After is not null ? job.After.ToCore() : ScheduleParser.Parse(job.Schedule, job.HasTimeZone ? job.TimeZone : null, name),
            Work = job.Work.ToCore(),
            Inputs = job.Inputs.Read(Runs.ToCore),
            Target = Usual(job.Target.ToCore(), Target.AnyOneNode),
            Overlap = Known((OverlapPolicy)(int)job.Overlap),
            Misfire = Usual(new MisfirePolicy(Known((CatchUp)(int)job.Misfire.Policy), Duration(job.Misfire.Window)), MisfirePolicy.Default),
            Retry = Usual(job.Retry.ToCore(), RetryPolicy.None),
            Timeout = job.HasTimeout ? Duration(job.Timeout) : null,
            KillGrace = Duration(job.KillGrace),
            OnLost = Known((OnLost)(int)job.OnLost),
            StartsAt = Instant(job.HasStartsAt, job.StartsAt),
            ExpiresAt = Instant(job.HasExpiresAt, job.ExpiresAt),
            Ephemeral = job.Ephemeral,
            Priority = job.Priority,
            History = Usual(job.History.ToCore(), HistoryPolicy.Default),
            Foreign = job.Foreign.Read(),
            Calendars = job.Calendars.Read(Calendars.Name),
            OnExcluded = Known((OnExcluded)(int)job.OnExcluded),
            IgnoreBlackouts = job.IgnoreBlackouts,
            Jitter = Duration(job.Jitter),
            CopyOutput = job.CopyOutput.Read(ToCore),
            Expect = job.Expect is null ? Expectations.None : Read(job.Expect),
        };
    }

    private static Proto.Expectations Write(Expectations expect)
    {
        var proto = new Proto.Expectations();
        if (expect.DoneBy is { } time) proto.DoneBy = Millis(time.ToTimeSpan());
        if (expect.TimeZone is { } zone) proto.TimeZone = zone;
        if (expect.StartsWithin is { } within) proto.StartsWithin = Millis(within);
        if (expect.RunsAtMost is { } most) proto.RunsAtMost = Millis(most.Fixed ?? TimeSpan.Zero);
        if (expect.RunsAtLeast is { } least) proto.RunsAtLeast = Millis(least.Fixed ?? TimeSpan.Zero);
        return proto;
    }

    private static Expectations Read(Proto.Expectations expect) => new()
    {
        DoneBy = expect.HasDoneBy ? TimeOnly.FromTimeSpan(Duration(expect.DoneBy)) : null,
        TimeZone = expect.HasTimeZone ? expect.TimeZone : null,
        StartsWithin = expect.HasStartsWithin ? Duration(expect.StartsWithin) : null,
        RunsAtMost = expect.HasRunsAtMost ? LengthOf(expect.RunsAtMost) : null,
        RunsAtLeast = expect.HasRunsAtLeast ? LengthOf(expect.RunsAtLeast) : null,
    };

    private static RunLength LengthOf(long millis) => millis == 0 ? RunLength.Usual : new RunLength(Duration(millis));

    // What most of a hundred thousand jobs have in common is in memory once.
    private static T Usual<T>(T read, T usual) where T : class => read.Equals(usual) ? usual : read;

    public static Proto.OutputCopy ToProto(this OutputCopy copy)
    {
        var proto = new Proto.OutputCopy { To = (Proto.OutputPlace)(int)Known(copy.To), InHistory = copy.InHistory, BodyOnly = copy.BodyOnly };
        if (copy.Folder is { } folder) proto.Folder = folder;
        return proto;
    }

    public static OutputCopy ToCore(this Proto.OutputCopy copy) => new(Known((OutputPlace)(int)copy.To), copy.HasFolder ? copy.Folder : null, copy.InHistory) { BodyOnly = copy.BodyOnly };

    public static Proto.WorkSpec ToProto(this WorkSpec work) => work switch
    {
        ShellWork shell => new Proto.WorkSpec { Shell = shell.ToProto() },
        HttpWork http => new Proto.WorkSpec { Http = http.ToProto() },
        NoopWork => new Proto.WorkSpec { Noop = new Proto.NoopWork() },
        ConnectorWork connector => connector.ToForeign().ToProto(),
        ForeignWork foreign => new Proto.WorkSpec { Foreign = new Proto.ForeignWork { Executor = foreign.Executor, Config = { foreign.Config }, Reason = foreign.Reason } },
        _ => throw Unknown("Work", work.Kind),
    };

    public static WorkSpec ToCore(this Proto.WorkSpec? work)
    {
        Require(work);
        return work.KindCase switch
        {
            Proto.WorkSpec.KindOneofCase.Shell => work.Shell.ToCore(),
            Proto.WorkSpec.KindOneofCase.Http => work.Http.ToCore(),
            Proto.WorkSpec.KindOneofCase.Noop => new NoopWork(),
            Proto.WorkSpec.KindOneofCase.Foreign =>
                ConnectorWork.From(new ForeignWork { Executor = work.Foreign.Executor, Config = work.Foreign.Config.Read(), Reason = work.Foreign.Reason }),
            _ => throw Unknown("Work", work.KindCase),
        };
    }

    private static Proto.Target ToProto(this Target target)
    {
        var proto = new Proto.Target { Tags = { target.Tags }, Place = (Proto.Placement)(int)Known(target.Place) };
        if (target.Wait is { } wait) proto.Wait = Millis(wait);
        if (target.Nodes is { } nodes) proto.Nodes = nodes;
        return proto;
    }

    private static Target ToCore(this Proto.Target? target)
    {
        Require(target);
        return new Target(target.Tags.Read(), target.HasNodes ? target.Nodes : null)
        {
            Place = Known((PlacementPolicy)(int)target.Place),
            Wait = target.HasWait ? Duration(target.Wait) : null,
        };
    }

    private static Proto.RetryPolicy ToProto(this RetryPolicy retry) =>
        new() { Attempts = retry.Attempts, Delay = Millis(retry.Delay), Backoff = retry.Backoff, MaxDelay = Millis(retry.MaxDelay), Jitter = retry.Jitter, OtherNode = retry.OtherNode };

    private static RetryPolicy ToCore(this Proto.RetryPolicy? retry)
    {
        Require(retry);
        return new RetryPolicy(retry.Attempts, Duration(retry.Delay), retry.Backoff, Duration(retry.MaxDelay)) { Jitter = retry.Jitter, OtherNode = retry.OtherNode };
    }

    private static Proto.ShellWork ToProto(this ShellWork work)
    {
        var proto = new Proto.ShellWork { Arguments = { work.Arguments }, Environment = { work.Environment }, MarkStderr = work.MarkStderr };
        if (work.Command is { } command) proto.Command = command;
        if (work.Shell is { } shell) proto.Shell = shell;
        if (work.WorkingDirectory is { } directory) proto.WorkingDirectory = directory;
        if (work.User is { } user) proto.User = user;
        if (work.Stdin is { } stdin) proto.Stdin = stdin;
        if (work.MemoryLimit is { } limit) proto.MemoryLimit = limit;
        if (work.OutputEncoding is { } encoding) proto.OutputEncoding = encoding;
        return proto;
    }

    private static ShellWork ToCore(this Proto.ShellWork work) => new()
    {
        Command = work.HasCommand ? work.Command : null,
        Arguments = [.. work.Arguments],
        Shell = work.HasShell ? work.Shell : null,
        WorkingDirectory = work.HasWorkingDirectory ? work.WorkingDirectory : null,
        Environment = work.Environment.Read(),
        User = work.HasUser ? work.User : null,
        Stdin = work.HasStdin ? work.Stdin : null,
        MemoryLimit = work.HasMemoryLimit ? work.MemoryLimit : null,
        OutputEncoding = work.HasOutputEncoding ? work.OutputEncoding : null,
        MarkStderr = work.MarkStderr,
    };

    private static Proto.HttpWork ToProto(this HttpWork work)
    {
        var proto = new Proto.HttpWork
        {
            Method = work.Method,
            Url = work.Url,
            Headers = { work.Headers },
            ExpectedStatus = { work.ExpectedStatus },
            AnyStatus = work.AnyStatus,
            Verbose = work.Verbose,
            Tls = new Proto.HttpTls { SkipVerify = work.Tls.SkipVerify },
        };
        if (work.Body is { } body) proto.Body = body;
        if (work.ExpectedBody is { } expected) proto.ExpectedBody = expected;
        if (work.Remark is { } remark) proto.Remark = remark;
        if (work.Tls.CaFile is { } ca) proto.Tls.CaFile = ca;
        if (work.Tls.CertificateFile is { } certificate) proto.Tls.CertificateFile = certificate;
        if (work.Tls.KeyFile is { } key) proto.Tls.KeyFile = key;
        return proto;
    }

    private static HttpWork ToCore(this Proto.HttpWork work)
    {
        var tls = work.Tls;
        Require(tls);
        return new HttpWork
        {
            Method = work.Method,
            Url = work.Url,
            Headers = work.Headers.Read(),
            Body = work.HasBody ? work.Body : null,
            ExpectedStatus = [.. work.ExpectedStatus],
            AnyStatus = work.AnyStatus,
            ExpectedBody = work.HasExpectedBody ? work.ExpectedBody : null,
            Verbose = work.Verbose,
            Remark = work.HasRemark ? work.Remark : null,
            Tls = new HttpTls(
                tls.SkipVerify,
                tls.HasCaFile ? tls.CaFile : null,
                tls.HasCertificateFile ? tls.CertificateFile : null,
                tls.HasKeyFile ? tls.KeyFile : null),
        };
    }
}
