using System.CommandLine;
using Dcron.Cli.Commands;
using Dcron.Cli.Output;
using Dcron.Cli.Primitives;
using Dcron.Core.Primitives;

namespace Dcron.Cli.Jobs;

/// <summary>Brings deleted jobs back: those named, or all that were deleted since a time.</summary>
internal static class JobRestore
{
    private const string Deleted = "api/jobs:deleted";

    public static Verb Build(GlobalOptions options)
    {
        var names = new Argument<string[]>("NAME") { Description = "The names of the jobs.", Arity = ArgumentArity.ZeroOrMore };
        var since = new Option<string?>("--since") { Description = "All that were deleted since then: a time, or how long ago, such as 2h.", HelpName = "TIME" };
        return new Verb(
            "restore",
            "Brings jobs back from the trash, with their pause, their last outcomes and their revisions.",
            "dcron job restore nightly-backup",
            options,
            async (parsed, session, cancel) =>
            {
                var all = parsed.GetValue(names)!.Distinct(StringComparer.Ordinal).ToList();
                if ((all.Count == 0) == (parsed.GetValue(since) is null))
                    throw Failure.WrongCall("Which jobs? Name one or more, or give --since TIME; 'dcron job list --deleted' lists them.");
                if (TimeText.Of(parsed, since, session.Terminal) is { } text && Instants.TryParse(text, out var from))
                {
                    await foreach (var job in session.Api.ListAsync(Deleted, null, cancel, job => job.Time("deletedAt") >= from)) all.Add(job.Text("name"));
                    if (all.Count == 0) session.Terminal.Note("Nothing was deleted since then.");
                }

                foreach (var name in all) JobName.Path(name);
                foreach (var name in all)
                {
                    var answer = await session.Api.SendAsync(HttpMethod.Post, JobName.Path(name) + "/restore", null, cancel);
                    session.Print(answer, [name], () => session.Terminal.Out.WriteLine($"restored {name}{(answer.Member("paused") is null ? "" : ", paused")}"));
                    foreach (var warning in answer.Items("warnings")) session.Terminal.Note($"job '{name}': {warning}");
                }
            })
        { names, since };
    }

    public static async Task PrintAsync(Session session, CancellationToken cancel) =>
        await session.PrintListAsync(session.Api.ListAsync(Deleted, null, cancel), "name", async jobs =>
        {
            var grid = new Grid("Name", "Deleted", "Kept until", "Schedule");
            await foreach (var job in jobs)
                grid.Add(job.Text("name"), job.Text("deletedAt"), job.Text("keptUntil"), JobList.Schedule(job.Member("definition") ?? default));
            grid.Print(session.Terminal);
        });
}
