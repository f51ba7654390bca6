using Dcron.Core.Connectors;

namespace Dcron.Core.Definitions;

/// <summary>Which storage format a job needs.</summary>
public static class JobFormats
{
    /// <summary>
    /// The feature of this job that release 0.2.0 cannot read, as a phrase for a message; null: there is none. The trash and the earlier
    /// revisions store job documents, so a field counts even if the job's protobuf form is readable.
    /// </summary>
    public static string? Format3Feature(JobDefinition job) => job.Work switch
    {
        ConnectorWork { NewerFields: [var field, ..] } => $"work.{field.Name}",
        ConnectorWork { Connector: ConnectorKind.RabbitMq } work when work.Text("routingKey") is "" => "an empty work.routingKey",
        _ when job.Inputs.Any(input => input.Kind == InputKind.Secret) => "a secret input",
        _ => JobFields.Format3.FirstSet(job),
    };
}
