using Dcron.Actors.Protocol;
using static Dcron.Actors.Wire.Values;

namespace Dcron.Actors.Wire;

// Commands for jobs, pauses, and their replies.
internal static partial class WireMapper
{
    public static partial Proto.Accepted ToProto(this JobReply.Accepted model);

    public static partial JobReply.Accepted ToCore(this Proto.Accepted proto);

    public static partial Proto.RunAccepted ToProto(this JobReply.RunAccepted model);

    public static partial JobReply.RunAccepted ToCore(this Proto.RunAccepted proto);

    public static partial Proto.KillAccepted ToProto(this JobReply.KillAccepted model);

    public static partial JobReply.KillAccepted ToCore(this Proto.KillAccepted proto);

    public static partial Proto.NotFound ToProto(this JobReply.NotFound model);

    public static partial JobReply.NotFound ToCore(this Proto.NotFound proto);

    public static partial Proto.Refused ToProto(this JobReply.Refused model);

    public static partial JobReply.Refused ToCore(this Proto.Refused proto);

    public static partial Proto.JobDiffers ToProto(this JobReply.Changed model);

    public static partial JobReply.Changed ToCore(this Proto.JobDiffers proto);

    public static partial JobVersion ToCore(this Proto.JobVersion proto);

    public static partial Proto.PutJob ToProto(this JobCommand.Put model);

    public static JobCommand.Put ToCore(this Proto.PutJob command) =>
        new(command.Definition.ToCore())
        {
            Expected = command.Expected?.ToCore(),
            Paused = command.Paused?.ToCore(),
            Restores = command.Restores?.ToCore(),
            Saved = ToCoreWithDefinition(command.Saved, command.Definition),
            CatchesUp = command.CatchesUp,
        };

    public static partial Proto.DeleteJob ToProto(this JobCommand.Delete model);

    public static JobCommand.Delete ToCore(this Proto.DeleteJob command) =>
        new(ToJobId(command.Job)) { Expected = command.Expected?.ToCore() };

    public static partial Proto.ResumeJob ToProto(this JobCommand.Resume model);

    public static JobCommand.Resume ToCore(this Proto.ResumeJob command) =>
        new(ToJobId(command.Job)) { SkipsMissed = command.SkipsMissed };

    public static partial Proto.CancelBackfill ToProto(this JobCommand.CancelBackfill model);

    public static JobCommand.CancelBackfill ToCore(this Proto.CancelBackfill command) => new(ToJobId(command.Job));

    public static partial Proto.RestartTally ToProto(this JobCommand.ResetCounters model);

    public static JobCommand.ResetCounters ToCore(this Proto.RestartTally command) => new(ToJobId(command.Job));

    public static partial Proto.ResetClock ToProto(this JobCommand.ResetClock model);

    public static JobCommand.ResetClock ToCore(this Proto.ResetClock command) => new(ToJobId(command.Job));

    public static partial Proto.RunJob ToProto(this JobCommand.Run model);

    public static JobCommand.Run ToCore(this Proto.RunJob command) =>
        new(ToJobId(command.Job), command.Suffix)
        {
            Force = command.Force,
            Overrides = ToCoreOrNone(command.Overrides),
            By = command.By,
            InPlaceOf = command.InPlaceOf?.ToCore(),
        };

    public static Proto.MarkSucceeded ToProto(this JobCommand.MarkSucceeded mark)
    {
        var proto = new Proto.MarkSucceeded
        {
            InPlaceOf = mark.ReplacedExecution.ToProto(),
            Suffix = mark.Suffix,
            Reason = mark.Reason,
            By = mark.RequestedBy,
            BackfillId = mark.BackfillId,
        };
        if (mark.LatestCheckedResultAt is { } through)
            proto.CheckedThrough = ToMillis(through);
        return proto;
    }

    public static JobCommand.MarkSucceeded ToCore(this Proto.MarkSucceeded mark) =>
        new(mark.InPlaceOf.ToCore(), mark.Suffix, mark.Reason)
        {
            RequestedBy = mark.By,
            BackfillId = mark.BackfillId,
            LatestCheckedResultAt = mark.HasCheckedThrough ? ToInstant(mark.CheckedThrough) : null,
        };

    public static partial Proto.KillExecution ToProto(this JobCommand.Kill model);

