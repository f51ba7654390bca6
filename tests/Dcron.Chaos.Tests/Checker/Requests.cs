using Dcron.Chaos.Operation;

namespace Dcron.Chaos.Tests.Checker;

/// <summary>Creates client calls that the methods of <see cref="EvidenceBuilder"/> cannot express.</summary>
internal static class Requests
{
    public static ClientCall Run(string suffix, double at, string? key = null, bool answered = true) =>
        new(CallKind.Run, "j", EvidenceBuilder.At(at), EvidenceBuilder.At(at + 0.2), answered)
        {
            Key = key,
            Execution = answered ? EvidenceBuilder.Id(at, suffix) : null,
        };

    public static ClientCall ForJobGroup(
        CallKind kind,
        double at,
        string? team = null,
        bool acknowledged = true,
        params string[] unreached
    ) =>
        new(kind, "", EvidenceBuilder.At(at), EvidenceBuilder.At(at + 0.2), acknowledged)
        {
            Team = team,
            Unreached = [.. unreached],
        };

    public static ClientCall Kill(double due, double at, params string[] nodes) =>
        new(CallKind.Kill, "j", EvidenceBuilder.At(at), EvidenceBuilder.At(at + 0.2), Acknowledged: true)
        {
            Execution = EvidenceBuilder.Id(due),
            Unreached = [.. nodes],
        };

    public static ClientCall Refused(CallKind kind, double at) =>
        new(kind, "j", EvidenceBuilder.At(at), EvidenceBuilder.At(at + 0.2), Acknowledged: false) { Refused = true };
}
