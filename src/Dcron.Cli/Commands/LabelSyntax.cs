using System.CommandLine.Parsing;
using Dcron.Cli.Primitives;

namespace Dcron.Cli.Commands;

/// <summary>Warns about a Kubernetes selector in <c>--label</c>. It cannot be rejected, because a label may contain the
/// same characters.</summary>
internal static class LabelSyntax
{
    public const string OptionName = "--label";

    public const string SyntaxRuleMessage = "--label takes one exact NAME=VALUE and does not support lists, == or !=.";

    public static async Task WarnIfSelectorSyntaxAsync(ParseResult parsed, Session session, CancellationToken cancel)
    {
        var options = parsed.CommandResult.Children.OfType<OptionResult>();
        if (options.FirstOrDefault(result => result.Option.Name == OptionName) is not { } given)
            return;

        // A repeatable --label sets labels on a new resource, so the warning is always printed. Any other --label is a
        // filter, which gets the warning only if it matches no job.
        var isRepeatable = given.Option is Option<string[]>;
        foreach (var text in given.Tokens.Select(token => token.Value))
        {
            if (!JobLabel.TryParse(text, out var label) || !LooksLikeSelector(label))
                continue;
            if (!isRepeatable && !await MatchesNothingAsync(session, text, cancel))
                continue;
            var remedy = isRepeatable ? " Repeat --label for several labels." : "";
            session.Terminal.PrintNote(
                $"Warning: {SyntaxRuleMessage} '{text}' means the label '{label.Name}' with the value '{label.Value}'.{remedy}"
            );
        }
    }

    private static bool LooksLikeSelector(JobLabel label) =>
        label.Name.EndsWith('!') || label.Value.StartsWith('=') || label.Value.Contains(',');

    private static async Task<bool> MatchesNothingAsync(Session session, string label, CancellationToken cancel)
    {
        try
        {
            return await session.Api.CountJobsAsync(new JobFilter(Label: label), cancel) == 0;
        }
        catch (Failure)
        {
            // The command's own request reports what is wrong.
            return false;
        }
    }
}
