using System.Buffers;

namespace Dcron.Api.Native.Bulk;

/// <summary>Streams a job export, one document per line.</summary>
/// <param name="calendars">Written before the jobs. Null exports only job documents, without pauses.</param>
internal sealed class ExportedJobs(
    IReadOnlyCollection<JobView> jobs,
    ImmutableArray<CalendarDefinition>? calendars,
    IReadOnlyList<string> omissionWarnings
) : IResult
{
    private const int JobsPerFlush = 500;

    public async Task ExecuteAsync(HttpContext httpContext)
    {
        var response = httpContext.Response;
        var cancel = httpContext.RequestAborted;
        response.ContentType = JobsBulkApi.NdjsonMediaType;
        if (omissionWarnings.Count > 0)
            response.Headers["X-Dcron-Note"] = omissionWarnings.ToArray();
        foreach (var calendar in calendars ?? [])
            WriteLine(response.BodyWriter, json => Write(json, calendar));
        foreach (var part in jobs.Chunk(JobsPerFlush))
        {
            foreach (var job in part)
                WriteLine(response.BodyWriter, json => Write(json, job));
            await response.BodyWriter.FlushAsync(cancel);
        }
    }

    private static void Write(Utf8JsonWriter json, CalendarDefinition calendar)
    {
        json.WriteStartObject(BulkJobApplier.CalendarPropertyName);
        CalendarDocument.Write(json, calendar);
        json.WriteEndObject();
    }

    private void Write(Utf8JsonWriter json, JobView job)
    {
        JobDocument.Write(json, job.Definition);
        if (calendars is not null && job.Pause is { } pause)
            JobDocument.WritePause(json, pause);
    }

    private static void WriteLine(IBufferWriter<byte> to, Action<Utf8JsonWriter> write)
    {
        using (var json = new Utf8JsonWriter(to, JobDocument.WriterOptions))
        {
            json.WriteStartObject();
            write(json);
            json.WriteEndObject();
        }

        to.Write("\n"u8);
    }
}
