using System.Collections.Immutable;
using System.Text.Json;
using Dcron.Core.Changes;
using Dcron.Core.Definitions;
using Dcron.Core.Documents;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;

namespace Dcron.Core.Tests.Changes;

/// <summary>Builds jobs on a cluster of nodes a and b, at 12:10. JSON is written with single quotes.</summary>
internal static class ForecastSamples
{
    public static readonly DateTimeOffset Now = new(2026, 11, 24, 12, 10, 0, TimeSpan.Zero);

    /// <param name="when">A schedule, or <c>after a b</c> for a dependent job.</param>
    public static JobView Job(string name, string when, string more = "")
    {
        var time = when.Split(' ') is ["after", .. var parents]
            ? $"'after': {{'jobs': ['{string.Join("', '", parents)}']}}"
            : $"'schedule': '{when}'";
        var document = Json($"{time}, 'work': {{'kind': 'noop'}}{(more.Length > 0 ? ", " : "")}{more}");
        Assert.True(
            JobDocument.TryRead(document, JobId.Parse(name), out var job, out var problems),
            string.Join('\n', problems)
        );
        return new JobView(job, 1, Now, Now, null, Now, [], [], []);
    }

    public static JobEdit Edit(string members)
    {
        Assert.True(JobEdit.TryRead(Json(members), out var edit, out var problems), string.Join('\n', problems));
        return edit;
    }

    public static JsonElement Json(string members) => JsonElement.Parse($"{{{members.Replace('\'', '"')}}}");

    public static ForecastInput ClusterWith(params JobView[] jobs) =>
        ForecastInput.FromViews(jobs, [Node("a"), Node("b")], CalendarCatalogue.Empty, []);

    private static NodeView Node(string name) =>
        new(
            name,
            name,
            [NodeRoles.Executor],
            ImmutableSortedDictionary<string, string>.Empty.Add("host", name),
            NodeStatus.Up,
            0,
            0,
            0,
            null
        );
}
