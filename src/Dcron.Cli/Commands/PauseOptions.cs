using System.CommandLine;
using System.Text.Json;
using Dcron.Cli.Output;
using Dcron.Cli.Primitives;

namespace Dcron.Cli.Commands;

/// <summary>What can be said of a pause: why, by whom, until when.</summary>
internal sealed class PauseOptions
{
    private readonly ReasonOptions reason = new();

    private readonly Option<string?> until = new("--until") { Description = "When it ends by itself: a time, or how long from now, such as 2h.", HelpName = "TIME" };

    public void AddTo(Verb verb)
    {
        reason.AddTo(verb);
        verb.Add(until);
    }

    /// <summary>The request's body; null: there is nothing to say.</summary>
    /// <exception cref="Failure">The time is none.</exception>
    public string? Body(ParseResult parsed, Terminal terminal, string? label = null) =>
        reason.Body(parsed, terminal, ("label", label), ("until", Until(parsed, terminal)));

    /// <summary>A pause in a line: since when, until when, by whom, why.</summary>
    public static string Line(JsonElement pause)
    {
        var end = pause.Text("until") is { Length: > 0 } time ? $"until {time}" : "";
        var who = pause.Text("by") is { Length: > 0 } name ? $"by {name}" : "";
        var line = string.Join(' ', new[] { $"since {pause.Text("at")}", end, who }.Where(part => part.Length > 0));
        return pause.Text("reason") is { Length: > 0 } why ? $"{line}: {why}" : line;
    }

    private string? Until(ParseResult parsed, Terminal terminal) => TimeText.Read("--until", parsed.GetValue(until), terminal, ahead: true);
}
