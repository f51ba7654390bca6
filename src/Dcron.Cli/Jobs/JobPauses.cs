using System.CommandLine;
using Dcron.Cli.Commands;
using Dcron.Cli.Output;
using Dcron.Cli.Primitives;
using Dcron.Contracts.Client;
using Dcron.Contracts.Responses;
using Dcron.Core.Definitions;
using Dcron.Core.Jobs;

namespace Dcron.Cli.Jobs;

/// <summary>Pauses and resumes jobs, by name or by label.</summary>
internal static class JobPauses
{
    public static Verb Pause(GlobalOptions options)
    {
        var (names, label, pause) = (JobName.Several(options, ArgumentArity.ZeroOrMore), Label(), new PauseOptions());
        var verb = new Verb(
            "pause",
            "Pauses jobs. After this command returns, no new attempts start until the jobs are resumed.",
            "dcron job pause nightly-backup --reason 'disk replacement' --until 2h",
            options,
            async (parsed, session, cancel) =>
            {
                var request = pause.Read(parsed, session.Terminal);
                if (Labelled(parsed, names, label)?.ToString() is { } pair)
                {
                    var answer = await session.Api.PauseLabelAsync(pair, request, cancel);
                    Say(session, answer, pair, $"paused all jobs with label {pair}");
                    var hint = $" The pause applies to jobs that get it later. If it is mistyped, run 'dcron job resume --label {pair}'.";
                    await NoteMatchesAsync(session, pair, hint, cancel);
                    return;
                }

                await EachAsync(
                    parsed, names, session,
                    name => session.Api.PauseJobAsync(name, request, cancel),
                    (_, name) => $"paused {name}", cancel);
            })
        { names, label };
        pause.AddTo(verb);
        return verb;
    }

    public static Verb Resume(GlobalOptions options)
    {
        var (names, label) = (JobName.Several(options, ArgumentArity.ZeroOrMore), Label());
        return new Verb(
            "resume",
            "Resumes paused jobs. Each job's misfire policy determines whether due times missed during the pause are run.",
            "dcron job resume --label pool=db",
            options,
            async (parsed, session, cancel) =>
            {
                if (Labelled(parsed, names, label) is { } pair)
                {
                    Say(session, await LiftAsync(session.Api, pair, cancel), pair.ToString(), $"resumed all jobs with label {pair}");
                    await NoteMatchesAsync(session, pair.ToString(), "", cancel);
                    return;
                }

                await EachAsync(
                    parsed, names, session,
                    name => session.Api.ResumeJobAsync(name, cancel),
                    (answer, name) => answer.Change == "none" ? $"{name} was not paused" : $"resumed {name}", cancel);
            })
        { names, label };
    }

    private static Option<string?> Label() =>
        new("--label") { Description = "Select all jobs with this label, including jobs that get the label later.", HelpName = "NAME=VALUE" };

    /// <summary>The selected label, or null if jobs are selected by name.</summary>
    /// <exception cref="Failure">Neither or both of job names and a label were given.</exception>
    private static JobLabel? Labelled(ParseResult parsed, Argument<string[]> names, Option<string?> label)
    {
        var named = parsed.GetValue(names) is { Length: > 0 };
        if (parsed.GetValue(label) is not { } text)
            return named ? null : throw Failure.WrongCall("Specify one or more job names, or --label NAME=VALUE.");
        if (named) throw Failure.WrongCall("Specify either job names or --label, not both.");
        return JobLabel.TryParse(text, out var pair) ? pair : throw Failure.WrongCall($"--label '{text}' must have the form NAME=VALUE, such as pool=db.");
    }

    // A mistyped label would otherwise look like a successful pause. The count goes to standard error because scripts read the line above.
    private static async Task NoteMatchesAsync(Session session, string label, string hintIfNone, CancellationToken cancel)
    {
        try
        {
            session.Terminal.Note(await session.Api.CountJobsAsync(new JobFilter(Label: label), cancel) switch
            {
                0 => $"No job has the label {label}.{hintIfNone}",
                1 => $"1 job has the label {label}.",
                var count => $"{count} jobs have the label {label}.",
            });
        }
        catch (Failure)
        {
            // The change is stored, so the command has succeeded.
        }
    }

    // The server's error refers to the pause by an ID that the user never typed, so it is reworded.
    private static async Task<Response<PauseResponse>> LiftAsync(DcronApiClient api, JobLabel label, CancellationToken cancel)
    {
        var id = PauseRule.IdOf(label);
        try
        {
            return await api.DeletePauseAsync(id, cancel);
        }
        catch (Failure failure) when (failure.Message.Contains(id, StringComparison.Ordinal))
        {
            throw Failure.Refused(
                $"No label pause exists for {label}. Run 'dcron cluster show' to list the active pauses.",
                [$"To resume jobs that were paused individually or by 'dcron bulk pause', run 'dcron bulk resume --label {label}'."]);
        }
    }

    /// <param name="send">Sends the change for the named job.</param>
    /// <param name="done">Formats the result message from the response and the job name.</param>
    private static async Task EachAsync(
        ParseResult parsed, Argument<string[]> names, Session session, Func<string, Task<Response<JobResponse>>> send,
        Func<JobResponse, string, string> done, CancellationToken cancel)
    {
        // Validate all names first, so that an invalid one cannot cause a partial change.
        foreach (var name in await JobName.ResolveAllAsync(parsed.GetValue(names)!, session, cancel))
        {
            var answer = await send(name);
            session.Say(answer, name, done(answer.Value, name));
            Unreached.Note(session.Terminal, answer.Value.Unreached);
        }
    }

    private static void Say(Session session, Response<PauseResponse> answer, string label, string said)
    {
        session.Say(answer, label, said);
        Unreached.Note(session.Terminal, answer.Value.Unreached);
    }
}