    public static JobCommand.Kill ToCore(this Proto.KillExecution command) =>
        new(command.Execution.ToCore(), command.Reason);

    public static Proto.BackfillJob ToProto(this JobCommand.Backfill command) =>
        new()
        {
            Job = command.Job.Value,
            Id = command.Id,
            Revision = command.Revision,
            From = ToMillis(command.From),
            To = ToMillis(command.To),
            Due = { command.DueTimes.ToProtoItems(ToDueSeconds) },
            MaxParallel = command.MaxParallel,
        };

    public static JobCommand.Backfill ToCore(this Proto.BackfillJob command) =>
        new(
            ToJobId(command.Job),
            command.Id,
            command.Revision,
            ToInstant(command.From),
            ToInstant(command.To),
            command.Due.ToCoreItems(ToDueTime),
            command.MaxParallel
        );

    // Most runs have no overrides, and then the field is omitted.
    public static Proto.RunOverrides? ToProto(this RunOverrides? overrides) =>
        overrides is null or { IsEmpty: true }
            ? null
            : new()
            {
                Environment = { overrides.Environment },
                Arguments = { overrides.Arguments },
                SecretInputs = { overrides.SecretInputs },
                Nodes = { overrides.Nodes },
            };

    public static RunOverrides? ToCore(this Proto.RunOverrides? overrides) =>
        overrides is null
            ? null
            : new RunOverrides(overrides.Environment.ToCoreItems(), [.. overrides.Arguments])
            {
                SecretInputs = [.. overrides.SecretInputs],
                Nodes = [.. overrides.Nodes],
            };

    private static Proto.RunOverrides? ToProtoOrNull(RunOverrides overrides) => overrides.ToProto();

    private static RunOverrides ToCoreOrNone(Proto.RunOverrides? overrides) => overrides.ToCore() ?? RunOverrides.None;

    public static partial Proto.RunRequest? ToProto(this RunRequest? model);

    public static RunRequest? ToCore(this Proto.RunRequest? request)
    {
        if (request is null)
            return null;
        return new RunRequest(request.Forced, ToCoreOrNone(request.Overrides))
        {
            By = request.By,
            InPlaceOf = request.HasInPlaceOf ? request.InPlaceOf : null,
        };
    }

    public static partial Proto.PauseRules ToProto(this PauseRules model);

    public static partial PauseRules ToCore(this Proto.PauseRules proto);

    public static partial Proto.LiftPause ToProto(this LiftPause model);

    public static partial LiftPause ToCore(this Proto.LiftPause proto);

    public static partial Proto.PauseAnswer ToProto(this PauseAnswer model);

    public static partial PauseAnswer ToCore(this Proto.PauseAnswer proto);

    public static partial JobLabel ToCore(this Proto.JobLabel proto);

    public static partial Proto.Pause ToProto(this Pause model);

    public static Pause ToCore(this Proto.Pause pause) =>
        MapFieldsByName(pause) with
        {
            Until = ToInstant(pause.HasUntil, pause.Until),
            Rule = pause.HasRule ? pause.Rule : null,
        };

    [UserMapping(Default = false)]
    private static partial Pause MapFieldsByName(Proto.Pause proto);

    public static partial Proto.PauseJob ToProto(this JobCommand.Pause model);

    public static JobCommand.Pause ToCore(this Proto.PauseJob command) =>
        new(ToJobId(command.Job), command.Reason)
        {
            By = command.By,
            Until = ToInstant(command.HasUntil, command.Until),
            OnlyExtends = command.OnlyExtends,
        };

    public static PauseRule ToCore(this Proto.PauseRule rule) =>
        new(rule.Label?.ToCore(), rule.Reason, rule.By, ToInstant(rule.At), ToInstant(rule.HasUntil, rule.Until))
        {
            ByAdministrator = rule.ByAdministrator,
        };

    public static partial Proto.SetPause ToProto(this SetPause model);

    public static SetPause ToCore(this Proto.SetPause command) =>
        MapFieldsByName(command) with
        {
            At = ToInstant(command.HasAt, command.At),
            Until = ToInstant(command.HasUntil, command.Until),
        };

    [UserMapping(Default = false)]
    private static partial SetPause MapFieldsByName(Proto.SetPause proto);
}
