using System.CommandLine;
using System.CommandLine.Parsing;
using Dcron.Cli.Commands;
using Dcron.Cli.Executions;
using Dcron.Cli.Output;
using Dcron.Cli.Primitives;

namespace Dcron.Cli.Jobs;

/// <summary>Runs a job now, on request with another environment and further arguments, and beside what is open.</summary>
internal static class JobRun
{
    public static Verb Build(GlobalOptions options)
    {
        var name = JobName.Argument(options);
        var environment = new Option<string[]>("--env") { Description = "A variable for this run; may be given several times.", HelpName = "NAME=VALUE" };
        var inputs = new Option<string[]>("--input") { Description = "One of the job's inputs; may be given several times.", HelpName = "NAME=VALUE" };
        var inputFiles = new Option<string[]>("--input-file")
        {
            Description = "An input whose value is read from a file, which keeps a secret out of the process list; - is standard input.",
            HelpName = "NAME=FILE",
        };
        var force = new Option<bool>("--force") { Description = "Run it whatever the job's overlap policy says." };
        var inPlaceOf = new Option<string?>("--in-place-of") { Description = "Run it for the due time of this execution, and let what runs after the job go on from there.", HelpName = "ID" };
        var key = new Option<string?>("--key") { Description = "With the same key the same run is meant: a repeated call does not run the job twice.", HelpName = "KEY" };
        var by = new Option<string?>("--by") { Description = "Who asks; without it the name of the account.", HelpName = "NAME" };
        var follow = new Option<bool>("--follow", "-f") { Description = "Stay until it has ended, and print what it writes; the exit code is 1 unless it succeeded." };
        var arguments = new Argument<string[]>("ARGS") { Description = "After --: arguments for this run, behind the job's own.", Arity = ArgumentArity.ZeroOrMore };
        return new Verb(
            "run",
            "Runs a job now, beside its schedule, and prints the id of the execution.",
            "dcron job run nightly-backup --env LEVEL=debug -- --full",
            options,
            async (parsed, session, cancel) =>
            {
                NoteUnknownOption(session, parsed, arguments);
                var (variables, given) = (Pairs(parsed, environment), Pairs(parsed, inputs));
                given.AddRange(Pairs(parsed, inputFiles).Select(pair => (pair.Name, InputFile.ReadText(pair.Value, session.Terminal).TrimEnd('\r', '\n'))));
                var who = parsed.GetValue(by) ?? session.Terminal.Account;
                var body = BodyOf(who, parsed.GetValue(force), parsed.GetValue(inPlaceOf), variables, given, parsed.GetValue(arguments) ?? []);
                (string, string)? header = parsed.GetValue(key) is { } text ? ("Idempotency-Key", text) : null;
                var answer = await session.Api.SendAsync(HttpMethod.Post, JobName.Path(parsed.GetRequiredValue(name)) + "/run", body, cancel, header);
                if (parsed.GetValue(follow)) await FollowAsync(session, answer.Text("executionId"), cancel);
                else session.Print(answer, [answer.Text("executionId")], () => session.Terminal.Out.WriteLine(answer.Text("executionId")));
            })
        { name, inputs, inputFiles, environment, force, inPlaceOf, key, by, follow, arguments };
    }

    private static async Task FollowAsync(Session session, string id, CancellationToken cancel)
    {
        session.Terminal.Note(id);
        var execution = await new ExecutionFollow(session, id).RunAsync(cancel);
        if (!session.ForPeople) session.Print(execution, [id], () => { });
        if (execution.Text("outcome") != "Succeeded") throw Failure.Refused($"{id}: {execution.Text("outcome")}{(execution.Text("reason") is { Length: > 0 } reason ? $" ({reason})" : "")}", []);
    }

    // The parser takes whatever it does not know for an argument, and scripts may count on that.
    private static void NoteUnknownOption(Session session, ParseResult parsed, Argument<string[]> arguments)
    {
        var behindDashes = parsed.Tokens.SkipWhile(token => token.Type != TokenType.DoubleDash).Skip(1).Count();
        var unknown = (parsed.GetValue(arguments) ?? []).SkipLast(behindDashes).FirstOrDefault(text => text is ['-', not (>= '0' and <= '9'), ..]);
        if (unknown is null) return;
        var hint = unknown == "--wait" ? " To wait for the end, say --follow." : "";
        session.Terminal.Note($"'{unknown}' is no option of dcron job run, and is handed to the job.{hint} What is for the job itself goes after --.");
    }

    private static List<(string Name, string Value)> Pairs(ParseResult parsed, Option<string[]> option)
    {
        var variables = new List<(string, string)>();
        foreach (var text in parsed.GetValue(option) ?? [])
        {
            var equals = text.IndexOf('=', StringComparison.Ordinal);
            if (equals <= 0) throw Failure.WrongCall($"{option.Name} '{text}' is not {option.HelpName}.");
            variables.Add((text[..equals], text[(equals + 1)..]));
        }

        return variables;
    }

    // A run that asks for nothing has no body.
    private static string? BodyOf(
        string? by, bool force, string? inPlaceOf, List<(string, string)> environment, List<(string, string)> inputs, string[] arguments)
    {
        if (by is null && !force && inPlaceOf is null && environment.Count == 0 && inputs.Count == 0 && arguments.Length == 0) return null;
        return JsonOutput.Text(json =>
        {
            json.WriteStartObject();
            foreach (var (member, pairs) in new[] { ("environment", environment), ("inputs", inputs) })
            {
                if (pairs.Count == 0) continue;
                json.WriteStartObject(member);
                foreach (var (name, value) in pairs) json.WriteString(name, value);
                json.WriteEndObject();
            }

            if (arguments.Length > 0)
            {
                json.WriteStartArray("arguments");
                foreach (var argument in arguments) json.WriteStringValue(argument);
                json.WriteEndArray();
            }

            if (force) json.WriteBoolean("force", true);
            if (inPlaceOf is not null) json.WriteString("inPlaceOf", inPlaceOf);
            if (by is not null) json.WriteString("by", by);
            json.WriteEndObject();
        });
    }
}
