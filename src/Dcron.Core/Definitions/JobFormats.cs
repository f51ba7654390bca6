using Dcron.Core.Calendars;
using Dcron.Core.Connectors;
using Dcron.Core.Schedules;

namespace Dcron.Core.Definitions;

/// <summary>Which storage format a job or a calendar needs.</summary>
public static class JobFormats
{
    /// <summary>Names a feature of this job that release 0.2.0 cannot read, or returns null. The trash and earlier
    /// revisions store job documents, so a field counts even if the job's protobuf form is readable.</summary>
    public static string? FindFeatureRequiringFormat3(JobDefinition job) =>
        job.Work switch
        {
            ConnectorWork { VersionedFields: [var field, ..] } => $"work.{field.Name}",
            ConnectorWork { Connector: ConnectorKind.RabbitMq } work when work.Text("routingKey") is "" =>
                "an empty work.routingKey",
            _ when job.Inputs.Any(input => input.Kind == InputKind.Secret) => "a secret input",
            _ when FindSyntaxRequiringFormat3(job.Schedule) is { } syntax => syntax,
            _ => JobFields.RequiringStorageFormat3.FindFirstSetField(job),
        };

    /// <summary>Names a feature of this calendar that release 0.2.0 cannot read, or returns null. A calendar stores the
    /// schedules of its windows as text, so their syntax is checked.</summary>
    public static string? FindFeatureRequiringFormat3(CalendarDefinition calendar) =>
        FindSyntaxRequiringFormat3(calendar.Windows.Select(window => window.Start));

    private static string? FindSyntaxRequiringFormat3(IEnumerable<Schedule> schedules) =>
        schedules.Select(FindSyntaxRequiringFormat3).FirstOrDefault(syntax => syntax is not null);

    private static string? FindSyntaxRequiringFormat3(Schedule schedule) =>
        schedule switch
        {
            UnionSchedule union => FindSyntaxRequiringFormat3(union.Parts),
            AnchoredSchedule => "a schedule with '@every ... from'",
            CronSchedule when HashRanges.ContainsHashRange(schedule.Text) => "a schedule with 'H(a-b)'",
            _ => null,
        };
}
