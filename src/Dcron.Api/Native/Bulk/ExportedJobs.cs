using System.Buffers;
using System.Collections.Immutable;
using System.Text.Json;
using Dcron.Application.Jobs;
using Dcron.Core.Calendars;
using Dcron.Core.Documents;
using Dcron.Core.Jobs;

namespace Dcron.Api.Native.Bulk;

/// <summary>Jobs, one document a line.</summary>
/// <param name="calendars">Come before them; null: only the jobs are wanted, and nothing but their documents.</param>
/// <param name="notes">What whoever reads it should know of what is not in it.</param>
internal sealed class ExportedJobs(IReadOnlyCollection<JobView> jobs, ImmutableArray<CalendarDefinition>? calendars, IReadOnlyList<string> notes) : IResult
{
    private const int AtOnce = 500;

    public async Task ExecuteAsync(HttpContext httpContext)
    {
        var (response, cancel) = (httpContext.Response, httpContext.RequestAborted);
        response.ContentType = JobsBulkApi.LinesType;
        if (notes.Count > 0) response.Headers["X-Dcron-Note"] = notes.ToArray();
        foreach (var calendar in calendars ?? []) WriteLine(response.BodyWriter, json => Write(json, calendar));
        foreach (var part in jobs.Chunk(AtOnce))
        {
            foreach (var job in part) WriteLine(response.BodyWriter, json => Write(json, job));
            await response.BodyWriter.FlushAsync(cancel);
        }
    }

    private static void Write(Utf8JsonWriter json, CalendarDefinition calendar)
    {
        json.WriteStartObject(JobsApply.CalendarMember);
        CalendarDocument.Write(json, calendar);
        json.WriteEndObject();
    }

    private void Write(Utf8JsonWriter json, JobView job)
    {
        JobDocument.Write(json, job.Definition);
        if (calendars is not null && job.Pause is { } pause) JobDocument.WritePause(json, pause);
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
