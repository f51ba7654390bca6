using Dcron.Cli.Output;
using Dcron.Cli.Primitives;
using Dcron.Contracts.Client;
using Dcron.Contracts.Responses;

namespace Dcron.Cli.Doctor;

/// <summary>Whether alerts reach anybody.</summary>
internal static class ChannelFindings
{
    private const string Check = "channels";

    public static async Task<IEnumerable<Finding>> ReadAsync(DcronApiClient api, CancellationToken cancel)
    {
        try
        {
            return Of([.. (await api.ListChannelsAsync(cancel)).Select(item => item.Value)]);
        }
        catch (Failure failure) when (failure.Status is 403 or 404)
        {
            // The caller is limited to labels, or the node runs an earlier release.
            return [];
        }
    }

    /// <summary>For commands that list channels.</summary>
    public static void Note(Terminal terminal, IEnumerable<Finding> findings)
    {
        foreach (var finding in findings.Where(finding => finding is { Status: not Finding.Good, IsAdvice: false })) terminal.Note(finding.Text);
    }

    public static List<Finding> Of(List<ChannelResponse> channels)
    {
        var findings = channels.Select(ProblemOf).OfType<Finding>().ToList();
        var count = channels.Count(channel => channel.Type != "letter");
        if (count == 0)
        {
            const string remedy = "Add one on the Alerts page of the web UI, or with 'dcron channel set NAME type=slack --ask url'.";
            findings.Add(Finding.Doubtful(Check, "there is no notification channel, so nobody is notified when a job fails", remedy) with { IsAdvice = true });
        }

        return findings.Count > 0 ? findings : [Finding.Fine(Check, count == 1 ? "1 notification channel" : $"{count} notification channels")];
    }

    private static Finding? ProblemOf(ChannelResponse channel) => channel.Status switch
    {
        "ok" => null,
        "failing" => Finding.Doubtful(
            Check, $"{channel.Name} is failing, because {channel.Problem}",
            $"Correct the channel or its receiver, and run 'dcron channel test {channel.Name}'."),
        _ => Finding.Doubtful(Check, $"{channel.Name} cannot send: {channel.Problem}", ""),
    };
}
