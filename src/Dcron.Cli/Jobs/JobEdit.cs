using System.Net;
using System.Text.Json;
using Dcron.Cli.Commands;
using Dcron.Cli.Output;
using Dcron.Cli.Primitives;
using Dcron.Contracts.Client;
using Dcron.Core.Yaml;

namespace Dcron.Cli.Jobs;

/// <summary>Opens a job's document in an editor and saves the result, unless the job was changed concurrently.</summary>
internal static class JobEdit
{
    public static Verb Build(GlobalOptions options)
    {
        var name = JobName.Argument(options);
        return new Verb(
            "edit",
            "Opens a job in your editor (VISUAL or EDITOR) and applies the changes when the editor exits.",
            "EDITOR=nano dcron job edit nightly-backup",
            options,
            (parsed, session, cancel) => EditAsync(session, parsed.GetRequiredValue(name), cancel))
        { name };
    }

    private static async Task EditAsync(Session session, string name, CancellationToken cancel)
    {
        var job = await session.Api.GetJobAsync(await JobName.ResolveAsync(name, session, cancel), cancel);
        if (JobList.Source(new JobOutline(job.Json)) is { Length: > 0 } source)
            throw Failure.Refused($"Job '{name}' is defined by {source}. Edit that line instead.", []);

        using var text = new StringWriter();
        text.WriteLine($"# Job {name}. Save and exit to apply your changes. Exit without changes to cancel.");
        YamlWriter.Write(text, JobShow.DocumentOf(job.Json));
        var file = new EditedFile(name + ".yaml", text.ToString());
        while (true)
        {
            await file.OpenAsync(session.Terminal, cancel);
            if (!file.IsChanged())
            {
                file.Delete();
                session.Terminal.Note("nothing was changed");
                return;
            }

            try
            {
                var answer = await session.Api.PutJobAsync(name, Document(file, name, session.Terminal), job.ETag ?? "", cancel);
                file.Delete();
                session.Say(answer, name, $"{ValueText.Change(answer.Value.Change)} {name}");
                Unreached.Note(session.Terminal, answer.Value.Unreached);
                return;
            }
            catch (Failure failure) when (WantsAnotherTry(session.Terminal, failure))
            {
                // Reopen the editor with the user's edits.
            }
            catch (Failure failure)
            {
                throw new Failure(
                    failure.ExitCode, failure.Message, [.. failure.Details, $"Your edits are saved. Retry with: dcron job apply -f {file.Path}"]);
            }
        }
    }

    private static string Document(EditedFile file, string name, Terminal terminal)
    {
        var documents = JobFile.Parse(InputFile.ReadText(file.Path, terminal), file.Path);
        var document = documents.Count == 1 ? documents[0].Json : throw Failure.WrongCall($"{file.Path} must contain 1 job, not {documents.Count}.");
        if (document.ValueKind != JsonValueKind.Object) throw Failure.WrongCall($"{file.Path} no longer contains a job document.");
        return new JobOutline(document).Name == name
            ? document.GetRawText()
            : throw Failure.WrongCall($"Job '{name}' cannot be renamed. Use 'dcron job apply' to create a job with another name.");
    }

    private static bool WantsAnotherTry(Terminal terminal, Failure failure)
    {
        // After a concurrent change to the job, any retry would be rejected too.
        if (!terminal.CanAsk || failure.ExitCode == ExitCode.Unreachable || failure.Status == (int)HttpStatusCode.PreconditionFailed) return false;
        terminal.Note(failure.Message);
        foreach (var detail in failure.Details) terminal.Note("  " + detail);
        return terminal.Ask("Edit again? [Y/n]")?.Trim().ToLowerInvariant() is "" or "y" or "yes";
    }
}
