using Dcron.Actors.Protocol;
using static Dcron.Actors.Wire.Values;

namespace Dcron.Actors.Wire;

// Membership, drains and node status.
internal static partial class WireMapper
{
    public static partial Proto.AskMembership ToProto(this AskMembership model);

    public static partial AskMembership ToCore(this Proto.AskMembership proto);

    public static partial Proto.MembershipSaid ToProto(this MembershipSaid model);

    public static partial MembershipSaid ToCore(this Proto.MembershipSaid proto);

    public static partial ListedNode ToCore(this Proto.ListedNode proto);

    public static partial ListChange ToCore(this Proto.ListChange proto);

    public static partial Drain ToCore(this Proto.Drain proto);

    public static partial Proto.Drains ToProto(this Drains model);

    public static partial Drains ToCore(this Proto.Drains proto);

    public static partial Proto.UndrainNode ToProto(this UndrainNode model);

    public static partial UndrainNode ToCore(this Proto.UndrainNode proto);

    public static partial Proto.DrainAnswer ToProto(this DrainAnswer model);

    public static partial DrainAnswer ToCore(this Proto.DrainAnswer proto);

    public static partial Proto.Depart ToProto(this LeaveCluster model);

    public static partial LeaveCluster ToCore(this Proto.Depart proto);

    public static partial Proto.DownNodes ToProto(this DownNodes model);

    public static partial DownNodes ToCore(this Proto.DownNodes proto);

    public static partial Proto.MemberReloaded ToProto(this MemberReloaded model);

    public static MemberReloaded ToCore(this Proto.MemberReloaded proto) =>
        new(ToIncarnation(proto.From), RequireNotNull(proto.Profile).ToCore());

    public static partial Proto.SchedulerBeat ToProto(this SchedulerBeat model);

    public static partial SchedulerBeat ToCore(this Proto.SchedulerBeat proto);

    public static Proto.Departing ToProto(this Departing _) => new();

    public static Departing ToCore(this Proto.Departing _) => new();

    public static partial Proto.NodeProfile ToProto(this NodeProfile model);

    public static NodeProfile ToCore(this Proto.NodeProfile profile) =>
        MapFieldsByName(profile) with
        {
            ReloadProblem = profile.HasReloadProblem ? profile.ReloadProblem : null,
            Exposure = profile.HasExposure ? profile.Exposure : null,
            CertificateProblem = profile.HasCertificateProblem ? profile.CertificateProblem : null,
        };

    [UserMapping(Default = false)]
    private static partial NodeProfile MapFieldsByName(Proto.NodeProfile proto);

    public static partial Proto.DrainNode ToProto(this DrainNode model);

    public static DrainNode ToCore(this Proto.DrainNode asked) =>
        new(asked.Node, asked.Reason, asked.By) { At = ToInstant(asked.HasAt, asked.At) };

    public static partial Proto.AskAttempts ToProto(this AskAttempts model);

    public static AskAttempts ToCore(this Proto.AskAttempts asked) =>
        new(asked.Max) { Job = asked.HasJob ? JobId.Parse(asked.Job) : null };

    public static partial Proto.NodeAttempts ToProto(this NodeAttempts model);

    public static NodeAttempts ToCore(this Proto.NodeAttempts attempts) =>
        MapFieldsByName(attempts) with
        {
            WaitReason = attempts.HasWaitReason ? attempts.WaitReason : null,
        };

    [UserMapping(Default = false)]
    private static partial NodeAttempts MapFieldsByName(Proto.NodeAttempts proto);

    private static Proto.NodeAttempt? ToNodeAttempt(AttemptView attempt)
    {
        var startAt = attempt.PlannedStartAt ?? attempt.Id.Execution.Due;
        var proto = new Proto.NodeAttempt
        {
            Id = attempt.Id.ToProto(),
            State = attempt.State.ToWireName(),
            StartAt = ToMillis(startAt),
        };
        if (attempt.StartedAt is { } started)
            proto.StartedAt = ToMillis(started);
        return proto;
    }

    private static AttemptView ToCore(Proto.NodeAttempt attempt) =>
        new(
            attempt.Id.ToCore(),
            ToAttemptState(attempt.State),
            ToInstant(attempt.StartAt),
            ToInstant(attempt.HasStartedAt, attempt.StartedAt),
            Result: null
        );

