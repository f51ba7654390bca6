using Dcron.Cli.Primitives;

namespace Dcron.Cli.Output;

/// <summary>The <c>--yes</c> option. Destructive commands prompt on a terminal. Without one, they proceed if the
/// arguments name every affected resource, and otherwise require <c>--yes</c>.</summary>
internal sealed class Confirmation
{
    public Option<bool> Option { get; } = new("--yes", "-y") { Description = "Skip the confirmation prompt." };

    /// <param name="question">For example, <c>Delete job a?</c></param>
    /// <param name="named">True if the arguments name every affected resource.</param>
    /// <exception cref="Failure">The user declined, or a required prompt is impossible without a terminal.</exception>
    public void Confirm(ParseResult parsed, Terminal terminal, string question, bool named = true)
    {
        if (parsed.GetValue(Option))
            return;
        if (!terminal.CanPrompt)
        {
            if (named)
                return;
            throw Failure.CreateUsageError($"{question} Cannot prompt without a terminal. Use --yes to confirm.");
        }

        if (terminal.Prompt($"{question} [y/N]")?.Trim().ToLowerInvariant() is not ("y" or "yes"))
            throw Failure.CreateRefused("cancelled; no changes were made", []);
    }
}
