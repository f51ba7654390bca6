using Dcron.Cli.Commands;
using Dcron.Cli.Output;
using Dcron.Cli.Primitives;

namespace Dcron.Cli.Jobs;

/// <summary>Options shared by <c>dcron run</c> and <c>dcron job run</c>. Do not add any: <c>job run</c> passes unknown
/// options to the job, so a new option would change existing scripts.</summary>
internal sealed class RunOptions
{
    private readonly Option<string[]> inputs = KeyValueOptions.Create("--input", "Value for one of the job's inputs.");

    private readonly Option<string[]> inputFiles = KeyValueOptions.Create(
        "--input-file",
        "Read an input from a file (- for standard input), which keeps a secret out of the process list.",
        "NAME=FILE"
    );

    private readonly Option<string[]> environment = KeyValueOptions.Create(
        "--env",
        "Environment variable for this run."
    );

    private readonly Option<bool> ignoreOverlapOption = new("--force")
    {
        Description = "Ignore the job's overlap policy.",
    };

    private readonly Option<string?> rerunOf = new("--in-place-of")
    {
        Hidden = true,
        Description = "Rerun this execution: use its due time, then continue with the dependent jobs.",
        HelpName = "ID",
    };

    private readonly Option<string?> key = new("--key")
    {
        Description = "Idempotency key. Repeating the command with the same key does not run the job twice.",
        HelpName = "KEY",
    };

    private readonly Option<string?> requestedBy = new("--by")
    {
        Description = "Who is making the request. Defaults to your OS user name.",
        HelpName = "NAME",
    };

    public Option<bool> FollowOutputOption { get; } =
        new("--follow", "-f")
        {
            Description = "Stream the output until the execution finishes. Exits with 1 unless it succeeds.",
        };

    public Argument<string[]> ExtraArguments { get; } =
        new("ARGS")
        {
            Description = "Arguments for this run, after --. They are appended to the job's own.",
            Arity = ArgumentArity.ZeroOrMore,
        };

    public Verb AddTo(Verb verb)
    {
        Option[] options =
        [
            inputs,
            inputFiles,
            environment,
            ignoreOverlapOption,
            rerunOf,
            key,
            requestedBy,
            FollowOutputOption,
        ];
        foreach (var option in options)
            verb.Add(option);
        verb.Add(ExtraArguments);
        return verb;
    }

    /// <exception cref="Failure">An option is malformed, or an input file cannot be read.</exception>
    public RunRequest Read(ParseResult parsed, Terminal terminal)
    {
        var variables = KeyValueOptions.Read(parsed, environment);
        var given = KeyValueOptions.Read(parsed, inputs);
        foreach (var (input, file) in KeyValueOptions.Read(parsed, inputFiles))
            given.Add(
                new(input, InputFile.ReadText(file, terminal, $"The file for input {input}").TrimEnd('\r', '\n'))
            );
        return new RunRequest
        {
            Environment = variables,
            Inputs = given,
            Arguments = parsed.GetValue(ExtraArguments),
            Force = parsed.GetValue(ignoreOverlapOption),
            InPlaceOf = parsed.GetValue(rerunOf),
            By = parsed.GetValue(requestedBy) ?? terminal.UserName,
            IdempotencyKey = parsed.GetValue(key),
        };
    }
}
