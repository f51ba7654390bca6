using Dcron.Cli.Commands;
using Dcron.Cli.Output;
using Dcron.Cli.Primitives;

namespace Dcron.Cli.Jobs;

internal static class JobApply
{
    public static Verb Build(GlobalOptions options)
    {
        var file = new Option<string>("--file", "-f")
        {
            Description = "JSON or YAML file with one or more job documents, or - for standard input.",
            HelpName = "FILE",
            Required = true,
        };
        var dryRun = new Option<bool>("--dry-run")
        {
            Description = "Validate the file on the server and show what would change, without changing anything.",
        };
        return new Verb(
            "apply",
            "Creates or replaces the jobs defined in a file. Applying the same file again changes nothing.",
            "dcron job apply -f jobs.yaml",
            options,
            (parsed, session, cancel) =>
            {
                var path = parsed.GetRequiredValue(file);
                var text = InputFile.ReadText(path, session.Terminal);
                var puts = ToValidatedPuts(JobFile.Parse(text, InputFile.GetDisplayName(path)));
                return parsed.GetValue(dryRun) ? DryRunAsync(puts, session, cancel) : ApplyAsync(puts, session, cancel);
            }
        )
        {
            file,
            dryRun,
        };
    }

    private static async Task ApplyAsync(List<JobPut> puts, Session session, CancellationToken cancel)
    {
        var results = await JobPutSender.SendAsync(session, puts, cancel);
        var applied = results.Where(r => r.Rejection is null).ToList();
        session.PrintArray(
            [.. applied.Select(r => r.ServerResponse!)],
            applied.Select(r => r.PutRequest.Name.Value),
            _ =>
            {
                foreach (var result in applied)
                    session.Terminal.Out.WriteLine(
                        $"{result.ChangeKind} {result.PutRequest.Name}{ScheduleSummary.FormatAsSuffix(session.Terminal, result.ServerResponse!)}"
                    );
            }
        );
        PrintWarnings(session.Terminal, applied);
        UnreachedNodeWarning.PrintIfAny(session.Terminal, results.SelectMany(result => result.UnreachedNodes));
        JobPutSender.ThrowIfRefused(results);
    }

    // Uses the bulk route, because PUT has no dry run. Every release supports dryRun there and rejects unknown
    // parameters.
    private static async Task DryRunAsync(List<JobPut> puts, Session session, CancellationToken cancel)
    {
        // The bulk route accepts an export's 'paused' field, but a real apply would reject it.
        var exported = puts.Find(put => JsonElement.Parse(put.Json).FindMember(nameof(JobResponse.Paused)) is not null);
        if (exported is not null)
            throw Failure.CreateRefused(
                $"{exported.SourceLocation}: 'paused' is not a field of a job document. Use 'dcron import' for a full export.",
                []
            );

        var body = $"[{string.Join(',', puts.Select(put => put.Json))}]";
        using var documents = new StringContent(body, Encoding.UTF8, "application/json");
        var answer = await session.Api.ApplyJobsAsync(documents, dryRun: true, cancel: cancel);
        const string unconfirmed = "The server did not confirm the dry run. Check the jobs with 'dcron job list'.";
        if (!answer.Value.DryRun)
            throw Failure.CreateRefused(unconfirmed, []);

        var results = puts.Zip(answer.Value.Items, (put, item) => (Put: put, Item: item))
            .ToLookup(result => result.Item.Result != "refused");
        session.Print(answer.Json, results[true].Select(result => result.Put.Name.Value), () =>
        {
            foreach (var (put, item) in results[true])
                session.Terminal.Out.WriteLine(
                    $"{(item.Result == "changed" ? "updated" : item.Result)} {put.Name} (dry run)"
                );
        });
        foreach (var (put, item) in results[true])
        foreach (var warning in item.Warnings)
            session.Terminal.PrintNote($"Warning: {put.SourceLocation}: job '{put.Name}': {warning}");
        if (!results[false].Any())
            return;
        var problems =
            from result in results[false]
            from problem in result.Item.Problems
            select $"{result.Put.SourceLocation}: job '{result.Put.Name}': {problem}";
        throw Failure.CreateRefused($"{results[false].Count()} of {puts.Count} jobs would be rejected", [.. problems]);
    }

    // Omit warnings that name a job from this file: an upstream job may have been missing only until it was applied.
    private static void PrintWarnings(Terminal terminal, IReadOnlyList<JobPutSender.Result> applied)
    {
        var names = applied.Select(r => $"'{r.PutRequest.Name}'").ToList();
        foreach (var (put, response, _) in applied)
        foreach (var warning in response!.Value.Warnings.Where(w => !names.Any(w.Contains)))
            terminal.PrintNote($"Warning: {put.SourceLocation}: job '{put.Name}': {warning}");
    }

    /// <summary>Throws before anything is sent if a name is missing, invalid or duplicated.</summary>
    private static List<JobPut> ToValidatedPuts(IReadOnlyList<JobFile.Document> documents)
    {
        var puts = new List<JobPut>();
        var problems = new List<string>();
        var places = new Dictionary<JobId, string>();
        foreach (var (place, json) in documents)
        {
            if (json.ValueKind != JsonValueKind.Object)
                problems.Add(
                    $"{place}: not a job document; expected an object with 'name', 'schedule' (or 'after') and 'work'"
                );
            else if (json.FindMember(nameof(JobOutline.Name)) is not { } member)
                problems.Add($"{place}: 'name' is missing");
            else if (!JobId.TryParse(member.GetStringOrNull(), out var name))
                problems.Add(
                    $"{place}: {member.GetRawText()} is not a valid job name; a name must be {JobId.WhyInvalid(member.GetStringOrNull() ?? "")}"
                );
            else if (!places.TryAdd(name, place))
                problems.Add($"{place}: job '{name}' is already defined in {places[name]}");
            else
                puts.Add(new JobPut(name, json.GetRawText(), place));
        }

        return problems.Count == 0 ? puts : throw Failure.CreateUsageError("nothing was applied", problems);
    }
}
