using System.CommandLine;
using System.CommandLine.Parsing;
using Dcron.Cli.Primitives;
using Dcron.Contracts.Client;

namespace Dcron.Cli.Commands;

/// <summary>The argument that names a job.</summary>
internal static class JobName
{
    // A suggestion is not worth a long wait for the error.
    private static readonly TimeSpan SuggestionTimeout = TimeSpan.FromSeconds(3);

    private interface IJobArgument;

    public static Argument<string> Argument(GlobalOptions options, string name = "NAME") =>
        new JobArgument<string>(name) { Description = "Job name." }.Suggest(options, Suggestions.JobsAsync);

    public static Argument<string[]> Several(GlobalOptions options, ArgumentArity arity) =>
        new JobArgument<string[]>("NAME") { Description = "Job names.", Arity = arity }.Suggest(options, Suggestions.JobsAsync);

    /// <exception cref="Failure">The text can be no job's name; sent as it is, it could even mean another address.</exception>
    public static string Checked(string name) =>
        JobId.TryOf(name, out var job)
            ? job.Value
            : throw Failure.WrongCall($"'{name}' is not a valid job name. A name must be {JobId.WhyNot(name)}.");

    /// <summary>If the failure reports one of the command's jobs as not found, an existing job with a similar name. Otherwise null.</summary>
    public static async Task<string?> FindSimilarAsync(Failure failure, ParseResult parsed, Session session, CancellationToken cancel)
    {
        var missing = parsed.CommandResult.Children.OfType<ArgumentResult>().Where(result => result.Argument is IJobArgument)
            .SelectMany(result => result.Tokens).Select(token => token.Value)
            .FirstOrDefault(name => failure.Status == 404 && failure.Message.Contains($"'{name}'", StringComparison.Ordinal));
        return missing is null ? null : await FindSimilarAsync(missing, session, cancel);
    }

    /// <summary>Says on standard error if there is no such job. For filters, where that is not an error.</summary>
    public static async Task NoteIfMissingAsync(string name, Session session, CancellationToken cancel)
    {
        try
        {
            await session.Api.GetJobAsync(name, cancel);
        }
        catch (Failure failure)
        {
            // The command itself has succeeded.
            if (failure.Status != 404) return;
            var similar = await FindSimilarAsync(name, session, cancel);
            session.Terminal.Note($"Job '{name}' does not exist.{(similar is null ? "" : $" Did you mean '{similar}'?")}");
        }
    }

    /// <summary>An existing job with a similar name. Null if there is none, or if the name exists.</summary>
    /// <param name="except">A job that must not be suggested.</param>
    public static async Task<string?> FindSimilarAsync(string missing, Session session, CancellationToken cancel, string? except = null)
    {
        using var timeout = new CancellationTokenSource(SuggestionTimeout, session.Terminal.Clock);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancel);
        try
        {
            // The server lists only the jobs that the caller may see.
            var names = await session.Api.ListJobsAsync(cancel: either.Token).Select(job => new JobOutline(job.Json).Name).ToListAsync(either.Token);
            return names.Contains(missing) ? null : Typos.Closest(missing, names.FindAll(name => name != except));
        }
        catch (Exception e) when (e is Failure or OperationCanceledException)
        {
            return null;
        }
    }

    private sealed class JobArgument<T>(string name) : Argument<T>(name), IJobArgument;
}
