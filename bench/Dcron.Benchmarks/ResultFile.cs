using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Dcron.Benchmarks;

/// <summary>Writes one JSON result file per run, under the working directory.</summary>
internal static class ResultFile
{
    private static readonly string OutputDirectory = Path.Combine("artifacts", "bench");

    private static readonly JsonSerializerOptions JsonOptions = new(JsonSerializerDefaults.Web)
    {
        WriteIndented = true,
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
        // Allow infinity, which is the duration reported for an event that never happened.
        NumberHandling = JsonNumberHandling.AllowNamedFloatingPointLiterals,
    };

    public static string Write(Machine machine, IReadOnlyList<string> nodeSettings, IReadOnlyList<Report> reports)
    {
        Directory.CreateDirectory(OutputDirectory);
        var at = TimeProvider.System.GetUtcNow();
        var path = Path.Combine(OutputDirectory, $"{at:yyyyMMdd'T'HHmmss'Z'}.json");
        File.WriteAllText(
            path,
            JsonSerializer.Serialize(
                new
                {
                    At = at,
                    Machine = machine,
                    NodeSettings = nodeSettings,
                    Scenarios = reports,
                },
                JsonOptions
            ) + "\n"
        );
        return path;
    }
}
