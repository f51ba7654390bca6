using Dcron.Cli.Commands;
using Dcron.Cli.Output;
using Dcron.Cli.Primitives;
using Dcron.Contracts.Errors;
using Dcron.Core.Jobs;

namespace Dcron.Cli.Jobs;

/// <summary>Pauses and resumes jobs, by name or by label.</summary>
internal static class JobPauses
{
    public static Verb BuildPauseVerb(GlobalOptions options)
    {
        var names = JobName.CreateListArgument(options, ArgumentArity.ZeroOrMore);
        var label = CreateLabelOption();
        var pause = new PauseOptions();
        var verb = new Verb(
            "pause",
            "Pauses jobs. After this command returns, no new attempts start until the jobs are resumed.",
            "dcron job pause nightly-backup --reason 'disk replacement' --until 2h",
            options,
            async (parsed, session, cancel) =>
            {
                var request = pause.Read(parsed, session.Terminal);
                if (ReadLabel(parsed, names, label)?.ToString() is { } pair)
                {
                    var answer = await session.Api.PauseLabelAsync(pair, request, cancel);
                    PrintResult(session, answer, pair, $"paused all jobs with label {pair}");
                    var hint =
                        $" The pause applies to jobs that get it later. If it is mistyped, run 'dcron job resume --label {pair}'.";
                    await PrintMatchCountAsync(session, pair, hint, cancel);
                    return;
                }

                await ChangeEachJobAsync(
                    parsed,
                    names,
                    session,
                    name => session.Api.PauseJobAsync(name, request, cancel),
                    (_, name) => $"paused {name}",
                    cancel
                );
            }
        )
        {
            names,
            label,
        };
        pause.AddTo(verb);
        return verb;
    }

    public static Verb BuildResumeVerb(GlobalOptions options)
    {
        var names = JobName.CreateListArgument(options, ArgumentArity.ZeroOrMore);
        var label = CreateLabelOption();
        return new Verb(
            "resume",
            "Resumes paused jobs. Each job's misfire policy determines whether due times missed during the pause are run.",
            "dcron job resume --label pool=db",
            options,
            async (parsed, session, cancel) =>
            {
                if (ReadLabel(parsed, names, label) is { } pair)
                {
                    var deleted = await DeleteLabelPauseAsync(session.Api, pair, cancel);
                    PrintResult(session, deleted, pair.ToString(), $"resumed all jobs with label {pair}");
                    await PrintMatchCountAsync(session, pair.ToString(), "", cancel);
                    return;
                }

                await ChangeEachJobAsync(
                    parsed,
                    names,
                    session,
                    name => session.Api.ResumeJobAsync(name, cancel),
                    (answer, name) => answer.Change == "none" ? $"{name} was not paused" : $"resumed {name}",
                    cancel
                );
            }
        )
        {
            names,
            label,
        };
    }

    private static Option<string?> CreateLabelOption() =>
        new("--label")
        {
            Description = "Select all jobs with this label, including jobs that get the label later.",
            HelpName = "NAME=VALUE",
        };

    /// <summary>The selected label, or null if jobs are selected by name.</summary>
    /// <exception cref="Failure">Neither or both of job names and a label were given.</exception>
    private static JobLabel? ReadLabel(ParseResult parsed, Argument<string[]> names, Option<string?> label)
    {
        var named = parsed.GetValue(names) is { Length: > 0 };
        if (parsed.GetValue(label) is not { } text)
            return named
                ? null
                : throw Failure.CreateUsageError("Specify one or more job names, or --label NAME=VALUE.");
        if (named)
            throw Failure.CreateUsageError("Specify either job names or --label, not both.");
        return JobLabel.TryParse(text, out var pair)
            ? pair
            : throw Failure.CreateUsageError($"--label '{text}' must have the form NAME=VALUE, such as pool=db.");
    }

    // Prints how many jobs have the label, to reveal a mistyped label that would otherwise look like a successful
    // pause. The count goes to standard error because scripts parse standard output.
    private static async Task PrintMatchCountAsync(
        Session session,
        string label,
        string hintIfNone,
        CancellationToken cancel
    )
    {
        try
        {
            var count = await session.Api.CountJobsAsync(new JobFilter(Label: label), cancel);
            var some = count == 1 ? $"1 job has the label {label}." : $"{count} jobs have the label {label}.";
            session.Terminal.PrintNote(count == 0 ? $"No job has the label {label}.{hintIfNone}" : some);
        }
        catch (Failure)
        {
            // Ignore a failure to count the jobs: the change is already stored, so the command has succeeded.
        }
    }

    // Rewords the server's error, which names the pause by an ID that the user never typed.
    private static async Task<Response<PauseResponse>> DeleteLabelPauseAsync(
        DcronApiClient api,
        JobLabel label,
        CancellationToken cancel
    )
    {
        var id = PauseRule.GetId(label);
        try
        {
            return await api.DeletePauseAsync(id, cancel);
        }
        catch (Failure failure) when (failure.IsKind(ProblemKind.PauseNotFound))
        {
            throw Failure.CreateRefused(
                $"No label pause exists for {label}. Run 'dcron cluster show' to list the active pauses.",
                [
                    $"To resume jobs that were paused individually or by 'dcron bulk pause', run 'dcron bulk resume --label {label}'.",
                ]
            );
        }
    }

    /// <param name="send">Sends the change for the named job.</param>
    /// <param name="done">Formats the result message from the response and the job name.</param>
    private static async Task ChangeEachJobAsync(
        ParseResult parsed,
        Argument<string[]> names,
        Session session,
        Func<string, Task<Response<JobResponse>>> send,
        Func<JobResponse, string, string> done,
        CancellationToken cancel
    )
    {
        // Validate all names first, so that an invalid one cannot cause a partial change.
        foreach (var name in await JobName.ResolveAllAsync(parsed.GetValue(names)!, session, cancel))
        {
            var answer = await send(name);
            session.PrintMessage(answer, name, done(answer.Value, name));
            UnreachedNodeWarning.PrintIfAny(session.Terminal, answer.Value.Unreached);
        }
    }

    private static void PrintResult(Session session, Response<PauseResponse> answer, string label, string message)
    {
        session.PrintMessage(answer, label, message);
        UnreachedNodeWarning.PrintIfAny(session.Terminal, answer.Value.Unreached);
    }
}
