using Dcron.Api.Description;
using Dcron.Api.Http;
using Dcron.Api.Views;
using Dcron.Application.Calendars;
using Dcron.Core.Rules;
using Microsoft.Net.Http.Headers;

namespace Dcron.Api.Native;

internal static class CalendarsApi
{
    public static void Map(IEndpointRouteBuilder api)
    {
        api.MapGet("/calendars", ListAsync)
            .Needs(Right.See)
            .Describe("listCalendars", "Lists all calendars by name, without their dates.")
            .ReturnsList("CalendarSummary");
        api.MapPut("/calendars/{name}", PutAsync)
            .Needs(Right.EditAll)
            .Describe(
                "putCalendar",
                """
                Creates or replaces a calendar. Returns once every partition has stored it and newly excluded executions have been withdrawn from the
                nodes. A cluster can have up to 300 calendars with 50,000 dates in total.
                """
            )
            .WithBody("CalendarDocument")
            .Returns(200, "Calendar")
            .Returns(201, "Calendar", "The calendar was created.")
            .ReturnsProblems(ProblemKind.CalendarRefused, ProblemKind.CalendarNotFound);
        api.MapGet("/calendars/{name}", ShowAsync)
            .Needs(Right.See)
            .Describe("showCalendar", "Returns the calendar document.")
            .Returns(200, "Calendar")
            .ReturnsProblems(ProblemKind.CalendarNotFound);
        api.MapDelete("/calendars/{name}", DeleteAsync)
            .Needs(Right.EditAll)
            .Describe("deleteCalendar", "Deletes the calendar. Rejected if any job refers to it.")
            .Returns(200, "JobDeleted")
            .ReturnsProblems(ProblemKind.CalendarNotFound, ProblemKind.CalendarRefused);
        api.MapPost("/calendars/{name}:import", ImportAsync)
            .Needs(Right.EditAll)
            .Describe(
                "importCalendar",
                """
                Replaces the calendar's dates with the days in an iCalendar file, and creates the calendar if it does not exist. Yearly days, weekly
                days and windows are kept. Recurring events are expanded from 1 January of the current year. Events with a time of day and cancelled
                events are skipped and counted.
                """
            )
            .WithParameters(
                Parameter.Number(
                    "years",
                    "How many years ahead to expand recurring events.",
                    CalendarImport.DefaultYears,
                    1,
                    CalendarImport.MaxYears
                )
            )
            .WithBody("Icalendar", "text/calendar")
            .Returns(200, "Calendar")
            .Returns(201, "Calendar", "The calendar was created.")
            .ReturnsProblems(ProblemKind.CalendarRefused, ProblemKind.CalendarNotFound);
        api.MapGet("/calendars/{name}/preview", PreviewAsync)
            .Needs(Right.See)
            .Describe("previewCalendar", "Lists the days and windows that the calendar excludes.")
            .WithParameters(
                Parameter.Time("from", "Start of the time range. Defaults to now.", "2026-11-24T07:00:00Z"),
                Parameter.Time(
                    "to",
                    "End of the time range, at most 4000 days after `from`. Defaults to a year after `from`.",
                    "2026-12-31T00:00:00Z"
                ),
                Parameter.FreeText(
                    "timezone",
                    "The time zone to use if the calendar has none. Defaults to UTC.",
                    "Europe/Berlin"
                )
            )
            .Returns(200, "CalendarPreview")
            .ReturnsProblems(ProblemKind.CalendarNotFound);
    }

    private static async Task<IResult> ListAsync(HttpContext http, IDcronClient client)
    {
        if (QueryReader.ValidateNoParameters(http.Request) is { } refusal)
            return refusal;
        var calendars = await client.ListCalendarsAsync(http.RequestAborted);
        return JsonReply.CreateList(calendars.Select(calendar => calendar.ToResponse()));
    }

    private static async Task<IResult> PutAsync(HttpContext http, string name, IDcronClient client)
    {
        if (ValidateRequest(http, name, out var calendar) is { } refusal)
            return refusal;
        using var body = await JsonBody.ReadAsync(http.Request);
        if (body.Error is { } badBody)
            return badBody;
        if (!CalendarDocument.TryRead(body.Root, calendar, out var definition, out var problems))
            return ApiProblem.InvalidDocument(problems);

        var reply = await client.SendAsync(new CalendarCommand.Put(definition), http.RequestAborted);
        return await RespondWithCalendarAsync(http, client, calendar, reply, imported: null);
    }

    private static async Task<IResult> ShowAsync(HttpContext http, string name, IDcronClient client)
    {
        if (ValidateRequest(http, name, out var calendar) is { } refusal)
            return refusal;
        var found = await client.FindCalendarAsync(calendar, http.RequestAborted);
        return found is null ? ApiProblem.NotFound(calendar) : JsonReply.Create(found.ToResponse());
    }

    private static async Task<IResult> DeleteAsync(HttpContext http, string name, IDcronClient client)
    {
        if (ValidateRequest(http, name, out var calendar) is { } refusal)
            return refusal;
        if (await StringFieldsBody.ReadAsync(http.Request) is { Error: { } badBody })
            return badBody;

        var reply = await client.SendAsync(new CalendarCommand.Delete(calendar), http.RequestAborted);
        if (reply is not CalendarReply.Accepted accepted)
            return ToProblem(reply);
        return JsonReply.Create(new JobDeletedResponse(calendar.Value, accepted.Unreached, Warnings: []));
    }

