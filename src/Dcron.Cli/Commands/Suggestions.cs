using System.CommandLine.Completions;
using Dcron.Cli.Primitives;

namespace Dcron.Cli.Commands;

/// <summary>Tab completion for names that only the server knows.</summary>
internal static class Suggestions
{
    // The timeout is short so that the tab key does not seem unresponsive.
    private static readonly TimeSpan CompletionTimeout = TimeSpan.FromSeconds(2);

    /// <param name="typed">The prefix typed so far.</param>
    public delegate Task<IEnumerable<string>> Source(DcronApiClient api, string typed, CancellationToken cancel);

    public static T WithSuggestions<T>(this T argument, GlobalOptions options, Source source)
        where T : Argument
    {
        // Without a HelpName, the help would print the suggestions in place of the argument's name.
        argument.HelpName ??= argument.Name;
        argument.CompletionSources.Add(context => FetchSuggestions(context, options, source));
        return argument;
    }

    /// <summary>Filters on the server, because there may be many jobs.</summary>
    public static async Task<IEnumerable<string>> ListJobNamesAsync(
        DcronApiClient api,
        string typed,
        CancellationToken cancel
    ) =>
        await api.ListJobsAsync(new JobFilter(typed.Length > 0 ? typed : null), 1000, cancel)
            .Select(job => new JobOutline(job.Json).Name)
            .ToListAsync(cancel);

    public static async Task<IEnumerable<string>> ListNodeNamesAsync(
        DcronApiClient api,
        string typed,
        CancellationToken cancel
    ) => (await api.ListNodesAsync(cancel: cancel)).Select(node => node.Value.Name);

    // The library's completion API is synchronous. Blocking is harmless, because the process does nothing else.
    private static IEnumerable<string> FetchSuggestions(CompletionContext context, GlobalOptions options, Source source)
    {
        try
        {
            using var session = options.OpenSession(context.ParseResult);
            using var timeout = new CancellationTokenSource(CompletionTimeout);
            return [.. source(session.Api, context.WordToComplete, timeout.Token).GetAwaiter().GetResult()];
        }
        catch (Exception e) when (e is Failure or OperationCanceledException)
        {
            // An error message would garble the command line that is being typed.
            return [];
        }
    }
}
