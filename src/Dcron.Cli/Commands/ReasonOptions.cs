using System.CommandLine;
using Dcron.Cli.Output;

namespace Dcron.Cli.Commands;

/// <summary>Why something is asked for, and by whom. It is kept with what it changes, or in the log.</summary>
internal sealed class ReasonOptions
{
    private readonly Option<string?> reason = new("--reason") { Description = "Shown to whoever wonders about it.", HelpName = "TEXT" };

    private readonly Option<string?> by = new("--by") { Description = "Who asks; without it the name of the account.", HelpName = "NAME" };

    public void AddTo(Verb verb)
    {
        verb.Add(reason);
        verb.Add(by);
    }

    /// <summary>The request's body, with other members first; null: there is nothing to say.</summary>
    /// <param name="others">Those without a text are left out.</param>
    public string? Body(ParseResult parsed, Terminal terminal, params ReadOnlySpan<(string Name, string? Text)> others)
    {
        List<(string Name, string? Text)> members =
        [
            .. others, ("reason", parsed.GetValue(reason)), ("by", parsed.GetValue(by) ?? terminal.Account),
        ];
        members.RemoveAll(member => member.Text is null);
        if (members.Count == 0) return null;
        return JsonOutput.Text(json =>
        {
            json.WriteStartObject();
            foreach (var (name, text) in members) json.WriteString(name, text);
            json.WriteEndObject();
        });
    }
}