    private static async Task<IResult> ImportAsync(
        HttpContext http,
        string name,
        IDcronClient client,
        TimeProvider clock
    )
    {
        if (!CalendarId.TryParse(name, out var calendar))
            return ApiProblem.InvalidCalendarName(name);
        var query = new QueryReader(http.Request, "years");
        var years = query.GetNumber("years", CalendarImport.DefaultYears, 1, CalendarImport.MaxYears);
        if (query.ValidationError is { } refusal)
            return refusal;
        var (file, badBody) = await ReadIcalAsync(http.Request);
        if (badBody is not null)
            return badBody;

        var (read, from, to) = CalendarImport.Read(file, years, clock);
        var reply = await client.SendAsync(new CalendarCommand.Import(calendar, read.Dates), http.RequestAborted);
        var imported = new ImportedDates(read.Dates.Count, from, to, read.TimedEventCount, read.CancelledEventCount);
        return await RespondWithCalendarAsync(http, client, calendar, reply, imported);
    }

    private static async Task<IResult> PreviewAsync(
        HttpContext http,
        string name,
        IDcronClient client,
        TimeProvider clock
    )
    {
        if (!CalendarId.TryParse(name, out var calendar))
            return ApiProblem.InvalidCalendarName(name);
        var query = new QueryReader(http.Request, "from", "to", "timezone");
        var from = query.GetTime("from") ?? clock.GetUtcNow();
        var to = query.GetTime("to") ?? from.AddYears(1);
        var zone = query.GetText("timezone");
        if (query.ValidationError is null && to < from)
            query.AddError("to", "must not be before 'from', which defaults to now");
        if (query.ValidationError is null && to - from > CalendarPreview.MaxRange)
            query.AddError("to", $"must not be more than {CalendarPreview.MaxRange.TotalDays:0} days after 'from'");
        if (query.ValidationError is { } refusal)
            return refusal;

        if (await client.FindCalendarAsync(calendar, http.RequestAborted) is not { } found)
            return ApiProblem.NotFound(calendar);
        if (CalendarPreview.Create(found, zone, from, to, out var problem) is { } preview)
            return JsonReply.Create(preview.ToResponse());
        query.AddError(problem!.Field, problem.Message, problem.Example);
        return query.ValidationError!;
    }

    private static ApiProblem? ValidateRequest(HttpContext http, string name, out CalendarId calendar) =>
        CalendarId.TryParse(name, out calendar)
            ? QueryReader.ValidateNoParameters(http.Request)
            : ApiProblem.InvalidCalendarName(name);

    private static async Task<IResult> RespondWithCalendarAsync(
        HttpContext http,
        IDcronClient client,
        CalendarId calendar,
        CalendarReply reply,
        ImportedDates? imported
    )
    {
        if (reply is not CalendarReply.Accepted accepted)
            return ToProblem(reply);
        if (await client.FindCalendarAsync(calendar, http.RequestAborted) is not { } found)
            return new ApiProblem(
                ProblemKind.CalendarNotFound,
                $"The change was applied, but calendar '{calendar}' has since been deleted."
            );

        var created = accepted.Change == JobChange.Created;
        if (created)
            http.Response.Headers.Location =
                http.Request.PathBase + "/api/calendars/" + Uri.EscapeDataString(calendar.Value);
        var response = found.ToResponse() with
        {
            Change = accepted.Change.ToApiName(),
            Unreached = accepted.Unreached,
            Imported = imported,
        };
        return JsonReply.Create(response, created ? StatusCodes.Status201Created : StatusCodes.Status200OK);
    }

    /// <exception cref="InvalidOperationException">The reply belongs to another command.</exception>
    private static ApiProblem ToProblem(CalendarReply reply) =>
        reply switch
        {
            CalendarReply.NotFound missing => ApiProblem.NotFound(missing.Calendar),
            CalendarReply.Refused refused => new ApiProblem(ProblemKind.CalendarRefused, refused.Reason),
            _ => throw new InvalidOperationException($"Unexpected reply {reply.GetType().Name} to this command."),
        };

    private static async Task<(byte[] File, ApiProblem? Refusal)> ReadIcalAsync(HttpRequest request)
    {
        var isCalendar =
            MediaTypeHeaderValue.TryParse(request.ContentType, out var type)
            && type.MediaType.Equals("text/calendar", StringComparison.OrdinalIgnoreCase);
        if (!isCalendar)
            return ([], Unsupported("Send an iCalendar file in UTF-8 with the header 'Content-Type: text/calendar'."));
        if (request.Headers.ContentEncoding.Count > 0)
            return ([], Unsupported("Content-Encoding is not supported; send the file uncompressed."));
        if (request.ContentLength > CalendarImport.MaxBytes || await JsonBody.ReadBytesAsync(request) is not { } bytes)
            return ([], JsonBody.CreateTooLargeProblem());
        return (bytes, null);

        static ApiProblem Unsupported(string detail) => new(ProblemKind.UnsupportedMediaType, detail);
    }
}
