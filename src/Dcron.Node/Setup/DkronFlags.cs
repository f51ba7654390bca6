using Dcron.Node.Hocon;

namespace Dcron.Node.Setup;

/// <summary>
/// Dkron's options for one webhook, under their old and new names. Each maps to a <c>dcron.dkron</c> setting.
/// </summary>
/// <param name="webhookName"><c>webhook</c> or <c>pre-webhook</c>.</param>
internal sealed class DkronFlags(string webhookName, string triggerDescription)
{
    private readonly Option<string?> urlOption = new($"--{webhookName}-url", $"--{webhookName}-endpoint")
    {
        Description = $"Dkron webhook called {triggerDescription}",
        HelpName = "URL",
    };
    private readonly Option<string?> payloadOption = new($"--{webhookName}-payload")
    {
        Description = "Webhook request body",
        HelpName = "TEMPLATE",
    };
    private readonly Option<string[]> headersOption = new($"--{webhookName}-headers", $"--{webhookName}-header")
    {
        Description = "Webhook header; may be repeated",
        HelpName = "Name:value",
    };

    public Option[] Options => [urlOption, payloadOption, headersOption];

    /// <summary>Returns the options in <c>--set</c> syntax.</summary>
    public IEnumerable<string> ToSettings(ParseResult parsed)
    {
        var keys = $"dcron.dkron.{webhookName}-";
        string[] listed = parsed.GetValue(headersOption) is [_, ..] all
            ? [$"{keys}headers=[{string.Join(", ", all.Select(HoconPath.QuoteText))}]"]
            : [];
        return
        [
            .. NodeOptions.ToSetArguments(keys + "url", parsed.GetValue(urlOption)),
            .. NodeOptions.ToSetArguments(keys + "payload", parsed.GetValue(payloadOption)),
            .. listed,
        ];
    }
}
