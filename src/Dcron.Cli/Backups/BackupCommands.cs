using System.Runtime.InteropServices;
using Dcron.Cli.Commands;
using Dcron.Cli.Output;
using Dcron.Cli.Primitives;

namespace Dcron.Cli.Backups;

internal static class BackupCommands
{
    public static Command Build(GlobalOptions options) =>
        CommandGroup.Create(
            "backup",
            "Backs up the cluster state to a file, and restores it on any storage backend.",
            BuildCreateVerb(options),
            BuildRestoreVerb(options)
        );

    private static Verb BuildCreateVerb(GlobalOptions options)
    {
        var file = new Argument<string>("file")
        {
            Description = "File to create, readable only by you, or '-' for standard output.",
        };
        var force = new Option<bool>("--force")
        {
            Description = "Overwrite an existing file once the new backup is complete.",
        };
        return new Verb(
            "create",
            "Backs up a running cluster: jobs and their state, the trash, calendars, pauses, drained nodes, tokens, channels and firing alerts.",
            "dcron backup create dcron-backup.json",
            options,
            async (parsed, session, cancel) =>
            {
                var path = parsed.GetRequiredValue(file);
                using var target = path == "-" ? null : CreateBackupFile(path, parsed.GetValue(force));
                var (backup, contents) = await session.Api.CreateBackupAsync(cancel);
                if (target is null)
                {
                    session.Terminal.Out.WriteLine(backup.GetRawText());
                    session.Terminal.PrintNote($"saved {DescribeContents(contents.Value)}");
                    return;
                }

                target.Write(JsonMarshal.GetRawUtf8Value(backup), parsed.GetValue(force));
                session.PrintMessage(contents, path, $"saved {DescribeContents(contents.Value)} in {path}");
            }
        )
        {
            file,
            force,
        };
    }

    /// <exception cref="Failure">The file already exists or cannot be created.</exception>
    private static PrivateOutputFile CreateBackupFile(string path, bool overwrite)
    {
        if (path.Length == 0 || Directory.Exists(path))
            throw Failure.CreateUsageError($"'{path}' is not a file. Specify one, such as dcron-backup.json.");
        // Never replace a link, or a device or pipe (which have length 0), with a regular file.
        if (new FileInfo(path) is { Exists: true } and ({ Length: 0 } or { LinkTarget: not null }))
            throw Failure.CreateUsageError(
                $"{path} is empty, a link or a device, and will not be replaced. Specify another file, or '-' for standard output."
            );
        if (File.Exists(path) && !overwrite)
            throw Failure.CreateUsageError(
                $"{path} already exists. Specify another file, or use --force to overwrite it."
            );
        return new PrivateOutputFile(path);
    }

    private static Verb BuildRestoreVerb(GlobalOptions options)
    {
        var file = new Argument<string>("file")
        {
            Description = "File from 'dcron backup create', or '-' for standard input.",
        };
        var catchUp = new Option<bool>("--catch-up")
        {
            Description =
                "Apply each job's misfire policy to the runs due since the backup. This can repeat runs that already happened.",
        };
        var paused = new Option<bool>("--paused")
        {
            Description = "Keep all jobs paused until you run 'dcron cluster resume'.",
        };
        var dryRun = new Option<bool>("--dry-run")
        {
            Description = "Validate the file and the cluster without restoring.",
        };
        return new Verb(
            "restore",
            "Restores a backup into an empty cluster, skipping runs due since the backup. Stop the source cluster first, or both will run the jobs.",
            "dcron backup restore dcron-backup.json",
            options,
            async (parsed, session, cancel) =>
            {
                var path = parsed.GetRequiredValue(file);
                await using var backup = InputFile.Open(path, session.Terminal);
                var dry = parsed.GetValue(dryRun);
                var answer = await RestoreAsync(
                    session.Api,
                    backup,
                    parsed.GetValue(catchUp),
                    parsed.GetValue(paused),
                    dry,
                    cancel
                );
                session.Print(answer, _ => [path], PrintResult);

                void PrintResult(BackupRestoredResponse restored)
                {
                    var action = dry ? "would restore" : "restored";
                    session.Terminal.Out.WriteLine($"{action} {DescribeContents(restored.Contents)}");
                    foreach (var note in restored.Notes)
                        session.Terminal.Out.WriteLine(note);
                }
            }
        )
        {
            file,
            catchUp,
            paused,
            dryRun,
        };
    }

    private static async Task<Response<BackupRestoredResponse>> RestoreAsync(
        DcronApiClient api,
        Stream backup,
        bool catchUp,
        bool paused,
        bool dryRun,
        CancellationToken cancel
    )
    {
        // Check the connection and token first, so that their failure is not reported as an interrupted restore.
        await api.WhoAmIAsync(cancel);
        try
        {
            return await api.RestoreBackupAsync(backup, catchUp, paused, dryRun, cancel);
        }
        catch (Failure failure) when (failure is { ExitCode: ExitCode.Unreachable, HttpStatus: null })
        {
            throw Failure.CreateUnreachable(
                $"The connection to {api.Connection.Endpoint} was lost. "
                    + "Repeat the restore if 'dcron cluster show' lists its pause or there are no jobs. Otherwise it completed, and jobs may be running."
            );
        }
    }

    private static string DescribeContents(BackupContentsResponse contents)
    {
        (int Count, string Word)[] kinds =
        [
            (contents.Jobs, "job"),
            (contents.DeletedJobs, "deleted job"),
            (contents.Calendars, "calendar"),
            (contents.Pauses, "pause"),
            (contents.DrainedNodes, "drained node"),
            (contents.Tokens, "token"),
            (contents.Channels ?? 0, "channel"),
            (contents.OpenAlerts, "firing alert"),
        ];
        var shown = kinds.Where((kind, i) => i == 0 || kind.Count > 0);
        return string.Join(", ", shown.Select(kind => DisplayText.Pluralize(kind.Count, kind.Word)));
    }
}
