using Dcron.Cli.Output;

namespace Dcron.Cli.Commands;

/// <summary>The options of a pause: reason, author and expiry.</summary>
internal sealed class PauseOptions
{
    private readonly ReasonOptions reasonOptions = new();

    private readonly Option<string?> untilOption = new("--until")
    {
        Description = "Resume automatically at this time, or after a duration such as 2h.",
        HelpName = "TIME",
    };

    public void AddTo(Verb verb)
    {
        reasonOptions.AddTo(verb);
        verb.Add(untilOption);
    }

    /// <exception cref="Failure">The expiry time is invalid.</exception>
    public PauseRequest Read(ParseResult parsed, Terminal terminal)
    {
        var (why, by) = reasonOptions.Read(parsed, terminal);
        return new(why, by, TimeText.ToRfc3339("--until", parsed.GetValue(untilOption), terminal, ahead: true));
    }

    public static string Describe(PauseResponse pause) => Describe(pause.At, pause.Until, pause.By, pause.Reason);

    /// <summary>Describes a pause or a drain in one line.</summary>
    public static string Describe(DateTimeOffset at, DateTimeOffset? until, string by, string reason) =>
        $"since {at.ToDisplayText()}{(until is { } end ? $" until {end.ToDisplayText()}" : "")}{(by.Length > 0 ? $" by {by}" : "")}{(reason.Length > 0 ? $": {reason}" : "")}";
}
