using System.Text.Json;
using Dcron.Cli.Primitives;
using Dcron.Core.Primitives;

namespace Dcron.Cli.Executions;

/// <summary>How an attempt is put in words.</summary>
internal static class AttemptText
{
    /// <summary>How it ended; while it has not, where it stands.</summary>
    public static string Outcome(JsonElement attempt) => attempt.Text("outcome") is { Length: > 0 } outcome ? outcome : attempt.Text("state");

    /// <summary>A time without what is below a second, which a table has no room for.</summary>
    public static string Second(JsonElement attempt, string member) => attempt.Time(member) is { } time ? Instants.Text(time) : "";

    public static string Cpu(JsonElement attempt) => attempt.Member("cpuMs") is { } millis ? $"{millis.GetDouble() / 1000:0.###}s" : "";

    public static string Memory(JsonElement attempt) => attempt.Member("peakMemoryBytes") is { } bytes ? $"{bytes.GetDouble() / (1 << 20):0.#}MiB" : "";

    /// <summary>From start to end, as <c>1.25 s</c>; empty while that is not known.</summary>
    public static string Took(JsonElement attempt) =>
        attempt.Time("startedAt") is { } started && attempt.Time("finishedAt") is { } finished ? $"{Math.Max(0, (finished - started).TotalSeconds):0.###}s" : "";
}
