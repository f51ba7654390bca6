using Dcron.Cli.Commands;
using Dcron.Cli.Output;
using Dcron.Cli.Primitives;
using Dcron.Core.Yaml;

namespace Dcron.Cli.Jobs;

/// <summary>Edits a job's document in an editor and saves it, unless the job changed concurrently.</summary>
internal static class JobEdit
{
    public static Verb Build(GlobalOptions options)
    {
        var name = JobName.CreateArgument(options);
        return new Verb(
            "edit",
            "Opens a job in your editor (VISUAL or EDITOR) and applies the changes when the editor exits.",
            "EDITOR=nano dcron job edit nightly-backup",
            options,
            (parsed, session, cancel) => EditAsync(session, parsed.GetRequiredValue(name), cancel)
        )
        {
            name,
        };
    }

    private static async Task EditAsync(Session session, string name, CancellationToken cancel)
    {
        var job = await session.Api.GetJobAsync(await JobName.ResolveAsync(name, session, cancel), cancel);
        if (JobList.FormatCrontabSource(new JobOutline(job.Json)) is { Length: > 0 } source)
            throw Failure.CreateRefused($"Job '{name}' is defined by {source}. Edit that line instead.", []);

        using var text = new StringWriter();
        text.WriteLine($"# Job {name}. Save and exit to apply your changes. Exit without changes to cancel.");
        YamlWriter.Write(text, JobShow.ExtractDocument(job.Json));
        var file = new EditedFile(name + ".yaml", text.ToString());
        while (true)
        {
            await file.OpenInEditorAsync(session.Terminal, cancel);
            if (!file.IsChanged())
            {
                file.Delete();
                session.Terminal.PrintNote("nothing was changed");
                return;
            }

            try
            {
                var document = ReadEditedDocument(file, name, session.Terminal);
                var answer = await session.Api.PutJobAsync(name, document, job.ETag ?? "", cancel);
                file.Delete();
                session.PrintMessage(answer, name, $"{ValueText.FormatChangeKind(answer.Value.Change)} {name}");
                UnreachedNodeWarning.PrintIfAny(session.Terminal, answer.Value.Unreached);
                return;
            }
            catch (Failure failure) when (AskToEditAgain(session.Terminal, failure))
            {
                // Reopen the editor with the user's edits.
            }
            catch (Failure failure)
            {
                var hint = $"Your edits are saved. Retry with: dcron job apply -f {file.Path}";
                throw new Failure(failure.ExitCode, failure.Message, [.. failure.Details, hint]);
            }
        }
    }

    private static string ReadEditedDocument(EditedFile file, string name, Terminal terminal)
    {
        var documents = JobFile.Parse(InputFile.ReadText(file.Path, terminal), file.Path);
        if (documents.Count != 1)
            throw Failure.CreateUsageError($"{file.Path} must contain 1 job, not {documents.Count}.");
        var document = documents[0].Json;
        if (document.ValueKind != JsonValueKind.Object)
            throw Failure.CreateUsageError($"{file.Path} no longer contains a job document.");
        return new JobOutline(document).Name == name
            ? document.GetRawText()
            : throw Failure.CreateUsageError(
                $"Job '{name}' cannot be renamed. Use 'dcron job apply' to create a job with another name."
            );
    }

    private static bool AskToEditAgain(Terminal terminal, Failure failure)
    {
        // After a concurrent change to the job, any retry would be rejected too.
        var isConflict = failure.HttpStatus == (int)HttpStatusCode.PreconditionFailed;
        if (!terminal.CanPrompt || failure.ExitCode == ExitCode.Unreachable || isConflict)
            return false;
        terminal.PrintNote(failure.Message);
        foreach (var detail in failure.Details)
            terminal.PrintNote("  " + detail);
        return terminal.Prompt("Edit again? [Y/n]")?.Trim().ToLowerInvariant() is "" or "y" or "yes";
    }
}
