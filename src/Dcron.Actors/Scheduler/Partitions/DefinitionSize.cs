using Dcron.Core.Connectors;
using Dcron.Core.Jobs;
using Dcron.Core.Work;

namespace Dcron.Actors.Scheduler.Partitions;

/// <summary>How many characters a definition or its work holds, roughly: for bounds of messages, since one job may be as large as a thousand others.</summary>
internal static class DefinitionSize
{
    private const int Fixed = 200;

    public static int Of(JobDefinition job) => Fixed + job.Description.Length + Of(job.Labels) + Of(job.Foreign) + Of(job.Work);

    public static int Of(WorkSpec work) => work switch
    {
        ShellWork x => Of(x.Command) + Of(x.Stdin) + Of(x.Environment) + x.Arguments.Sum(Of),
        HttpWork x => Of(x.Url) + Of(x.Body) + Of(x.ExpectedBody) + Of(x.Headers),
        ConnectorWork x => Of(x.Fields),
        ForeignWork x => Of(x.Config) + Of(x.Reason),
        _ => 0,
    };

    private static int Of(string? text) => text?.Length ?? 0;

    private static int Of(IReadOnlyDictionary<string, string> map) => map.Count == 0 ? 0 : map.Sum(entry => entry.Key.Length + entry.Value.Length);
}
