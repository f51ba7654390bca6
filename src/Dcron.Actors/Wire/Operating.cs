using Dcron.Actors.Protocol;
using Dcron.Core.Executions;
using Dcron.Core.Health;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;
using static Dcron.Actors.Wire.Values;
using Drain = Dcron.Core.Nodes.Drain;

namespace Dcron.Actors.Wire;

/// <summary>What operators do to nodes, and see of them.</summary>
internal static class Operating
{
    public static Proto.Drains ToProto(this Drains drains) => new() { Term = drains.Term, Nodes = { drains.Nodes.Write(ToProto) } };

    public static Drains ToCore(this Proto.Drains drains) => new(drains.Term, drains.Nodes.Read(ToCore));

    public static Proto.Drain ToProto(this Drain drain) => new() { Node = drain.Node, Reason = drain.Reason, By = drain.By, At = Millis(drain.At) };

    public static Drain ToCore(this Proto.Drain drain) => new(drain.Node, drain.Reason, drain.By, Instant(drain.At));

    public static Proto.DrainNode ToProto(this DrainNode asked)
    {
        var proto = new Proto.DrainNode { Node = asked.Node, Reason = asked.Reason, By = asked.By };
        if (asked.At is { } at) proto.At = Millis(at);
        return proto;
    }

    public static DrainNode ToCore(this Proto.DrainNode asked) => new(asked.Node, asked.Reason, asked.By) { At = Instant(asked.HasAt, asked.At) };

    public static Proto.UndrainNode ToProto(this UndrainNode asked) => new() { Node = asked.Node };

    public static UndrainNode ToCore(this Proto.UndrainNode asked) => new(asked.Node);

    public static Proto.DrainAnswer ToProto(this DrainAnswer answer) => new() { Change = Word(answer.Change), Drain = answer.Drain?.ToProto() };

    public static DrainAnswer ToCore(this Proto.DrainAnswer answer) => new(Word(answer.Change), answer.Drain?.ToCore());

    public static Proto.AskAttempts ToProto(this AskAttempts asked)
    {
        var proto = new Proto.AskAttempts { Most = asked.Max };
        if (asked.Job is { } job) proto.Job = job.Value;
        return proto;
    }

    public static AskAttempts ToCore(this Proto.AskAttempts asked) => new(asked.Most) { Job = asked.HasJob ? JobId.Of(asked.Job) : null };

    public static Proto.NodeAttempts ToProto(this NodeAttempts attempts)
    {
        var proto = new Proto.NodeAttempts { Items = { attempts.Items.Write(ToProto) }, Running = attempts.Running };
        (proto.Queued, proto.Armed) = (attempts.Queued, attempts.Armed);
        if (attempts.WaitReason is { } reason) proto.WaitReason = reason;
        return proto;
    }

    public static NodeAttempts ToCore(this Proto.NodeAttempts attempts) =>
        new(attempts.Items.Read(ToCore), attempts.Running, attempts.Queued, attempts.Armed)
        {
            WaitReason = attempts.HasWaitReason ? attempts.WaitReason : null,
        };

    private static Proto.NodeAttempt ToProto(AttemptView attempt)
    {
        var startAt = attempt.StartAt ?? attempt.Id.Execution.Due;
        var proto = new Proto.NodeAttempt { Id = attempt.Id.ToProto(), State = attempt.State.Word(), StartAt = Millis(startAt) };
        if (attempt.StartedAt is { } started) proto.StartedAt = Millis(started);
        return proto;
    }

    private static AttemptView ToCore(Proto.NodeAttempt attempt) =>
        new(attempt.Id.ToCore(), State(attempt.State), Instant(attempt.StartAt), Instant(attempt.HasStartedAt, attempt.StartedAt), Result: null);

    public static Proto.Depart ToProto(this LeaveCluster asked) => new() { Rejoin = asked.Rejoin, Why = asked.Why };

    public static LeaveCluster ToCore(this Proto.Depart asked) => new(asked.Rejoin, asked.Why);

    public static Proto.DownNodes ToProto(this DownNodes asked) => new() { Nodes = { asked.Nodes }, Why = asked.Why };

    public static DownNodes ToCore(this Proto.DownNodes asked) => new([.. asked.Nodes], asked.Why);

    public static Proto.Departing ToProto(this Departing _) => new();

    public static Departing ToCore(this Proto.Departing _) => new();

    public static Proto.JournalView ToProto(this JournalView journal)
    {
        var proto = new Proto.JournalView { Id = journal.Id, SequenceNr = journal.SequenceNr, Snapshot = journal.Snapshot };
        if (journal.LastWrite is { } took) proto.LastWrite = Millis(took);
        return proto;
    }

    public static JournalView ToCore(this Proto.JournalView journal) =>
        new(journal.Id, journal.SequenceNr, journal.Snapshot, journal.HasLastWrite ? Duration(journal.LastWrite) : null);

    public static Proto.TermBegan ToProto(this TermView term) => new() { Term = term.Term, Node = term.Node, At = Millis(term.Since) };

    public static TermView ToView(this Proto.TermBegan term) => new(term.Term, term.Node, Instant(term.At));
}
