using Dcron.Cli.Commands;
using Dcron.Cli.Doctor;
using Dcron.Cli.Output;
using Dcron.Cli.Primitives;

namespace Dcron.Cli.Alerts;

internal static class AlertCommands
{
    public static Command Build(GlobalOptions options, Command channel) =>
        CommandGroup.Create(
            "alert",
            "Lists, acknowledges, closes and silences alerts, and manages notification channels.",
            BuildStatusVerb(options),
            BuildListVerb(options),
            SilenceCommands.BuildAcknowledgeVerb(options),
            SilenceCommands.BuildCloseVerb(options),
            SilenceCommands.Build(options),
            channel,
            BuildDeliveriesVerb(options),
            BuildTestVerb(options)
        );

    private static Verb BuildStatusVerb(GlobalOptions options) =>
        new(
            "status",
            "Shows the notification channels and the firing job and node alerts.",
            "dcron alert status",
            options,
            async (_, session, cancel) =>
            {
                session.Print(
                    await session.Api.GetAlertStatusAsync(cancel),
                    status => status.Open.Select(alert => alert.Job ?? alert.Node ?? alert.Code ?? "").Distinct(),
                    status => PrintStatus(session.Terminal, status)
                );
                if (session.IsHumanReadable)
                    await ServerFindings.WarnOfChannelProblemsAsync(session, cancel);
            }
        );

    private static Verb BuildListVerb(GlobalOptions options)
    {
        var job = new Option<string?>("--job") { Description = "Filter by job.", HelpName = "NAME" };
        var limit = new Option<int>("--limit", "-n")
        {
            Description = "Number of alerts, up to 100.",
            HelpName = "N",
            DefaultValueFactory = _ => 20,
        };
        return new Verb(
            "list",
            "Lists recent alerts and their delivery status.",
            "dcron alert list --job backup",
            options,
            async (parsed, session, cancel) =>
            {
                var wanted = parsed.GetValue(limit);
                if (wanted is < 1 or > 100)
                    throw Failure.CreateUsageError($"--limit must be from 1 to 100, not {wanted}.");
                var name = await JobName.ResolveFilterAsync(parsed.GetValue(job), session, cancel);
                var answer = await session.Api.ListAlertsAsync(name, wanted, cancel);
                var grid = new Grid("At", "Alert", "Told", "Cause")
                {
                    RelativeTimeColumn = "At",
                    Fit = new("Told") { Shortened = ["Alert"] },
                    HasReasonColumn = true,
                };
                foreach (var alert in answer.Select(item => item.Value))
                {
                    var notified = (alert.Deliveries ?? [])
                        .Select(one => $"{one.Channel}: {one.State}")
                        .Distinct()
                        .DefaultIfEmpty("nobody");
                    grid.AddRow(Instants.Format(alert.At), alert.Title, string.Join(", ", notified), alert.Cause);
                }

                PrintGridOrEmptyMessage(session, answer, alert => alert.Id, grid, "No alerts found.");
            }
        )
        {
            job,
            limit,
        };
    }

    private static Verb BuildDeliveriesVerb(GlobalOptions options) =>
        new(
            "deliveries",
            "Lists recent notifications and email digests with their delivery status.",
            "dcron alert deliveries",
            options,
            async (_, session, cancel) => PrintDeliveries(session, await session.Api.ListDeliveriesAsync(cancel))
        );

    private static Verb BuildTestVerb(GlobalOptions options)
    {
        var channel = new Argument<string?>("channel")
        {
            Description = "Channel or digest name. Default: all channels.",
            Arity = ArgumentArity.ZeroOrOne,
        };
        var job = new Option<string?>("--job")
        {
            Description = "Send only to the recipients of this job's alerts, including its owner.",
            HelpName = "NAME",
        };
        return new Verb(
            "test",
            "Sends a test alert or an email digest now. Exits with 1 if any delivery fails.",
            "dcron alert test --job backup",
            options,
            async (parsed, session, cancel) =>
            {
                var name = await JobName.ResolveFilterAsync(parsed.GetValue(job), session, cancel);
                var answer = await session.Api.TestAlertsAsync(parsed.GetValue(channel), name, cancel);
                PrintDeliveries(session, answer);
                if (parsed.GetValue(channel) is null && parsed.GetValue(job) is null)
                    await WarnOfUntestedChannelsAsync(session, answer, cancel);
                var failed = answer
                    .Select(item => item.Value)
                    .Where(one => one.State != "delivered")
                    .Select(one => $"{FormatRecipient(one)}: {one.Detail}");
                if (failed.ToList() is [_, ..] all)
                    throw Failure.CreateRefused("The test was not delivered to all recipients.", all);
            }
        )
        {
            channel,
            job,
        };
    }

