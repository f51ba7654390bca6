using Dcron.Cli.Commands;
using Dcron.Cli.Output;
using Dcron.Cli.Primitives;

namespace Dcron.Cli.Events;

internal static class EventsCommands
{
    public static Command Build(GlobalOptions options) =>
        CommandGroup.Create("events", "Streams cluster events.", BuildTailVerb(options));

    private static Verb BuildTailVerb(GlobalOptions options)
    {
        var type = new Option<string?>("--type", "-t")
        {
            Description = "Filter by event type, such as attempt-finished,node-gone.",
            HelpName = "TYPES",
        };
        var job = new Option<string?>("--job", "-j") { Description = "Filter by job.", HelpName = "NAME" };
        var count = new Option<int?>("--count", "-n") { Description = "Exit after this many events.", HelpName = "N" };
        return new Verb(
            "tail",
            "Streams events until interrupted. With --output json, prints one event per line.",
            "dcron events tail --type attempt-finished --output json | jq 'select(.outcome == \"Failed\")'",
            options,
            async (parsed, session, cancel) =>
            {
                var most = parsed.GetValue(count) ?? int.MaxValue;
                if (most < 1)
                    throw Failure.CreateUsageError($"--count must be at least 1, not {most}.");
                var name = await JobName.ResolveFilterAsync(parsed.GetValue(job), session, cancel);
                await StreamEventsAsync(session, parsed.GetValue(type), name, most, cancel);
            }
        )
        {
            type,
            job,
            count,
        };
    }

    /// <summary>Prints events as they arrive.</summary>
    /// <param name="maxEvents">The number of events after which to stop.</param>
    public static async Task StreamEventsAsync(
        Session session,
        string? types,
        string? job,
        int maxEvents,
        CancellationToken cancel
    )
    {
        var feed = new EventFeed(last => session.Api.OpenEventsAsync(types, job, last, cancel), session.Terminal);
        await foreach (var json in feed.ReadAsync(cancel))
        {
            var clusterEvent = ResponseReader.Read<ClusterEvent>(json);
            var name = clusterEvent.ExecutionId ?? clusterEvent.Job ?? clusterEvent.Node ?? clusterEvent.Type;
            session.Print(json, [name], () => session.Terminal.Out.WriteLine(FormatEvent(json)));
            session.Terminal.Out.Flush();
            if (--maxEvents == 0)
                return;
        }
    }

    internal static string FormatEvent(JsonElement json)
    {
        var clusterEvent = ResponseReader.Read<ClusterEvent>(json);
        var attempt =
            $"{clusterEvent.ExecutionId} on {clusterEvent.Node}{(clusterEvent.Attempt is 1 or null ? "" : $", attempt {clusterEvent.Attempt}")}";
        var node = $"node {clusterEvent.Node} ({clusterEvent.Address})";
        var what = clusterEvent.Type switch
        {
            "job-changed" => $"job {clusterEvent.Job} was {clusterEvent.Change}, revision {clusterEvent.Revision}",
            "attempt-started" => $"{attempt} started",
            "attempt-finished" => $"{attempt}: {clusterEvent.Outcome}",
            "due-times-skipped" =>
                $"job {clusterEvent.Job}: due times up to {clusterEvent.Through?.ToDisplayText()} were skipped: {StoredReason.ToDisplayText(clusterEvent.Reason)}",
            "node-up" => $"{node} is up",
            "node-gone" => $"{node} left the cluster",
            "term-began" => $"term {clusterEvent.Term} began on node {clusterEvent.Node}",
            "scheduler-silent" =>
                $"ALARM: {clusterEvent.What} on node {clusterEvent.Node} (term {clusterEvent.Term}) is not responding; at least {clusterEvent.DueMeanwhile} due times have passed",
            "missed" => "(some events were missed)",
            _ => json.GetRawText(),
        };
        return clusterEvent.At is { } at ? $"{at.ToDisplayText()}  {what}" : what;
    }
}
