using System.CommandLine;
using System.Runtime.InteropServices;
using Dcron.Cli.Commands;
using Dcron.Cli.Output;
using Dcron.Cli.Primitives;
using Dcron.Contracts.Client;
using Dcron.Contracts.Responses;

namespace Dcron.Cli.Backups;

internal static class BackupCommands
{
    public static Command Build(GlobalOptions options) =>
        Noun.Of("backup", "Saves what a cluster knows in one file, and brings it back on any store.", Create(options), Restore(options));

    private static Verb Create(GlobalOptions options)
    {
        var file = new Argument<string>("file") { Description = "Where to write it, readable by you alone; '-' is standard output." };
        var force = new Option<bool>("--force") { Description = "Replace a backup that is there, once the new one is complete." };
        return new Verb(
            "create",
            "Saves jobs with their state, the trash, calendars, pauses, drained nodes, tokens and open alerts, while the cluster works.",
            "dcron backup create dcron-backup.json",
            options,
            async (parsed, session, cancel) =>
            {
                var path = parsed.GetRequiredValue(file);
                using var target = path == "-" ? null : new BackupTarget(path, parsed.GetValue(force));
                var (backup, contents) = await session.Api.CreateBackupAsync(cancel);
                if (target is null)
                {
                    session.Terminal.Out.WriteLine(backup.GetRawText());
                    session.Terminal.Note($"saved {Words(contents.Value)}");
                    return;
                }

                target.Write(JsonMarshal.GetRawUtf8Value(backup));
                session.Say(contents, path, $"saved {Words(contents.Value)} in {path}");
            })
        { file, force };
    }

    private static Verb Restore(GlobalOptions options)
    {
        var file = new Argument<string>("file") { Description = "What 'dcron backup create' wrote; '-' is standard input." };
        var catchUp = new Option<bool>("--catch-up") { Description = "Run what was due since, by each job's misfire policy. It may have run already." };
        var paused = new Option<bool>("--paused") { Description = "Leave all jobs paused, until 'dcron cluster resume'." };
        var dryRun = new Option<bool>("--dry-run") { Description = "Check file and cluster, and change nothing." };
        return new Verb(
            "restore",
            "Brings a backup into an empty cluster; what was due since is skipped. Stop the cluster that it came from first, or both run its jobs.",
            "dcron backup restore dcron-backup.json",
            options,
            async (parsed, session, cancel) =>
            {
                var path = parsed.GetRequiredValue(file);
                await using var backup = InputFile.Open(path, session.Terminal);
                var answer = await SendAsync(session.Api, backup, parsed.GetValue(catchUp), parsed.GetValue(paused), parsed.GetValue(dryRun), cancel);
                session.Print(answer, _ => [path], restored =>
                {
                    session.Terminal.Out.WriteLine($"{(parsed.GetValue(dryRun) ? "would restore" : "restored")} {Words(restored.Contents)}");
                    foreach (var note in restored.Notes) session.Terminal.Out.WriteLine(note);
                });
            })
        { file, catchUp, paused, dryRun };
    }

    private static async Task<Response<BackupRestoredResponse>> SendAsync(
        DcronApiClient api, Stream backup, bool catchUp, bool paused, bool dryRun, CancellationToken cancel)
    {
        // So that a node which is not there, or refuses the token, is not taken for one that broke off.
        await api.WhoAmIAsync(cancel);
        try
        {
            return await api.RestoreBackupAsync(backup, catchUp, paused, dryRun, cancel);
        }
        catch (Failure failure) when (failure is { ExitCode: ExitCode.Unreachable, Status: null })
        {
            throw Failure.Unreachable($"The connection to {api.Connection.Endpoint} broke. "
                + "Repeat the restore if 'dcron cluster show' names its pause or there are no jobs; else it has finished, and jobs may run.");
        }
    }

    private static string Words(BackupContentsResponse contents)
    {
        (int Count, string Word)[] kinds =
        [
            (contents.Jobs, "job"), (contents.DeletedJobs, "deleted job"), (contents.Calendars, "calendar"), (contents.Pauses, "pause"),
            (contents.DrainedNodes, "drained node"), (contents.Tokens, "token"), (contents.OpenAlerts, "open alert"),
        ];
        return string.Join(", ", kinds.Where((kind, i) => i == 0 || kind.Count > 0).Select(kind => $"{kind.Count} {kind.Word}{(kind.Count == 1 ? "" : "s")}"));
    }
}
