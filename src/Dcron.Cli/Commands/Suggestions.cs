using System.CommandLine;
using System.CommandLine.Completions;
using Dcron.Cli.Primitives;
using Dcron.Contracts.Client;

namespace Dcron.Cli.Commands;

/// <summary>Names that only the server knows, for whoever presses the tab key.</summary>
internal static class Suggestions
{
    // Beyond that a person thinks that the key does nothing.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(2);

    /// <param name="typed">The beginning of the word.</param>
    public delegate Task<IEnumerable<string>> Source(DcronApiClient api, string typed, CancellationToken cancel);

    public static T Suggest<T>(this T argument, GlobalOptions options, Source source)
        where T : Argument
    {
        // Without it the help prints the suggestions in place of the name.
        argument.HelpName ??= argument.Name;
        argument.CompletionSources.Add(context => Names(context, options, source));
        return argument;
    }

    /// <summary>There may be very many jobs, so the server looks for what has been typed.</summary>
    public static async Task<IEnumerable<string>> JobsAsync(DcronApiClient api, string typed, CancellationToken cancel) =>
        await api.ListJobsAsync(new JobFilter(typed.Length > 0 ? typed : null), 1000, cancel).Select(job => new JobOutline(job.Json).Name).ToListAsync(cancel);

    public static async Task<IEnumerable<string>> NodesAsync(DcronApiClient api, string typed, CancellationToken cancel) =>
        (await api.ListNodesAsync(cancel: cancel)).Select(node => node.Value.Name);

    // The library wants them at once, and this process does nothing else meanwhile.
    private static IEnumerable<string> Names(CompletionContext context, GlobalOptions options, Source source)
    {
        try
        {
            using var session = options.Open(context.ParseResult);
            using var patience = new CancellationTokenSource(Patience);
            return [.. source(session.Api, context.WordToComplete, patience.Token).GetAwaiter().GetResult()];
        }
        catch (Exception e) when (e is Failure or OperationCanceledException)
        {
            // A message would land in the middle of what the person types.
            return [];
        }
    }
}
