using System.CommandLine;
using Dcron.Cli.Commands;
using Dcron.Cli.Output;
using Dcron.Cli.Primitives;
using Dcron.Contracts.Client;
using Dcron.Contracts.Responses;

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
        async (_, session, cancel) => session.Print(
            await session.Api.GetAlertStatusAsync(cancel),
            status => status.Open.Select(alert => alert.Job ?? alert.Node ?? "").Distinct(),
            status => PrintStatus(session.Terminal, status)));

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
                var answer = await session.Api.ListAlertsAsync(parsed.GetValue(job), wanted, cancel);
                var grid = new Grid("At", "Alert", "Told", "Cause");
                foreach (var alert in answer.Select(item => item.Value))
                {
                    var told = (alert.Deliveries ?? []).Select(one => $"{one.Channel}: {one.State}").Distinct().DefaultIfEmpty("nobody");
                    grid.Add(Instants.Text(alert.At), alert.Title, string.Join(", ", told), alert.Cause);
                }

                Print(session, answer, alert => alert.Id, grid, "There are no alerts; 'dcron alert status' shows whether a channel is set up.");
            })
        { job, limit };
    }

    private static Verb Deliveries(GlobalOptions options) => new(
        "deliveries",
        "Lists the latest messages and letters, and how far each has come.",
        "dcron alert deliveries",
        options,
        async (_, session, cancel) => PrintDeliveries(session, await session.Api.ListDeliveriesAsync(cancel)));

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
                var answer = await session.Api.TestAlertsAsync(parsed.GetValue(channel), parsed.GetValue(job), cancel);
                PrintDeliveries(session, answer);
                var failed = answer.Select(item => item.Value).Where(one => one.State != "delivered").Select(one => $"{Receiver(one)}: {one.Detail}");
                if (failed.ToList() is [_, ..] all) throw Failure.Refused("The test has not arrived everywhere.", all);
            })
        { channel, job };
    }

    private static string Receiver(DeliveryResponse delivery) => $"{delivery.Channel} {delivery.To}".TrimEnd();

    private static void PrintDeliveries(Session session, IReadOnlyList<Response<DeliveryResponse>> answer)
    {
        var grid = new Grid("At", "Channel", "State", "Tries", "Message", "Detail");
        foreach (var one in answer.Select(item => item.Value))
            grid.Add(Instants.Text(one.ChangedAt), Receiver(one), one.State, one.Tries, one.Title, one.Detail);
        Print(session, answer, one => one.Id, grid, "Nothing has been sent; 'dcron alert test' sends a test.");
    }

    private static void Print<T>(Session session, IReadOnlyList<Response<T>> answer, Func<T, string> id, Grid grid, string none) where T : class =>
        session.PrintAll(answer, answer.Select(one => id(one.Value)), _ =>
        {
            if (grid.Count == 0) session.Terminal.Note(none);
            else grid.Print(session.Terminal);
        });

    private static void PrintStatus(Terminal terminal, AlertStatusResponse status)
    {
        var (channels, open) = (new Grid("Channel", "Type", "Gets"), new Grid("Since", "Not over", "Cause"));
        foreach (var one in status.Channels) channels.Add(one.Name, one.Type, one.Gets);
        foreach (var one in status.Open) open.Add(Instants.Text(one.At), one.Title, one.Cause);
        if (channels.Count == 0)
        {
            terminal.Out.WriteLine("Nobody is told. Start the scheduler nodes with a channel, such as dcron.alerts.webhook.url.");
            return;
        }

        channels.Print(terminal);
        terminal.Out.WriteLine();
        if (open.Count == 0) terminal.Out.WriteLine("No job and no node is in trouble.");
        else open.Print(terminal);
        if (status.OpenCount != open.Count) terminal.Note($"These are the latest {open.Count} of {status.OpenCount}.");
    }
}
