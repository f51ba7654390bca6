using System.IO.Compression;
using Dcron.Application.Alerts;

namespace Dcron.Api.Metrics;

/// <summary>Streams the per-job series ahead of the exporter's response. The metrics library would hold each series and
/// the whole response in memory, which for a job costs almost as much as scheduling it.</summary>
internal static class JobSeriesWriter
{
    private const int ChunkLength = 16 * 1024;

    public static async Task ScrapeAsync(HttpContext http, JobMeters meters, RequestDelegate exporter)
    {
        var (response, body, cancel) = (http.Response, http.Response.Body, http.RequestAborted);
        var readings = await meters.ReadAsync(cancel);
        using var exported = new MemoryStream();
        response.Body = exported;
        try
        {
            await exporter(http);
        }
        finally
        {
            response.Body = body;
        }

        if (response.StatusCode != StatusCodes.Status200OK)
            return;

        // The exporter has negotiated the format and the compression.
        exported.Position = 0;
        var isOpenMetrics = response.ContentType?.Contains("openmetrics", StringComparison.Ordinal) == true;
        var isCompressed = response.Headers.ContentEncoding == "gzip";
        await using var compressing = isCompressed
            ? new GZipStream(body, CompressionLevel.Fastest, leaveOpen: true)
            : null;
        await using Stream rest = isCompressed ? new GZipStream(exported, CompressionMode.Decompress) : exported;
        await using (var writer = new StreamWriter(compressing ?? body, bufferSize: ChunkLength, leaveOpen: true))
            foreach (var chunk in JobGauge.All.SelectMany(gauge => FormatInChunks(gauge, readings, isOpenMetrics)))
                await writer.WriteAsync(chunk, cancel);
        await rest.CopyToAsync(compressing ?? body, cancel);
    }

    // Each chunk is valid until the next one is requested.
    private static IEnumerable<StringBuilder> FormatInChunks(
        JobGauge gauge,
        IReadOnlyList<JobReading> readings,
        bool isOpenMetrics
    )
    {
        var (name, series) = (gauge.PrometheusName, gauge.GetSeries(readings));
        if (!series.Any())
            yield break;
        var unit = isOpenMetrics && gauge.IsInSeconds ? $"# UNIT {name} seconds\n" : "";
        var text = new StringBuilder($"# TYPE {name} gauge\n{unit}# HELP {name} {gauge.Description}\n");
        foreach (var (value, labels) in series)
        {
            text.Append(name).Append($"{{otel_scope_name=\"{JobMeters.MeterName}\"");
            foreach (var label in labels)
                text.Append(CultureInfo.InvariantCulture, $",{label.Key}=\"{Escape((string)label.Value!)}\"");
            text.Append(CultureInfo.InvariantCulture, $"}} {value}\n");
            if (text.Length < ChunkLength)
                continue;
            yield return text;
            text.Clear();
        }

        yield return text;
    }

    private static string Escape(string value) =>
        value
            .Replace(@"\", @"\\", StringComparison.Ordinal)
            .Replace("\"", "\\\"", StringComparison.Ordinal)
            .Replace("\n", @"\n", StringComparison.Ordinal);
}
