using Dcron.Core.Calendars;
using Dcron.Core.Connectors;
using Dcron.Core.Nodes;
using Dcron.Core.Schedules;

namespace Dcron.Core.Definitions;

/// <summary>A storage format, and the feature that needs it.</summary>
/// <param name="Alternative">A remedy that avoids the format, or null.</param>
public sealed record FormatRequirement(StoreFormat Format, string Feature, string? Alternative = null);

/// <summary>Which storage format a job or a calendar needs.</summary>
public static class JobFormats
{
    /// <summary>The newest format that the job needs, or null if every store can hold it.</summary>
    public static FormatRequirement? FindRequirement(JobDefinition job) =>
        ForZone(job.Schedule.TimeZone)
        ?? ForZone(job.Expect.TimeZone)
        ?? Require(StoreFormat.V5, JobFields.RequiringStorageFormat5.FindFirstSetField(job))
        ?? Require(StoreFormat.V3, FindFeatureRequiringFormat3(job));

    public static FormatRequirement? FindRequirement(CalendarDefinition calendar) =>
        ForZone(calendar.TimeZone) ?? Require(StoreFormat.V3, FindFeatureRequiringFormat3(calendar));

    /// <summary>Names a feature of this job that release 0.2.0 cannot read, or returns null. The trash and earlier
    /// revisions store job documents, so a field counts even if the job's protobuf form is readable.</summary>
    internal static string? FindFeatureRequiringFormat3(JobDefinition job) =>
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
    internal static string? FindFeatureRequiringFormat3(CalendarDefinition calendar) =>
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

    private static FormatRequirement? Require(StoreFormat format, string? feature) =>
        feature is null ? null : new(format, feature);

    // Release 0.4.0 cannot replay a journal that names a zone which its machine lacks.
    private static FormatRequirement? ForZone(string? zone) =>
        TimeZones.GetStored(zone).IsMissingFromSystem
            ? new(
                StoreFormat.V5,
                $"a time zone that is not installed ({zone})",
                "install tzdata and tzdata-legacy on all nodes"
            )
            : null;
}
