using Dcron.Core.Calendars;
using Dcron.Core.Connectors;
using Dcron.Core.Schedules;

namespace Dcron.Core.Definitions;

/// <summary>Which storage format a job or a calendar needs.</summary>
public static class JobFormats
{
    /// <summary>
    /// Names a feature of this job that release 0.2.0 cannot read, or returns null. The trash and earlier revisions
    /// store job documents, so a field counts even if the job's protobuf form is readable.
    /// </summary>
    public static string? FindFormat3Feature(JobDefinition job) =>
        job.Work switch
        {
            ConnectorWork { NewerFields: [var field, ..] } => $"work.{field.Name}",
            ConnectorWork { Connector: ConnectorKind.RabbitMq } work when work.Text("routingKey") is "" =>
                "an empty work.routingKey",
            _ when job.Inputs.Any(input => input.Kind == InputKind.Secret) => "a secret input",
            _ when FindFormat3Syntax(job.Schedule) is { } syntax => syntax,
            _ => JobFields.Format3.FindFirstSetField(job),
        };

    /// <summary>The same check for a calendar, which stores the schedules of its windows as text.</summary>
    public static string? FindFormat3Feature(CalendarDefinition calendar) =>
        FindFormat3Syntax(calendar.Windows.Select(window => window.Start));

    private static string? FindFormat3Syntax(IEnumerable<Schedule> schedules) =>
        schedules.Select(FindFormat3Syntax).FirstOrDefault(syntax => syntax is not null);

    private static string? FindFormat3Syntax(Schedule schedule) =>
        schedule switch
        {
            UnionSchedule union => FindFormat3Syntax(union.Parts),
            AnchoredSchedule => "a schedule with '@every ... from'",
            CronSchedule when HashRanges.OccurIn(schedule.Text) => "a schedule with 'H(a-b)'",
            _ => null,
        };
}
