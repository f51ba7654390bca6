using System.CommandLine;
using System.CommandLine.Parsing;
using Dcron.Cli.Commands;
using Dcron.Cli.Executions;
using Dcron.Cli.Output;
using Dcron.Cli.Primitives;
using Dcron.Contracts.Client;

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
        var verb = new Verb(
            "run",
            "Runs a job now, beside its schedule, and prints the id of the execution.",
            "dcron job run nightly-backup --env LEVEL=debug -- --full",
            options,
            async (parsed, session, cancel) =>
            {
                NoteUnknownOption(session, parsed, arguments);
                var (variables, given) = (Pairs(parsed, environment), Pairs(parsed, inputs));
                foreach (var (input, file) in Pairs(parsed, inputFiles)) given.Add(new(input, InputFile.ReadText(file, session.Terminal).TrimEnd('\r', '\n')));
                var run = new RunRequest
                {
                    Environment = variables, Inputs = given, Arguments = parsed.GetValue(arguments), Force = parsed.GetValue(force),
                    InPlaceOf = parsed.GetValue(inPlaceOf), By = parsed.GetValue(by) ?? session.Terminal.Account, IdempotencyKey = parsed.GetValue(key),
                };
                var answer = await session.Api.RunJobAsync(JobName.Checked(parsed.GetRequiredValue(name)), run, cancel);
                if (parsed.GetValue(follow)) await FollowAsync(session, answer.Value.ExecutionId, cancel);
                else session.Say(answer, answer.Value.ExecutionId, answer.Value.ExecutionId);
            })
        { name, inputs, inputFiles, environment, force, inPlaceOf, key, by, follow, arguments };
        verb.TreatUnmatchedTokensAsErrors = false;
        return verb;
    }

    private static async Task FollowAsync(Session session, string id, CancellationToken cancel)
    {
        session.Terminal.Note(id);
        var execution = await new ExecutionFollow(session, id).RunAsync(cancel);
        session.Print(execution, _ => [id], _ => { });
        if (execution.Value is { Outcome: not "Succeeded" } failed)
            throw Failure.Refused($"{id}: {failed.Outcome}{(failed.Reason.Length > 0 ? $" ({failed.Reason})" : "")}", []);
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

    private static List<KeyValuePair<string, string>> Pairs(ParseResult parsed, Option<string[]> option)
    {
        var variables = new List<KeyValuePair<string, string>>();
        foreach (var text in parsed.GetValue(option) ?? [])
        {
            var equals = text.IndexOf('=', StringComparison.Ordinal);
            if (equals <= 0) throw Failure.WrongCall($"{option.Name} '{text}' is not {option.HelpName}.");
            variables.Add(new(text[..equals], text[(equals + 1)..]));
        }

        return variables;
    }
}
