using System.CommandLine.Parsing;
using Dcron.Cli.Primitives;

namespace Dcron.Cli.Commands;

/// <summary>Defines, validates and resolves job name arguments.</summary>
internal static class JobName
{
    // A suggestion must not delay the error message for long.
    private static readonly TimeSpan SuggestionTimeout = TimeSpan.FromSeconds(3);

    private const int MaxListedMatches = 20;

    private interface IJobArgument;

    public static Argument<string> CreateArgument(GlobalOptions options, string name = "NAME") =>
        new JobArgument<string>(name) { Description = "Job name." }.WithSuggestions(
            options,
            Suggestions.ListJobNamesAsync
        );

    public static Argument<string[]> CreateListArgument(GlobalOptions options, ArgumentArity arity) =>
        new JobArgument<string[]>("NAME") { Description = "Job names.", Arity = arity }.WithSuggestions(
            options,
            Suggestions.ListJobNamesAsync
        );

    /// <exception cref="Failure">The name is invalid. Sent unchecked, it could even address a different
    /// URL.</exception>
    public static string Validate(string name) =>
        JobId.TryParse(name, out var job)
            ? job.Value
            : throw Failure.CreateUsageError(
                $"'{name}' is not a valid job name. A name must be {JobId.WhyInvalid(name)}."
            );

    /// <summary>Like <see cref="Validate"/>, but also accepts LINE@NODE.</summary>
    public static string ValidateReference(string name) => SplitLineAndNode(name) is null ? Validate(name) : name;

    /// <summary>Null unless the text has the form LINE@NODE.</summary>
    public static (string Line, string Node)? SplitLineAndNode(string? text) =>
        text?.Split(WatchedNames.NodeSeparator) is [var line, { Length: > 0 } node] && JobId.TryParse(line, out _)
            ? (line, node)
            : null;

    /// <summary>Expands LINE@NODE, or a watched job's short name (without the hash) unless a job has exactly that
    /// name.</summary>
    /// <param name="onNode">Selects among the lines with this short name.</param>
    /// <exception cref="Failure">The name is invalid or matches several watched jobs.</exception>
    public static async Task<string> ResolveAsync(
        string name,
        Session session,
        CancellationToken cancel,
        string? onNode = null
    )
    {
        if (SplitLineAndNode(name) is var (line, node))
            return await FindLineAsync(line, node, session, cancel)
                ?? throw Failure.CreateRefused(
                    $"Node '{node}' has no crontab line named '{line}'.",
                    [$"Run 'dcron job list --crontab-node {node}' to see its lines."]
                );
        try
        {
            await session.Api.GetJobAsync(Validate(name), cancel);
            return name;
        }
        catch (Failure failure) when (failure.HttpStatus is not null)
        {
            // The command's own request reports any other error.
            if (failure.HttpStatus != 404)
                return name;
        }

        return await FindLineAsync(name, onNode, session, cancel) ?? name;
    }

    /// <summary>Resolves names and removes duplicates. No request is sent unless every name is valid.</summary>
    public static async Task<List<string>> ResolveAllAsync(
        IEnumerable<string> names,
        Session session,
        CancellationToken cancel
    )
    {
        var resolved = new List<string>();
        foreach (var name in names.Select(ValidateReference).ToList())
            resolved.Add(await ResolveAsync(name, session, cancel));
        return [.. resolved.Distinct()];
    }

    /// <summary>Resolves an optional job filter. An invalid name is passed on for the server to check.</summary>
    public static async Task<string?> ResolveFilterAsync(string? name, Session session, CancellationToken cancel) =>
        JobId.TryParse(name, out _) || SplitLineAndNode(name) is not null
            ? await ResolveAsync(name!, session, cancel)
            : name;

