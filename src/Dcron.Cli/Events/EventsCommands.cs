using System.CommandLine;
using System.Text.Json;
using Dcron.Cli.Commands;
using Dcron.Cli.Output;
using Dcron.Cli.Primitives;
using Dcron.Contracts.Responses;

namespace Dcron.Cli.Events;

internal static class EventsCommands
{
    public static Command Build(GlobalOptions options) => Noun.Of("events", "Streams cluster events.", Tail(options));

    private static Verb Tail(GlobalOptions options)
    {
        var type = new Option<string?>("--type", "-t") { Description = "Filter by event type, such as attempt-finished,node-gone.", HelpName = "TYPES" };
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
                if (most < 1) throw Failure.WrongCall($"--count must be at least 1, not {most}.");
                await FollowAsync(session, parsed.GetValue(type), await JobName.ResolveFilterAsync(parsed.GetValue(job), session, cancel), most, cancel);
            })
        { type, job, count };
    }

    /// <summary>Prints events as they arrive.</summary>
    /// <param name="most">The number of events after which to stop.</param>
    public static async Task FollowAsync(Session session, string? types, string? job, int most, CancellationToken cancel)
    {
        await foreach (var json in new EventFeed(last => session.Api.OpenEventsAsync(types, job, last, cancel), session.Terminal).ReadAsync(cancel))
        {
            var told = ResponseReader.Read<ClusterEvent>(json);
            session.Print(json, [told.ExecutionId ?? told.Job ?? told.Node ?? told.Type], () => session.Terminal.Out.WriteLine(Line(json)));
            session.Terminal.Out.Flush();
            if (--most == 0) return;
        }
    }

    internal static string Line(JsonElement json)
    {
        var told = ResponseReader.Read<ClusterEvent>(json);
        var attempt = $"{told.ExecutionId} on {told.Node}{(told.Attempt is 1 or null ? "" : $", attempt {told.Attempt}")}";
        var node = $"node {told.Node} ({told.Address})";
        var what = told.Type switch
        {
            "job-changed" => $"job {told.Job} was {told.Change}, revision {told.Revision}",
            "attempt-started" => $"{attempt} started",
            "attempt-finished" => $"{attempt}: {told.Outcome}",
            "due-times-skipped" => $"job {told.Job}: due times up to {told.Through?.Text()} were skipped: {StoredReason.Display(told.Reason)}",
            "node-up" => $"{node} is up",
            "node-gone" => $"{node} left the cluster",
            "term-began" => $"term {told.Term} began on node {told.Node}",
            "scheduler-silent" =>
                $"ALARM: {told.What} on node {told.Node} (term {told.Term}) is not responding; at least {told.DueMeanwhile} due times have passed",
            "missed" => "(some events were missed)",
            _ => json.GetRawText(),
        };
        return told.At is { } at ? $"{at.Text()}  {what}" : what;
    }
}
