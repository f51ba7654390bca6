using System.CommandLine;
using System.Text.Json;
using Dcron.Cli.Api;
using Dcron.Cli.Commands;
using Dcron.Cli.Output;
using Dcron.Cli.Primitives;
using Dcron.Core.Primitives;

namespace Dcron.Cli.Alerts;

internal static class AlertCommands
{
    public static Command Build(GlobalOptions options) =>
        Noun.Of("alert", "Shows what was told to whom, and tests the channels.", Status(options), List(options), Deliveries(options), Test(options));

    private static Verb Status(GlobalOptions options) => new(
        "status",
        "Shows the channels, and the troubles of jobs and nodes that are not over.",
        "dcron alert status",
        options,
        async (_, session, cancel) =>
        {
            var status = await session.Api.GetAsync("api/alerts/status", cancel);
            var subjects = status.Items("open").Select(alert => alert.Text(alert.Member("job") is null ? "node" : "job")).Distinct();
            session.Print(status, subjects, () => PrintStatus(session.Terminal, status));
        });

    private static Verb List(GlobalOptions options)
    {
        var job = new Option<string?>("--job") { Description = "Only those of this job.", HelpName = "NAME" };
        var limit = new Option<int>("--limit", "-n") { Description = "How many, up to 100.", HelpName = "N", DefaultValueFactory = _ => 20 };
        return new Verb(
            "list",
            "Lists the latest alerts, and whether each has arrived.",
            "dcron alert list --job backup",
            options,
            async (parsed, session, cancel) =>
            {
                var wanted = parsed.GetValue(limit);
                if (wanted is < 1 or > 100) throw Failure.WrongCall($"--limit must be from 1 to 100, not {wanted}.");
                var answer = await session.Api.GetAsync("api/alerts" + Query.Of(("job", parsed.GetValue(job)), ("limit", $"{wanted}")), cancel);
                var grid = new Grid("At", "Alert", "Told", "Cause");
                foreach (var alert in answer.Items("items"))
                {
                    var told = alert.Items("deliveries").Select(one => $"{one.Text("channel")}: {one.Text("state")}").Distinct().DefaultIfEmpty("nobody");
                    grid.Add(When(alert, "at"), alert.Text("title"), string.Join(", ", told), alert.Text("cause"));
                }

                Print(session, answer, grid, "There are no alerts; 'dcron alert status' shows whether a channel is set up.");
            })
        { job, limit };
    }

    private static Verb Deliveries(GlobalOptions options) => new(
        "deliveries",
        "Lists the latest messages and letters, and how far each has come.",
        "dcron alert deliveries",
        options,
        async (_, session, cancel) => PrintDeliveries(session, await session.Api.GetAsync("api/alerts/deliveries", cancel)));

    private static Verb Test(GlobalOptions options)
    {
        var channel = new Argument<string?>("channel") { Description = "A channel or a letter; all channels when left out.", Arity = ArgumentArity.ZeroOrOne };
        var job = new Option<string?>("--job") { Description = "Only to those who would hear of this job, its owner included.", HelpName = "NAME" };
        return new Verb(
            "test",
            "Sends a test alert, or a letter, now. Ends with 1 where one has not arrived.",
            "dcron alert test --job backup",
            options,
            async (parsed, session, cancel) =>
            {
                var query = Query.Of(("channel", parsed.GetValue(channel)), ("job", parsed.GetValue(job)));
                var answer = await session.Api.SendLongAsync("api/alerts/test" + query, (string?)null, cancel);
                PrintDeliveries(session, answer);
                var failed = answer.Items("items").Where(one => one.Text("state") != "delivered").Select(one => $"{Receiver(one)}: {one.Text("detail")}");
                if (failed.ToList() is [_, ..] all) throw Failure.Refused("The test has not arrived everywhere.", all);
            })
        { channel, job };
    }

    private static string When(JsonElement thing, string name) => thing.Time(name) is { } at ? Instants.Text(at) : "";

    private static string Receiver(JsonElement delivery) => $"{delivery.Text("channel")} {delivery.Text("to")}".TrimEnd();

    private static void PrintDeliveries(Session session, JsonElement answer)
    {
        var grid = new Grid("At", "Channel", "State", "Tries", "Message", "Detail");
        foreach (var one in answer.Items("items"))
            grid.Add(When(one, "changedAt"), Receiver(one), one.Text("state"), one.Text("tries"), one.Text("title"), one.Text("detail"));
        Print(session, answer, grid, "Nothing has been sent; 'dcron alert test' sends a test.");
    }

    private static void Print(Session session, JsonElement answer, Grid grid, string none) =>
        session.Print(answer.Member("items") ?? answer, answer.Items("items").Select(one => one.Text("id")), () =>
        {
            if (grid.Count == 0) session.Terminal.Note(none);
            else grid.Print(session.Terminal);
        });

    private static void PrintStatus(Terminal terminal, JsonElement status)
    {
        var (channels, open) = (new Grid("Channel", "Type", "Gets"), new Grid("Since", "Not over", "Cause"));
        foreach (var one in status.Items("channels")) channels.Add(one.Text("name"), one.Text("type"), one.Text("gets"));
        foreach (var one in status.Items("open")) open.Add(When(one, "at"), one.Text("title"), one.Text("cause"));
        if (channels.Count == 0)
        {
            terminal.Out.WriteLine("Nobody is told. Start the scheduler nodes with a channel, such as dcron.alerts.webhook.url.");
            return;
        }

        channels.Print(terminal);
        terminal.Out.WriteLine();
        if (open.Count == 0) terminal.Out.WriteLine("No job and no node is in trouble.");
        else open.Print(terminal);
        if (status.Text("openCount") != $"{open.Count}") terminal.Note($"These are the latest {open.Count} of {status.Text("openCount")}.");
    }
}
