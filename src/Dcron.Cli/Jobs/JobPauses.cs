using System.CommandLine;
using System.Text.Json;
using Dcron.Cli.Api;
using Dcron.Cli.Commands;
using Dcron.Cli.Output;
using Dcron.Cli.Primitives;
using Dcron.Core.Definitions;
using Dcron.Core.Jobs;

namespace Dcron.Cli.Jobs;

/// <summary>Pauses and resumes jobs: those named, one after the other, or all with a label.</summary>
internal static class JobPauses
{
    public static Verb Pause(GlobalOptions options)
    {
        var (names, label, pause) = (JobName.Several(options, ArgumentArity.ZeroOrMore), Label(), new PauseOptions());
        var verb = new Verb(
            "pause",
            "Pauses jobs: once this returns, nothing more of them starts until they are resumed.",
            "dcron job pause nightly-backup --reason 'the disk is replaced' --until 2h",
            options,
            async (parsed, session, cancel) =>
            {
                if (Labelled(parsed, names, label)?.ToString() is { } pair)
                {
                    var answer = await session.Api.SendAsync(HttpMethod.Post, "api/pauses", pause.Body(parsed, session.Terminal, pair), cancel);
                    Say(session, answer, pair, $"paused all jobs with label {pair}");
                    await NoteIfUnusedAsync(session, pair, cancel);
                    return;
                }

                await EachAsync(
                    parsed, names, session,
                    path => session.Api.SendAsync(HttpMethod.Post, path + "/pause", pause.Body(parsed, session.Terminal), cancel),
                    (_, name) => $"paused {name}");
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
            "Ends the pause of jobs. The misfire policy of each says what becomes of the due times that passed meanwhile.",
            "dcron job resume --label pool=db",
            options,
            async (parsed, session, cancel) =>
            {
                if (Labelled(parsed, names, label) is { } pair)
                {
                    Say(session, await LiftAsync(session.Api, pair, cancel), pair.ToString(), $"resumed all jobs with label {pair}");
                    return;
                }

                await EachAsync(
                    parsed, names, session,
                    path => session.Api.SendAsync(HttpMethod.Post, path + "/resume", null, cancel),
                    (answer, name) => answer.Text("change") == "none" ? $"{name} was not paused" : $"resumed {name}");
            })
        { names, label };
    }

    private static Option<string?> Label() => new("--label") { Description = "All jobs with this label, also those that get it later.", HelpName = "NAME=VALUE" };

    /// <summary>The label; null: jobs are named.</summary>
    /// <exception cref="Failure">Neither is given, or both.</exception>
    private static JobLabel? Labelled(ParseResult parsed, Argument<string[]> names, Option<string?> label)
    {
        var named = parsed.GetValue(names) is { Length: > 0 };
        if (parsed.GetValue(label) is not { } text) return named ? null : throw Failure.WrongCall("Which jobs? Name one or more, or give --label NAME=VALUE.");
        if (named) throw Failure.WrongCall("Name jobs or give --label, not both.");
        return JobLabel.TryParse(text, out var pair) ? pair : throw Failure.WrongCall($"--label '{text}' is not NAME=VALUE, such as pool=db.");
    }

    // A mistyped label would otherwise look like a successful pause.
    private static async Task NoteIfUnusedAsync(Session session, string label, CancellationToken cancel)
    {
        try
        {
            if (!await session.Api.ListAsync("api/jobs" + Query.Of([("label", label)]), 1, cancel).AnyAsync(cancel))
                session.Terminal.Note($"No job has the label {label} yet. If it is mistyped, run 'dcron job resume --label {label}'.");
        }
        catch (Failure)
        {
            // The pause is stored, so the command has succeeded.
        }
    }

    // The server names the pause by its id, which nobody has typed.
    private static async Task<JsonElement> LiftAsync(ApiConnection api, JobLabel label, CancellationToken cancel)
    {
        var id = PauseRule.IdOf(label);
        try
        {
            return await api.SendAsync(HttpMethod.Delete, "api/pauses/" + id, null, cancel);
        }
        catch (Failure failure) when (failure.Message.Contains(id, StringComparison.Ordinal))
        {
            throw Failure.Refused($"There is no pause of all jobs with label {label}; 'dcron cluster show' lists those there are.", []);
        }
    }

    /// <param name="send">Changes the job at a place in the API.</param>
    /// <param name="done">Says what has become of a job, by the server's answer and its name.</param>
    private static async Task EachAsync(
        ParseResult parsed, Argument<string[]> names, Session session, Func<string, Task<JsonElement>> send, Func<JsonElement, string, string> done)
    {
        // A name that can be none must not be found after half of the others were changed.
        var all = parsed.GetValue(names)!.Distinct(StringComparer.Ordinal).Select(name => (Name: name, Path: JobName.Path(name))).ToList();
        foreach (var (name, path) in all)
        {
            var answer = await send(path);
            Say(session, answer, name, done(answer, name));
        }
    }

    private static void Say(Session session, JsonElement answer, string name, string said)
    {
        session.Print(answer, [name], () => session.Terminal.Out.WriteLine(said));
        Unreached.Note(session.Terminal, answer);
    }
}