    /// <summary>For a "job not found" failure, points to the trash or a similar name. Otherwise null.</summary>
    public static async Task<string?> FindNotFoundHintAsync(
        Failure failure,
        ParseResult parsed,
        Session session,
        CancellationToken cancel
    )
    {
        var missing = parsed
            .CommandResult.Children.OfType<ArgumentResult>()
            .Where(result => result.Argument is IJobArgument)
            .SelectMany(result => result.Tokens)
            .Select(token => token.Value)
            .FirstOrDefault(name =>
                failure.HttpStatus == 404 && failure.Message.Contains($"'{name}'", StringComparison.Ordinal)
            );
        if (missing is null)
            return null;
        if (await IsInTrashAsync(missing, session, cancel))
            return "It is in the trash. Run 'dcron job list --deleted' to see its schedule and command.";
        return await FindSimilarAsync(missing, session, cancel) is { } similar ? $"Did you mean '{similar}'?" : null;
    }

    /// <summary>Warns on standard error. Used for filters, where a missing job is not an error.</summary>
    public static async Task WarnIfMissingAsync(string name, Session session, CancellationToken cancel)
    {
        try
        {
            await session.Api.GetJobAsync(name, cancel);
        }
        catch (Failure failure)
        {
            // Ignore other errors, because the command itself has already succeeded.
            if (failure.HttpStatus != 404)
                return;
            var hint = await FindSimilarAsync(name, session, cancel) is { } similar
                ? $" Did you mean '{similar}'?"
                : "";
            session.Terminal.PrintNote($"Job '{name}' does not exist.{hint}");
        }
    }

    /// <summary>An existing job with a similar name. Null if there is none, or if the name exists.</summary>
    /// <param name="except">A job that must not be suggested.</param>
    public static async Task<string?> FindSimilarAsync(
        string missing,
        Session session,
        CancellationToken cancel,
        string? except = null
    )
    {
        using var timeout = new CancellationTokenSource(SuggestionTimeout, session.Terminal.Clock);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancel);
        try
        {
            // The server lists only the jobs that the caller may see.
            var names = await session
                .Api.ListJobsAsync(cancel: either.Token)
                .Select(job => new JobOutline(job.Json).Name)
                .ToListAsync(either.Token);
            return names.Contains(missing)
                ? null
                : Typos.FindClosestMatch(missing, names.FindAll(name => name != except));
        }
        catch (Exception e) when (e is Failure or OperationCanceledException)
        {
            return null;
        }
    }

    private static async Task<string?> FindLineAsync(
        string name,
        string? node,
        Session session,
        CancellationToken cancel
    )
    {
        var found = await session
            .Api.ListJobsAsync(new JobFilter(Search: $"{name} {node}".TrimEnd()), cancel: cancel)
            .Select(job => new JobOutline(job.Json))
            .Where(job => HasShortName(job, name) && (node is null || job.Crontab!.Nodes.Contains(node)))
            .Take(MaxListedMatches)
            .ToListAsync(cancel);
        if (found.Count <= 1)
            return found.FirstOrDefault()?.Name;
        var matches = found.Select(job =>
            $"{job.Name} ({job.Crontab!.Location} on {NameList.Summarize(job.Crontab.Nodes)})"
        );
        var differsByNode = node is null && found.DistinctBy(job => job.Crontab!.Nodes[0]).Count() > 1;
        var choice = differsByNode ? $"{name}@NODE or the full name" : "the full name";
        throw Failure.CreateRefused($"Several crontab lines are named '{name}'. Use {choice}:", [.. matches]);
    }

    private static async Task<bool> IsInTrashAsync(string name, Session session, CancellationToken cancel)
    {
        using var timeout = new CancellationTokenSource(SuggestionTimeout, session.Terminal.Clock);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancel);
        try
        {
            return await session
                .Api.ListDeletedJobsAsync(either.Token)
                .Select(job => new JobOutline(job.Value.Definition))
                .AnyAsync(job => job.Name == name || HasShortName(job, name), either.Token);
        }
        catch (Exception e) when (e is Failure or OperationCanceledException)
        {
            return false;
        }
    }

    private static bool HasShortName(JobOutline job, string name) =>
        job.Crontab is not null && WatchedNames.GetShortName(job.Name) == name;

    private sealed class JobArgument<T>(string name) : Argument<T>(name), IJobArgument;
}
