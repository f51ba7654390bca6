using System.CommandLine;
using Dcron.Node.Hocon;

namespace Dcron.Node.Setup;

/// <summary>Dkron's options for one of its webhooks, by their old and their new names. Each stands for a setting under <c>dcron.dkron</c>.</summary>
/// <param name="hook"><c>webhook</c> or <c>pre-webhook</c>.</param>
internal sealed class DkronFlags(string hook, string when)
{
    private readonly Option<string?> url = new($"--{hook}-url", $"--{hook}-endpoint") { Description = $"Dkron webhook called {when}", HelpName = "URL" };
    private readonly Option<string?> payload = new($"--{hook}-payload") { Description = "Webhook request body", HelpName = "TEMPLATE" };
    private readonly Option<string[]> headers = new($"--{hook}-headers", $"--{hook}-header")
    {
        Description = "Webhook header; may be repeated",
        HelpName = "Name:value",
    };

    public Option[] Options => [url, payload, headers];

    /// <summary>As <c>--set</c> would have them.</summary>
    public IEnumerable<string> SettingsOf(ParseResult parsed)
    {
        var keys = $"dcron.dkron.{hook}-";
        string[] listed = parsed.GetValue(headers) is [_, ..] all ? [$"{keys}headers=[{string.Join(", ", all.Select(HoconPath.QuoteText))}]"] : [];
        return [.. NodeOptions.AsSetting(keys + "url", parsed.GetValue(url)), .. NodeOptions.AsSetting(keys + "payload", parsed.GetValue(payload)), .. listed];
    }
}
