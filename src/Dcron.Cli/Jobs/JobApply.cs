using System.CommandLine;
using System.Text.Json;
using Dcron.Cli.Commands;
using Dcron.Cli.Output;
using Dcron.Cli.Primitives;
using Dcron.Contracts.Client;

namespace Dcron.Cli.Jobs;

internal static class JobApply
{
    public static Verb Build(GlobalOptions options)
    {
        var file = new Option<string>("--file", "-f")
        {
            Description = "JSON or YAML file with one or more job documents, or - for standard input.", HelpName = "FILE", Required = true,
        };
        return new Verb(
            "apply",
            "Creates or replaces the jobs defined in a file. Applying the same file again changes nothing.",
            "dcron job apply -f jobs.yaml",
            options,
            (parsed, session, cancel) => ApplyAsync(parsed.GetRequiredValue(file), session, cancel))
        { file };
    }

    private static async Task ApplyAsync(string file, Session session, CancellationToken cancel)
    {
        var documents = JobFile.Parse(InputFile.ReadText(file, session.Terminal), InputFile.NameOf(file));
        var results = await JobPuts.SendAsync(session, Named(documents), cancel);
        var applied = results.Where(r => r.Refusal is null).ToList();
        session.PrintAll([.. applied.Select(r => r.Answer!)], applied.Select(r => r.Put.Name.Value), _ =>
        {
            foreach (var result in applied) session.Terminal.Out.WriteLine($"{result.Change} {result.Put.Name}");
        });
        Warn(session.Terminal, applied);
        Unreached.Note(session.Terminal, results.SelectMany(result => result.Unreached));
        JobPuts.ThrowIfRefused(results);
    }

    // A job that another one of this file runs after may have been missing for a moment only.
    private static void Warn(Terminal terminal, IReadOnlyList<JobPuts.Result> applied)
    {
        var names = applied.Select(r => $"'{r.Put.Name}'").ToList();
        foreach (var result in applied)
            foreach (var warning in result.Answer!.Value.Warnings.Where(w => !names.Any(w.Contains)))
                terminal.Note($"{result.Put.Place}: job '{result.Put.Name}': {warning}");
    }

    /// <summary>Each document with the job it is about. Nothing is sent unless every one has a name of its own.</summary>
    private static List<JobPut> Named(IReadOnlyList<JobFile.Document> documents)
    {
        var (puts, problems) = (new List<JobPut>(), new List<string>());
        var places = new Dictionary<JobId, string>();
        foreach (var (place, json) in documents)
        {
            if (json.ValueKind != JsonValueKind.Object)
                problems.Add($"{place}: not a job document; expected an object with 'name', 'schedule' (or 'after') and 'work'");
            else if (json.Raw(nameof(JobOutline.Name)) is not { } member) problems.Add($"{place}: 'name' is missing");
            else if (!JobId.TryOf(member.AsText(), out var name))
                problems.Add($"{place}: {member.GetRawText()} is not a valid job name; a name must be {JobId.WhyNot(member.AsText() ?? "")}");
            else if (!places.TryAdd(name, place)) problems.Add($"{place}: job '{name}' is already defined in {places[name]}");
            else puts.Add(new JobPut(name, json.GetRawText(), place));
        }

        return problems.Count == 0 ? puts : throw Failure.WrongCall("nothing was applied", problems);
    }
}
