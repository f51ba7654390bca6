using Dcron.Cli.Alerts;
using Dcron.Cli.Commands;
using Dcron.Cli.Login;
using Dcron.Cli.Output;
using Dcron.Cli.Primitives;
using Dcron.Core.Channels;

namespace Dcron.Cli.Channels;

/// <summary><c>dcron alert channel set</c>. Errors never echo an argument: it may be a credential.</summary>
internal static class ChannelSetVerb
{
    public static Verb Build(GlobalOptions options)
    {
        var name = ChannelCommands.CreateNameArgument();
        var pairs = new Argument<string[]>("setting")
        {
            Description =
                "KEY=VALUE, with the keys of a channel in a configuration file. Repeat a key for a list. KEY= removes a setting.",
            Arity = ArgumentArity.ZeroOrMore,
        };
        var ask = new Option<string[]>("--ask")
        {
            Description = "Prompt for a credential without echo. Repeatable.",
            HelpName = "KEY",
        };
        const string fromFileHelp = "Read a value from a file, or from standard input with '-'.";
        var fromFile = KeyValueOptions.Create("--from-file", fromFileHelp, "KEY=FILE");
        return new Verb(
            "set",
            "Creates a managed channel, or changes the given settings and keeps the others.",
            "dcron alert channel set ops type=slack labels=team=billing --ask url",
            options,
            async (parsed, session, cancel) =>
            {
                var channel = parsed.GetRequiredValue(name);
                var terminal = session.Terminal;
                // Validate locally: a misplaced credential would be sent in the URL path, which proxies log.
                if (!ChannelRules.IsValidName(channel))
                    throw Failure.CreateUsageError(
                        $"The first argument must be the channel's name: {ChannelRules.ValidNameDescription}."
                    );
                List<(ChannelField Field, string Value)> given =
                [
                    .. (parsed.GetValue(pairs) ?? []).Select(ParseSetting),
                    .. KeyValueOptions
                        .Read(parsed, fromFile)
                        .Select(pair => ReadFromFile(terminal, GetField(pair.Key), pair.Value)),
                    .. (parsed.GetValue(ask) ?? [])
                        .Select(GetField)
                        .Select(field => (field, PromptForCredential(terminal, field))),
                ];
                var before = (await session.Api.ListChannelsAsync(cancel))
                    .Select(item => item.Value)
                    .FirstOrDefault(one => one.Name == channel);
                var stored = ReadStoredSettings(before);
                var values = MergeSettings(stored, given);
                if (stored.IsEmpty && !values.ContainsKey("type"))
                    throw Failure.CreateUsageError(
                        $"There is no managed channel '{channel}'. To create it, add type=TYPE. Run 'dcron alert channel list' for the names."
                    );
                var document = ChannelDocument.Write(values).GetRawText();
                var answer = await session.Api.PutChannelAsync(channel, document, cancel);
                var change = answer.Value.Change == "none" ? "unchanged" : answer.Value.Change;
                session.PrintMessage(answer, channel, $"{change} {channel}");
                ChannelCommands.WarnOfUnreachedNodes(terminal, answer.Value.Unreached);
                if (before?.Status == "failing")
                    terminal.PrintNote(
                        $"Run 'dcron alert channel test {channel}'. If it succeeds, the rejected alerts are sent again."
                    );
                var jobs = GivenValues("jobs");
                var labels = GivenValues("labels");
                foreach (var unmatched in await UnmatchedFilters.FindForJobsAsync(session.Api, jobs, labels, cancel))
                    terminal.PrintNote($"Nothing matches {unmatched} now. Check that it is not mistyped.");

                IEnumerable<string> GivenValues(string key) =>
                    given
                        .Where(one => one.Field.ConfigurationKey == key && one.Value.Length > 0)
                        .Select(one => one.Value);
            }
        )
        {
            name,
            pairs,
            ask,
            fromFile,
        };
    }

    private static (ChannelField, string) ParseSetting(string text, int index) =>
        text.Split('=', 2) is [var key, var value]
            ? (GetField(key), value)
            : throw Failure.CreateUsageError($"Setting {index + 1} must have the form KEY=VALUE.");

    private static ChannelField GetField(string key) =>
        ChannelField.Find(key)
        ?? throw Failure.CreateUsageError(
            $"Unknown key{(ChannelRules.IsValidName(key.Replace('.', '-')) ? $" '{key}'" : "")}. "
                + $"Valid keys: {string.Join(", ", ChannelField.All.Select(one => one.ConfigurationKey))}."
        );

    // Rejects an empty file: an empty value removes the setting, which only KEY= may do.
    private static (ChannelField, string) ReadFromFile(Terminal terminal, ChannelField field, string file) =>
        (field, InputFile.ReadCredential(file, $"The file for {field.ConfigurationKey}", terminal));

    private static string PromptForCredential(Terminal terminal, ChannelField field)
    {
        if (!terminal.CanPrompt)
            throw Failure.CreateUsageError(
                $"Cannot prompt without a terminal. Use --from-file {field.ConfigurationKey}=FILE."
            );
        return SecretPrompt.ReadWithoutEcho(terminal, $"{field.ConfigurationKey}:").Trim() is { Length: > 0 } value
            ? value
            : throw Failure.CreateUsageError(
                $"Nothing was entered for {field.ConfigurationKey}. To remove the setting, pass {field.ConfigurationKey}=."
            );
    }

    private static ImmutableSortedDictionary<string, string> ReadStoredSettings(ChannelResponse? stored)
    {
        if (stored?.Settings is not { } document)
            return ChannelField.EmptyValues;
        var values = ChannelDocument.Read(document, out var problems);
        if (problems.Count == 0)
            return values;
        throw Failure.CreateRefused($"Channel '{stored.Name}' has settings unknown to this dcron. Upgrade dcron.", []);
    }

    private static ImmutableSortedDictionary<string, string> MergeSettings(
        ImmutableSortedDictionary<string, string> stored,
        List<(ChannelField Field, string Value)> given
    )
    {
        var values = stored;
        foreach (var same in given.GroupBy(one => one.Field, one => one.Value))
        {
            if (same.Count() > 1 && same.Key.Kind != ChannelFieldKind.List)
                throw Failure.CreateUsageError($"{same.Key.ConfigurationKey} is given twice, but takes one value.");
            if (same.Key.ConfigurationKey is "kinds" or "jobs" && same.Any(value => value.Contains(',')))
                throw Failure.CreateUsageError($"Repeat {same.Key.ConfigurationKey}= for each value, without commas.");

            values = values.SetItem(same.Key.Name, string.Join('\n', same));
        }

        // A change of type drops the stored settings that the new type lacks.
        var type = values.GetValueOrDefault("type", "");
        var foreign = ChannelField.All.Where(field =>
            !field.AppliesTo(type) && !given.Exists(one => one.Field == field)
        );
        return values.RemoveRange(foreign.Select(field => field.Name));
    }
}
