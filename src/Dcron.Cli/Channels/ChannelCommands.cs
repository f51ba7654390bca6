using Dcron.Cli.Commands;
using Dcron.Cli.Doctor;
using Dcron.Cli.Output;
using Dcron.Cli.Primitives;
using Dcron.Core.Channels;

namespace Dcron.Cli.Channels;

internal static class ChannelCommands
{
    public static Command Build(GlobalOptions options) =>
        CommandGroup.Create(
            "channel",
            "Manages notification channels.",
            BuildListVerb(options),
            BuildShowVerb(options),
            ChannelSetVerb.Build(options),
            BuildDeleteVerb(options),
            BuildTestVerb(options)
        );

    public static Argument<string> CreateNameArgument() => new("channel") { Description = "Channel name." };

    public static void WarnOfUnreachedNodes(Terminal terminal, IReadOnlyList<string> nodes)
    {
        if (nodes.Count > 0)
            terminal.PrintNote(
                $"Not yet confirmed by {NameList.Summarize([.. nodes])}. A node gets the change when it is reachable."
            );
    }

    private static Verb BuildListVerb(GlobalOptions options) =>
        new(
            "list",
            "Lists the managed channels and those in configuration files.",
            "dcron alert channel list",
            options,
            async (_, session, cancel) =>
            {
                var answer = await session.Api.ListChannelsAsync(cancel);
                session.PrintArray(answer, answer.Select(item => item.Value.Name).Distinct(), channels =>
                {
                    var grid = new Grid("Channel", "Type", "Source", "Status", "Receives")
                    {
                        Fit = new("Source") { Shortened = ["Status"] },
                    };
                    foreach (var one in channels)
                        grid.AddRow(one.Name, one.Type, one.Source, one.Status, one.Receives);
                    if (grid.RowCount == 0)
                        session.Terminal.PrintNote(
                            "No channels found. Add one with 'dcron alert channel set NAME type=slack --ask url'."
                        );
                    else
                        grid.Print(session.Terminal);
                });
                if (session.IsHumanReadable && answer.Any(item => item.Value.Status != "ok"))
                    await ServerFindings.WarnOfChannelProblemsAsync(session, cancel);
            }
        );

    private static Verb BuildShowVerb(GlobalOptions options)
    {
        var name = CreateNameArgument();
        return new Verb(
            "show",
            "Shows a channel's settings and its latest delivery. Credentials are listed by name only.",
            "dcron alert channel show ops",
            options,
            async (parsed, session, cancel) =>
            {
                var answer = await session.Api.GetChannelAsync(parsed.GetRequiredValue(name), cancel);
                session.Print(answer, one => [one.Name], one => PrintChannel(session.Terminal, one));
            }
        )
        {
            name,
        };
    }

    private static Verb BuildDeleteVerb(GlobalOptions options)
    {
        var name = CreateNameArgument();
        var confirmation = new Confirmation();
        return new Verb(
            "delete",
            "Deletes a managed channel and its credentials. Its pending notifications are not sent.",
            "dcron alert channel delete ops",
            options,
            async (parsed, session, cancel) =>
            {
                var channel = parsed.GetRequiredValue(name);
                confirmation.Confirm(parsed, session.Terminal, $"Delete channel {channel}?");
                var answer = await session.Api.DeleteChannelAsync(channel, cancel);
                session.PrintMessage(answer, channel, $"deleted {channel}");
                WarnOfUnreachedNodes(session.Terminal, answer.Value.Unreached);
            }
        )
        {
            name,
            confirmation.Option,
        };
    }

    private static Verb BuildTestVerb(GlobalOptions options)
    {
        var name = CreateNameArgument();
        return new Verb(
            "test",
            "Sends a test alert to a channel and shows the receiver's response. Exits with 1 if the delivery fails.",
            "dcron alert channel test ops",
            options,
            async (parsed, session, cancel) =>
            {
                var answer = await session.Api.TestAlertsAsync(parsed.GetRequiredValue(name), null, cancel);
                session.PrintArray(answer, answer.Select(item => item.Value.Id), all =>
                    all.ForEach(one => session.Terminal.Out.WriteLine($"{one.State}: {one.Detail}"))
                );
                if (answer.Any(item => item.Value.State != "delivered"))
                    throw Failure.CreateRefused("The test was not delivered.", []);
            }
        )
        {
            name,
        };
    }

    private static void PrintChannel(Terminal terminal, ChannelResponse channel)
    {
        var facts = new KeyValueList();
        facts.Add("Channel", channel.Name);
        facts.Add("Type", channel.Type);
        facts.Add("Source", channel.Source);
        facts.Add("Status", channel.Status);
        facts.Add("Problem", channel.Problem);
        facts.Add("Receives", channel.Receives);
        var settings = channel.Settings is { } document
            ? ChannelDocument.Read(document, out _).Remove("type")
            : ChannelField.EmptyValues;
        var pairs =
            from setting in settings
            from item in ChannelField.SplitItems(setting.Value)
            select $"{ChannelField.Find(setting.Key)!.ConfigurationKey}={item}";
        facts.Add("Settings", string.Join('\n', pairs));
        facts.Add("Credentials", string.Join(", ", channel.Credentials));
        if (channel.UpdatedAt is { } at)
            facts.Add(
                "Updated",
                Instants.Format(at) + (channel.UpdatedBy.Length > 0 ? $" by {channel.UpdatedBy}" : "")
            );
        if (channel.LatestDelivery is { } latest)
            facts.Add("Latest delivery", $"{Instants.Format(latest.ChangedAt)} {latest.State}: {latest.Detail}");
        facts.Print(terminal);
    }
}
