using System.CommandLine;
using Dcron.Cli.Primitives;

namespace Dcron.Cli.Output;

/// <summary>
/// <c>--yes</c>: whoever sits at a terminal is asked before something is destroyed. A script cannot be asked: it has its way where the call names
/// what it is about, and must say <c>--yes</c> where the server would find that out.
/// </summary>
internal sealed class Confirmation
{
    public Option<bool> Option { get; } = new("--yes", "-y") { Description = "Skip the confirmation prompt." };

    /// <param name="question">Such as <c>Delete job a?</c></param>
    /// <param name="named">The call names all that is destroyed.</param>
    /// <exception cref="Failure">The answer is no, or nobody can be asked who must be.</exception>
    public void Get(ParseResult parsed, Terminal terminal, string question, bool named = true)
    {
        if (parsed.GetValue(Option)) return;
        if (!terminal.CanAsk)
        {
            if (named) return;
            throw Failure.WrongCall($"{question} Cannot prompt without a terminal. Use --yes to confirm.");
        }

        if (terminal.Ask($"{question} [y/N]")?.Trim().ToLowerInvariant() is not ("y" or "yes")) throw Failure.Refused("cancelled; no changes were made", []);
    }
}
