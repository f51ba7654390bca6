using System.CommandLine;
using System.Text.Json;
using Dcron.Cli.Api;
using Dcron.Cli.Commands;
using Dcron.Cli.Primitives;

namespace Dcron.Cli.Events;

internal static class EventsCommands
{
    public static Command Build(GlobalOptions options) => Noun.Of("events", "Follows what happens in the cluster.", Tail(options));

    private static Verb Tail(GlobalOptions options)
    {
        var type = new Option<string?>("--type", "-t") { Description = "Only these types, such as attempt-finished,node-gone.", HelpName = "TYPES" };
        var job = new Option<string?>("--job", "-j") { Description = "Only what is about this job.", HelpName = "NAME" };
        var count = new Option<int?>("--count", "-n") { Description = "Stop after so many.", HelpName = "N" };
        return new Verb(
            "tail",
            "Prints what happens, as it happens, until it is interrupted. With --output json each event is one line.",
            "dcron events tail --type attempt-finished --output json | jq 'select(.outcome == \"Failed\")'",
            options,
            async (parsed, session, cancel) =>
            {
                var most = parsed.GetValue(count) ?? int.MaxValue;
                if (most < 1) throw Failure.WrongCall($"--count must be at least 1, not {most}.");
                await FollowAsync(session, Query.Of(("type", parsed.GetValue(type)), ("job", parsed.GetValue(job))), most, cancel);
            })
        { type, job, count };
    }

    /// <summary>Prints events as they come.</summary>
    /// <param name="most">Ends after so many.</param>
    public static async Task FollowAsync(Session session, string query, int most, CancellationToken cancel)
    {
        await foreach (var told in new EventFeed(session.Api, session.Terminal.Clock, session.Terminal.Note).ReadAsync("api/events" + query, cancel))
        {
            session.Print(told, [AboutWhat(told)], () => session.Terminal.Out.WriteLine(Line(told)));
            session.Terminal.Out.Flush();
            if (--most == 0) return;
        }
    }

    private static string AboutWhat(JsonElement told) =>
        new[] { "executionId", "job", "node", "type" }.Select(member => told.Text(member)).First(text => text.Length > 0);

    /// <summary>One event in words.</summary>
    internal static string Line(JsonElement told)
    {
        var attempt = $"{told.Text("executionId")} on {told.Text("node")}{(told.Text("attempt") is "1" or "" ? "" : $", attempt {told.Text("attempt")}")}";
        var node = $"node {told.Text("node")} ({told.Text("address")})";
        var what = told.Text("type") switch
        {
            "job-changed" => $"job {told.Text("job")} was {told.Text("change")}, revision {told.Text("revision")}",
            "attempt-started" => $"{attempt} started",
            "attempt-finished" => $"{attempt}: {told.Text("outcome")}",
            "due-times-skipped" => $"job {told.Text("job")}: due times up to {told.Text("through")} are skipped: {told.Text("reason")}",
            "node-up" => $"{node} is up",
            "node-gone" => $"{node} is gone",
            "term-began" => $"term {told.Text("term")} began on node {told.Text("node")}",
            "scheduler-silent" => $"ALARM: {told.Text("what")} on node {told.Text("node")} (term {told.Text("term")}) is silent; at least {told.Text("dueMeanwhile")} due times have passed since",
            "missed" => "(some events were missed here)",
            _ => told.GetRawText(),
        };
        return told.Text("at") is { Length: > 0 } at ? $"{at}  {what}" : what;
    }
}
