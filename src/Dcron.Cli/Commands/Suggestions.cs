using System.CommandLine;
using System.CommandLine.Completions;
using Dcron.Cli.Api;
using Dcron.Cli.Primitives;

namespace Dcron.Cli.Commands;

/// <summary>Names that only the server knows, for whoever presses the tab key.</summary>
internal static class Suggestions
{
    // Beyond that a person thinks that the key does nothing.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(2);

    /// <summary>Offers the names of a list of the API.</summary>
    /// <param name="path">Such as <c>api/nodes</c>.</param>
    public static T Suggest<T>(this T argument, GlobalOptions options, string path)
        where T : Argument
    {
        // Without it the help prints the suggestions in place of the name.
        argument.HelpName ??= argument.Name;
        argument.CompletionSources.Add(context => Names(context.ParseResult, options, path));
        return argument;
    }

    /// <summary>Offers the names of jobs. There may be very many, so the server looks for what has been typed.</summary>
    public static T SuggestJobs<T>(this T argument, GlobalOptions options)
        where T : Argument
    {
        argument.HelpName ??= argument.Name;
        argument.CompletionSources.Add(context => Names(
            context.ParseResult, options, "api/jobs" + Query.Of(("limit", "1000"), ("q", context.WordToComplete.Length > 0 ? context.WordToComplete : null))));
        return argument;
    }

    // The library wants them at once, and this process does nothing else meanwhile.
    private static IEnumerable<string> Names(ParseResult parsed, GlobalOptions options, string path)
    {
        try
        {
            using var session = options.Open(parsed);
            using var patience = new CancellationTokenSource(Patience);
            return [.. session.Api.GetAsync(path, patience.Token).GetAwaiter().GetResult().Items("items").Select(item => item.Text("name"))];
        }
        catch (Exception e) when (e is Failure or OperationCanceledException)
        {
            // A message would land in the middle of what the person types.
            return [];
        }
    }
}
