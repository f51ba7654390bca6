using System.CommandLine;
using Dcron.Node.Hocon;

namespace Dcron.Node.Setup;

/// <summary>
/// Dkron's options for one webhook, under their old and new names. Each maps to a <c>dcron.dkron</c> setting.
/// </summary>
/// <param name="hook"><c>webhook</c> or <c>pre-webhook</c>.</param>
internal sealed class DkronFlags(string hook, string when)
{
    private readonly Option<string?> url = new($"--{hook}-url", $"--{hook}-endpoint")
    {
        Description = $"Dkron webhook called {when}",
        HelpName = "URL",
    };
    private readonly Option<string?> payload = new($"--{hook}-payload")
    {
        Description = "Webhook request body",
        HelpName = "TEMPLATE",
    };
    private readonly Option<string[]> headers = new($"--{hook}-headers", $"--{hook}-header")
    {
        Description = "Webhook header; may be repeated",
        HelpName = "Name:value",
    };

    public Option[] Options => [url, payload, headers];

    /// <summary>Returns the options in <c>--set</c> syntax.</summary>
    public IEnumerable<string> ToSettings(ParseResult parsed)
    {
        var keys = $"dcron.dkron.{hook}-";
        string[] listed = parsed.GetValue(headers) is [_, ..] all
            ? [$"{keys}headers=[{string.Join(", ", all.Select(HoconPath.QuoteText))}]"]
            : [];
        return
        [
            .. NodeOptions.AsSetting(keys + "url", parsed.GetValue(url)),
            .. NodeOptions.AsSetting(keys + "payload", parsed.GetValue(payload)),
            .. listed,
        ];
    }
}
