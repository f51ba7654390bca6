using Dcron.Cli.Commands;
using Dcron.Cli.Primitives;
using Dcron.Core.Changes;

namespace Dcron.Cli.Changes;

/// <summary>The options of <c>dcron bulk edit</c>.</summary>
internal sealed class EditOptions
{
    private readonly Option<string[]> setTagsOption = Repeatable("--set-tag", "NAME=VALUE", "Require a node tag.");
    private readonly Option<string[]> removeTags = Repeatable("--remove-tag", "NAME", "Remove a required node tag.");
    private readonly Option<string[]> setLabelsOption = Repeatable("--set-label", "NAME=VALUE", "Set a label.");
    private readonly Option<string[]> removeLabels = Repeatable("--remove-label", "NAME", "Remove a label.");
    private readonly Option<string?> timeZone = Text("--set-timezone", "ZONE", "Time zone, such as Europe/Berlin.");
    private readonly Option<string?> setMinuteOption = Text(
        "--set-minute",
        "MINUTE",
        "Minute: 0 to 59, or H for a hash of the job name."
    );
    private readonly Option<string?> timeout = Text("--set-timeout", "DURATION", "Timeout, such as 10m, or none.");
    private readonly Option<string?> jitter = Text("--set-jitter", "DURATION", "Jitter, such as 5m, or none.");
    private readonly Option<int?> retries = new("--set-retries")
    {
        Description = "Number of retries after the first attempt.",
        HelpName = "N",
    };
    private readonly Option<string?> owner = Text(
        "--set-owner",
        "OWNER",
        "Owner, such as 'Ops <ops@example.org>', or none."
    );

    private Option[] AllOptions =>
        [
            setTagsOption,
            removeTags,
            setLabelsOption,
            removeLabels,
            timeZone,
            setMinuteOption,
            timeout,
            jitter,
            retries,
            owner,
        ];

    public void AddTo(Verb verb)
    {
        foreach (var option in AllOptions)
            verb.Add(option);
    }

    /// <exception cref="Failure">Nothing is set, or a tag or a label has no value.</exception>
    public JsonObject ReadEdits(ParseResult parsed)
    {
        if (AllOptions.All(option => parsed.GetResult(option) is null))
            throw Failure.CreateUsageError(
                $"Nothing to change. Specify at least one of {string.Join(", ", AllOptions.Select(option => option.Name))}."
            );
        return new JsonObject
        {
            ["tags"] = ReadPairs(parsed, setTagsOption),
            ["removeTags"] = ReadNames(parsed, removeTags),
            ["labels"] = ReadPairs(parsed, setLabelsOption),
            ["removeLabels"] = ReadNames(parsed, removeLabels),
            ["timezone"] = parsed.GetValue(timeZone),
            ["minute"] = parsed.GetValue(setMinuteOption),
            ["timeout"] = parsed.GetValue(timeout),
            ["jitter"] = parsed.GetValue(jitter),
            ["retries"] = parsed.GetValue(retries),
            ["owner"] = parsed.GetValue(owner) is { } line ? OwnerText.Parse(line) : null,
        };
    }

    private static Option<string?> Text(string name, string help, string description) =>
        new(name) { Description = description, HelpName = help };

    private static Option<string[]> Repeatable(string name, string help, string description) =>
        new(name) { Description = $"{description} Can be repeated.", HelpName = help };

    private static JsonArray ReadNames(ParseResult parsed, Option<string[]> option) =>
        new([.. (parsed.GetValue(option) ?? []).Select(name => (JsonNode)name)]);

    private static JsonObject ReadPairs(ParseResult parsed, Option<string[]> option)
    {
        var pairs = new JsonObject();
        foreach (var text in parsed.GetValue(option) ?? [])
        {
            if (!JobLabel.TryParse(text, out var pair))
                throw Failure.CreateUsageError($"{option.Name} takes NAME=VALUE, not '{text}'.");
            pairs[pair.Name] = pair.Value;
        }

        return pairs;
    }
}