    public static JournalView ToCore(this Proto.JournalView journal)
    {
        TimeSpan? lastWrite = journal.HasLastWrite ? ToDuration(journal.LastWrite) : null;
        return new(journal.Id, journal.SequenceNr, journal.Snapshot, lastWrite);
    }

    private static Proto.TermBegan? ToProto(TermView term) =>
        new()
        {
            Term = term.Term,
            Node = term.Node,
            At = ToMillis(term.StartedAt),
        };

    public static TermView ToTermView(this Proto.TermBegan term) => new(term.Term, term.Node, ToInstant(term.At));

    [MapProperty(nameof(ExpectedDue.Due), nameof(ExpectedDue.Due), Use = nameof(ToUnixSeconds))]
    private static partial Proto.ExpectedDue? ToProto(ExpectedDue model);

    private static ExpectedDue ToCore(Proto.ExpectedDue expected)
    {
        var timeZone = expected.HasTimeZone ? expected.TimeZone : null;
        return new(ToJobId(expected.Job), ToDueTime(expected.Due), expected.Schedule, timeZone);
    }

    public static Proto.Roster? ToProto(this Roster roster)
    {
        if (roster.Changes.IsEmpty)
            return null;
        var proto = new Proto.Roster { Changes = { roster.Changes.ToProtoItems(ToProto) } };
        if (roster.KnownSince != DateTimeOffset.MinValue)
            proto.KnownSinceAt = ToMillis(roster.KnownSince);
        return proto;
    }

    public static Roster ToCore(this Proto.Roster? roster)
    {
        if (roster is null)
            return Roster.None;
        var changes = roster.Changes.ToCoreItems(ToCore);
        return new Roster(changes, roster.HasKnownSinceAt ? ToInstant(roster.KnownSinceAt) : DateTimeOffset.MinValue);
    }

    public static partial Proto.RosterChange ToProto(this RosterChange model);

    public static partial RosterChange ToCore(this Proto.RosterChange proto);

    public static partial Proto.AdoptingProcess ToProto(this AdoptingProcess model);

    public static partial AdoptingProcess ToCore(this Proto.AdoptingProcess proto);

    private static Proto.NodeStanding Convert(NodeStanding word) => (Proto.NodeStanding)(int)RequireDefined(word);

    private static NodeStanding Convert(Proto.NodeStanding word) => RequireDefined((NodeStanding)(int)word);

    private static int Convert(ListChangeKind word) => (int)RequireDefined(word);

    private static ListChangeKind ToListChangeKind(int number) => RequireDefined((ListChangeKind)number);

    private static Proto.Stalls ToProto(ImmutableArray<Stall> stalls) =>
        new() { Items = { stalls.ToProtoItems(ToProto) } };

    private static ImmutableArray<Stall> ToCore(Proto.Stalls stalls) => stalls.Items.ToCoreItems(ToCore);

    public static partial Proto.Stall ToProto(this Stall model);

    public static partial Stall ToCore(this Proto.Stall proto);

    public static partial SchedulerProblem ToCore(this Proto.SchedulerProblem proto);

    public static partial Proto.NodeRecord ToProto(this NodeRecord model);

    public static partial NodeRecord ToCore(this Proto.NodeRecord proto);

    public static partial Proto.NodeRecordEntry ToProto(this NodeRecordEntry model);

    public static partial NodeRecordEntry ToCore(this Proto.NodeRecordEntry proto);

    public static partial Proto.RetireNode ToProto(this RetireNode model);

    public static partial RetireNode ToCore(this Proto.RetireNode proto);

    public static partial Proto.RetireAnswer ToProto(this RetireAnswer model);

    public static partial RetireAnswer ToCore(this Proto.RetireAnswer proto);

    private static Proto.NodeRecords ToProto(ImmutableArray<NodeRecord> records) =>
        new() { Items = { records.ToProtoItems(ToProto) } };

    private static ImmutableArray<NodeRecord> ToCore(Proto.NodeRecords records) => records.Items.ToCoreItems(ToCore);

    private static int Convert(NodeState word) => (int)RequireDefined(word);

    private static NodeState ToNodeState(int number) => RequireDefined((NodeState)number);
}
