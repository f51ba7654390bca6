using System.CommandLine;
using System.Net.Http.Headers;
using System.Runtime.InteropServices;
using System.Text.Json;
using Dcron.Cli.Api;
using Dcron.Cli.Commands;
using Dcron.Cli.Output;
using Dcron.Cli.Primitives;

namespace Dcron.Cli.Backups;

internal static class BackupCommands
{
    private static readonly (string Member, string Word)[] Kinds =
    [
        ("jobs", "job"), ("deletedJobs", "deleted job"), ("calendars", "calendar"), ("pauses", "pause"), ("drainedNodes", "drained node"),
        ("tokens", "token"), ("openAlerts", "open alert"),
    ];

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
                var backup = await session.Api.SendLongAsync("api/backup:create", body: (string?)null, cancel);
                var contents = backup.Member("contents") ?? throw Failure.Unreachable($"{session.Api.Endpoint} answered, but with no backup.");
                if (target is null)
                {
                    session.Terminal.Out.WriteLine(backup.GetRawText());
                    session.Terminal.Note($"saved {Words(contents)}");
                    return;
                }

                target.Write(JsonMarshal.GetRawUtf8Value(backup));
                session.Print(contents, [path], () => session.Terminal.Out.WriteLine($"saved {Words(contents)} in {path}"));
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
                using var body = new StreamContent(InputFile.Open(path, session.Terminal));
                body.Headers.ContentType = new MediaTypeHeaderValue("application/json");
                var query = Query.Of(("catchUp", Flag(catchUp)), ("paused", Flag(paused)), ("dryRun", Flag(dryRun)));
                var answer = await SendAsync(session.Api, query, body, cancel);
                session.Print(answer, [path], () =>
                {
                    session.Terminal.Out.WriteLine($"{(parsed.GetValue(dryRun) ? "would restore" : "restored")} {Words(answer.Member("contents") ?? default)}");
                    foreach (var note in answer.Items("notes")) session.Terminal.Out.WriteLine(note.ToString());
                });

                string? Flag(Option<bool> option) => parsed.GetValue(option) ? "true" : null;
            })
        { file, catchUp, paused, dryRun };
    }

    private static async Task<JsonElement> SendAsync(ApiConnection api, string query, HttpContent backup, CancellationToken cancel)
    {
        // So that a node which is not there, or refuses the token, is not taken for one that broke off.
        await api.GetAsync("api/whoami", cancel);
        try
        {
            return await api.SendLongAsync("api/backup:restore" + query, backup, cancel);
        }
        catch (Failure failure) when (failure is { ExitCode: ExitCode.Unreachable, Status: null })
        {
            throw Failure.Unreachable($"The connection to {api.Endpoint} broke. "
                + "Repeat the restore if 'dcron cluster show' names its pause or there are no jobs; else it has finished, and jobs may run.");
        }
    }

    private static string Words(JsonElement contents) => string.Join(
        ", ",
        from kind in Kinds
        let count = contents.Text(kind.Member)
        where count != "0" || kind == Kinds[0]
        select $"{count} {kind.Word}{(count == "1" ? "" : "s")}");
}
