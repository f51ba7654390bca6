using System.Runtime.CompilerServices;
using Dcron.Actors.Client;
using Dcron.Actors.Protocol;
using Dcron.Api.Http;
using Dcron.Application.Errors;
using Dcron.Application.Jobs;
using Dcron.Application.Nodes;
using Dcron.Core.Definitions;
using Dcron.Core.History;
using Dcron.Core.Identity;
using Dcron.Core.Jobs;

namespace Dcron.Api.Ops;

/// <summary>Ops commands for jobs and the scheduler.</summary>
public static class DcronPalette
{
    private static readonly OpsArgument Job = new("job", "-j", "job name");

    public static OpsPalette Of(IDcronClient client, NodeService nodes) => new("dcron", "manage jobs",
    [
        new OpsCommand("jobs", "list all jobs with their state and next due time", [], (_, cancel) => ListAsync(client, cancel)).Needs(Right.See),
        OpsCommand.Of("run", "run a job now", (values, cancel) => RunAsync(client, values, cancel), Job).Needs(Right.Operate),
        OpsCommand.Of(
            "pause",
            "pause a job until it is resumed",
            (values, cancel) => OrderAsync(client, new JobCommand.Pause(JobOf(values), values.Find("reason") ?? "") { By = "ops" }, "paused", cancel),
            Job,
            new OpsArgument("reason", "-r", "reason for the pause", Required: false)).Needs(Right.Operate),
        OpsCommand.Of("resume", "resume a paused job", (values, cancel) => OrderAsync(client, new JobCommand.Resume(JobOf(values)), "resumed", cancel), Job)
            .Needs(Right.Operate),
        OpsCommand.Of(
            "why",
            "show a job's recent due times and anything that prevents it from running",
            (values, cancel) => WhyAsync(client, JobOf(values), cancel),
            Job).Needs(Right.See),
        OpsCommand.Of("leader", "show the active scheduler", async (_, cancel) => [(await client.ShowClusterAsync(cancel)).SchedulerNode]).Needs(Right.See),
        .. MemberCommands.OfWork(client, nodes),
    ]);

    private static JobId JobOf(OpsValues values) =>
        JobId.TryOf(values["job"], out var job)
            ? job
            : throw new OpsRefusedException($"'{values["job"]}' is not a valid job name: it must be {JobId.WhyNot(values["job"])}.");

    private static async IAsyncEnumerable<string> ListAsync(IDcronClient client, [EnumeratorCancellation] CancellationToken cancel)
    {
        for (JobId? after = null; ;)
        {
            var page = await client.ListJobsAsync(after, Parameter.MaxLimit, cancel);
            foreach (var line in OpsTable.Lines(["JOB", "SCHEDULE", "STATE", "NEXT DUE"], page.Items.Select(Row)).Skip(after is null ? 0 : 1)) yield return line;
            if (page.Next is null || page.Items.IsEmpty) yield break;
            after = page.Items[^1].Definition.Name;
        }
    }

    private static string[] Row(JobView job) =>
        [job.Definition.Name.Value, job.Definition.Schedule.Text, job.State, job.Next.IsEmpty ? "" : TimeOf(job.Next[0])];

    private static async Task<IEnumerable<string>> RunAsync(IDcronClient client, OpsValues values, CancellationToken cancel)
    {
        var run = new JobCommand.Run(JobOf(values), RunSuffix.Manual()) { By = "ops" };
        var reply = await SchedulerUnavailableException.SendOnceAsync(
            () => client.SendAsync(run, cancel),
            $"Job '{run.Job}' may or may not have started, so retrying could run it twice. Check 'dcron job history {run.Job}' first.");
        return reply is JobReply.RunAccepted accepted ? [accepted.Execution.ToString()] : throw RefusalException.Of(reply);
    }

    private static async Task<IEnumerable<string>> OrderAsync(IDcronClient client, JobCommand command, string done, CancellationToken cancel)
    {
        if (await client.SendAsync(command, cancel) is var reply && reply is not JobReply.Accepted accepted) throw RefusalException.Of(reply);
        string[] said = [$"{done} {command.Job}"];
        return accepted.Unreached.Count == 0
            ? said
            : [.. said, $"not confirmed by {string.Join(", ", accepted.Unreached)}: armed attempts and watched crontab lines may still start there"];
    }

    private static async Task<IEnumerable<string>> WhyAsync(IDcronClient client, JobId job, CancellationToken cancel)
    {
        var answer = await client.WhyAsync(job, new WhyQuestion(null, null, null), cancel) ?? throw RefusalException.NotFound(job);
        var rows = answer.Entries.Select(e => (string[])[TimeOf(e.Due), e.Outcome, e.Node ?? "", e.Reason]);
        var table = answer.Entries.IsEmpty ? ["no due times yet"] : OpsTable.Lines(["DUE", "OUTCOME", "NODE", "WHY"], rows);
        // Earlier releases stored reasons with control characters, which a terminal would interpret.
        return answer.Now.Select(reason => "now: " + reason).Concat(table).Select(line => OperatorNote.Clean(line, line.Length));
    }

    private static string TimeOf(DateTimeOffset time) => Instants.Text(time);
}
