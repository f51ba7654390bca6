using Dcron.Cli.Output;

namespace Dcron.Cli.Commands;

/// <summary>The <c>--reason</c> and <c>--by</c> options, which are stored with the changed resource or
/// logged.</summary>
internal sealed class ReasonOptions
{
    private readonly Option<string?> reasonOption = new("--reason")
    {
        Description = "Reason to record for this action.",
        HelpName = "TEXT",
    };

    private readonly Option<string?> requestedByOption = new("--by")
    {
        Description = "Who is making the request. Defaults to your OS user name.",
        HelpName = "NAME",
    };

    public void AddTo(Verb verb)
    {
        verb.Add(reasonOption);
        verb.Add(requestedByOption);
    }

    public OperationReason Read(ParseResult parsed, Terminal terminal) =>
        new(parsed.GetValue(reasonOption), parsed.GetValue(requestedByOption) ?? terminal.UserName);
}