    // Warns of email channels that the test skipped. A channel that emails only job owners has no recipient unless the
    // test names a job.
    private static async Task WarnOfUntestedChannelsAsync(
        Session session,
        IReadOnlyList<Response<DeliveryResponse>> tests,
        CancellationToken cancel
    )
    {
        var channels = (await session.Api.GetAlertStatusAsync(cancel))
            .Value.Channels.Where(one => one.Type == "email")
            .Select(one => one.Name);
        if (string.Join(", ", channels.Except(tests.Select(test => test.Value.Channel))) is { Length: > 0 } untested)
            session.Terminal.PrintNote(
                $"Not tested, because they email only job owners: {untested}. Run 'dcron alert test --job NAME' to test them."
            );
    }

    private static string FormatRecipient(DeliveryResponse delivery) => $"{delivery.Channel} {delivery.To}".TrimEnd();

    private static void PrintDeliveries(Session session, IReadOnlyList<Response<DeliveryResponse>> answer)
    {
        var grid = new Grid("At", "Channel", "State", "Tries", "Message", "Detail")
        {
            RelativeTimeColumn = "At",
            Fit = new("Tries") { Shortened = ["Message"] },
        };
        foreach (var one in answer.Select(item => item.Value))
            grid.AddRow(
                Instants.Format(one.ChangedAt),
                FormatRecipient(one),
                one.State,
                one.Tries,
                one.Title,
                one.Detail
            );
        const string emptyMessage = "No notifications have been sent. Run 'dcron alert test' to send a test.";
        PrintGridOrEmptyMessage(session, answer, one => one.Id, grid, emptyMessage);
    }

    public static void PrintGridOrEmptyMessage<T>(
        Session session,
        IReadOnlyList<Response<T>> answer,
        Func<T, string> id,
        Grid grid,
        string emptyMessage
    )
        where T : class => session.PrintArray(answer, answer.Select(one => id(one.Value)), _ =>
        {
            if (grid.RowCount == 0)
                session.Terminal.PrintNote(emptyMessage);
            else
                grid.Print(session.Terminal);
        });

    private static string FormatStateSuffix(AlertResponse alert)
    {
        var suffix = "";
        if (alert.Acknowledged is { } given)
            suffix = given.By.Length > 0 ? $" (acknowledged by {given.By})" : " (acknowledged)";
        if (alert.SilencedUntil is { } until)
            suffix += $" (silenced until {Instants.Format(until)})";
        return suffix;
    }

    private static void PrintStatus(Terminal terminal, AlertStatusResponse status)
    {
        var channels = new Grid("Channel", "Type", "Gets");
        var open = new Grid("Since", "Not over", "Cause")
        {
            RelativeTimeColumn = "Since",
            Fit = new("Since"),
            HasReasonColumn = true,
        };
        foreach (var one in status.Channels)
            channels.AddRow(one.Name, one.Type, one.Gets);
        var groups = terminal.OutIsTerminal
            ? status.Open.GroupBy(one => (one.Kind, one.Cause, FormatStateSuffix(one))).Select(same => same.ToArray())
            : status.Open.Chunk(1);
        foreach (var same in groups)
        {
            var others = same.Length > 1 ? $", and {same.Length - 1} more" : "";
            open.AddRow(
                Instants.Format(same.Min(one => one.At)),
                same[0].Title + others + FormatStateSuffix(same[0]),
                same[0].Cause
            );
        }

        if (channels.RowCount > 0)
            channels.Print(terminal);
        else
            terminal.Out.WriteLine(
                "No notification channels are configured. Add one with 'dcron alert channel set' or on the Alerts page."
            );
        terminal.Out.WriteLine();
        if (open.RowCount == 0)
            terminal.Out.WriteLine("No alerts are firing.");
        else
            open.Print(terminal);
        if (open.RowCount < status.Open.Count)
            terminal.PrintNote("Equal alerts share a row. 'dcron alert ack JOB --same-cause' acknowledges them.");
        if (status.OpenCount != status.Open.Count)
            terminal.PrintNote($"Showing the latest {status.Open.Count} of {status.OpenCount}.");
    }
}
