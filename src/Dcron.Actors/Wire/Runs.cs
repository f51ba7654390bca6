using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;
using static Dcron.Actors.Wire.Values;

namespace Dcron.Actors.Wire;

/// <summary>What belongs to runs by hand.</summary>
internal static class Runs
{
    public static Proto.JobInput ToProto(JobInput input)
    {
        var kind = (Proto.InputKind)(int)Known(input.Kind);
        var proto = new Proto.JobInput { Name = input.Name, Kind = kind, Choices = { input.Choices }, Description = input.Description };
        if (input.Default is { } value) proto.DefaultValue = value;
        return proto;
    }

    public static JobInput ToCore(Proto.JobInput input) => new(input.Name, Known((InputKind)(int)input.Kind))
    {
        Choices = [.. input.Choices],
        Default = input.HasDefaultValue ? input.DefaultValue : null,
        Description = input.Description,
    };

    // Most runs change nothing of their job's work, and then nothing is written.
    public static Proto.RunOverrides? ToProto(this RunOverrides? overrides) =>
        overrides is null or { IsEmpty: true }
            ? null
            : new() { Environment = { overrides.Environment }, Arguments = { overrides.Arguments }, SecretInputs = { overrides.SecretInputs } };

    public static RunOverrides? ToCore(this Proto.RunOverrides? overrides) =>
        overrides is null ? null : new RunOverrides(overrides.Environment.Read(), [.. overrides.Arguments]) { SecretInputs = [.. overrides.SecretInputs] };

    public static Proto.RunRequest? ToProto(this RunRequest? request)
    {
        if (request is null) return null;
        var proto = new Proto.RunRequest { Forced = request.Forced, Overrides = request.Overrides.ToProto(), By = request.By };
        if (request.InPlaceOf is { } place) proto.InPlaceOf = place;
        return proto;
    }

    public static RunRequest? ToCore(this Proto.RunRequest? request) =>
        request is null ? null : new RunRequest(request.Forced, request.Overrides.ToCore() ?? RunOverrides.None) { By = request.By, InPlaceOf = request.HasInPlaceOf ? request.InPlaceOf : null };

    public static Proto.RecentRun ToProto(RecentRun run, JobId job)
    {
        var proto = new Proto.RecentRun { Execution = run.Execution.ToProto(job), Fingerprint = run.Fingerprint };
        if (run.At != run.Execution.Due) proto.At = Millis(run.At);
        return proto;
    }

    public static RecentRun ToCore(Proto.RecentRun run, JobId job)
    {
        var read = new RecentRun(run.Execution.ToCore(job), run.Fingerprint);
        return run.HasAt ? read with { At = Instant(run.At) } : read;
    }
}
