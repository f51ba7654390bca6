using Dcron.Api.Http;

namespace Dcron.Api.Ops;

/// <summary>Ops commands for jobs and the scheduler.</summary>
public static class DcronPalette
{
    private static readonly OpsArgument JobArgument = new("job", "-j", "job name");

    public static OpsPalette Create(IDcronClient client, NodeService nodes) =>
        new(
            "dcron",
            "manage jobs",
            [
                new OpsCommand("jobs", "list all jobs with their state and next due time", [], (_, cancel) =>
                    ListJobsAsync(client, cancel)
                ).WithRequiredPermission(Right.See),
                OpsCommand
                    .Create(
                        "run",
                        "run a job now",
                        (values, cancel) => RunJobAsync(client, values, cancel),
                        JobArgument
                    )
                    .WithRequiredPermission(Right.Operate),
                OpsCommand
                    .Create(
                        "pause",
                        "pause a job until it is resumed",
                        (values, cancel) => SendCommandAsync(client, CreatePause(values), "paused", cancel),
                        JobArgument,
                        new OpsArgument("reason", "-r", "reason for the pause", Required: false)
                    )
                    .WithRequiredPermission(Right.Operate),
                OpsCommand
                    .Create(
                        "resume",
                        "resume a paused job",
                        (values, cancel) =>
                            SendCommandAsync(client, new JobCommand.Resume(ParseJob(values)), "resumed", cancel),
                        JobArgument
                    )
                    .WithRequiredPermission(Right.Operate),
                OpsCommand
                    .Create(
                        "why",
                        "show a job's recent due times and anything that prevents it from running",
                        (values, cancel) => ExplainRunsAsync(client, ParseJob(values), cancel),
                        JobArgument
                    )
                    .WithRequiredPermission(Right.See),
                OpsCommand
                    .Create("leader", "show the active scheduler", async (_, cancel) =>
                        [(await client.GetClusterStatusAsync(cancel)).SchedulerNode]
                    )
                    .WithRequiredPermission(Right.See),
                .. MemberCommands.CreateDrainCommands(client, nodes),
            ]
        );

    private static JobCommand.Pause CreatePause(OpsArgumentValues values) =>
        new(ParseJob(values), values.GetOptional("reason") ?? "") { By = "ops" };

    private static JobId ParseJob(OpsArgumentValues values) =>
        JobId.TryParse(values["job"], out var job)
            ? job
            : throw new OpsRefusedException(
                $"'{values["job"]}' is not a valid job name: it must be {JobId.WhyInvalid(values["job"])}."
            );

    private static IAsyncEnumerable<string> ListJobsAsync(IDcronClient client, CancellationToken cancel) =>
        Paging
            .ReadJobPagesAsync(after => client.ListJobsAsync(after, Parameter.MaxLimit, cancel))
            .Select(page => OpsTable.Format(["JOB", "SCHEDULE", "STATE", "NEXT DUE"], page.Items.Select(ToTableRow)))
            .SelectMany((lines, pageIndex) => pageIndex == 0 ? lines : lines.Skip(1));

    private static string[] ToTableRow(JobView job) =>
        [
            job.Definition.Name.Value,
            job.Definition.Schedule.Text,
            job.State,
            job.NextDueTimes.IsEmpty ? "" : FormatTime(job.NextDueTimes[0]),
        ];

    private static async Task<IEnumerable<string>> RunJobAsync(
        IDcronClient client,
        OpsArgumentValues values,
        CancellationToken cancel
    )
    {
        var run = new JobCommand.Run(ParseJob(values), RunSuffix.CreateForManualRun()) { By = "ops" };
        var reply = await SchedulerUnavailableException.SendNonIdempotentAsync(
            () => client.SendAsync(run, cancel),
            $"Job '{run.Job}' may or may not have started, so retrying could run it twice. Check 'dcron job history {run.Job}' first."
        );
        return reply is JobReply.RunAccepted accepted
            ? [accepted.Execution.ToString()]
            : throw RefusalException.FromReply(reply);
    }

    private static async Task<IEnumerable<string>> SendCommandAsync(
        IDcronClient client,
        JobCommand command,
        string done,
        CancellationToken cancel
    )
    {
        if (await client.SendAsync(command, cancel) is var reply && reply is not JobReply.Accepted accepted)
            throw RefusalException.FromReply(reply);
        var result = $"{done} {command.Job}";
        if (accepted.Unreached.Count == 0)
            return [result];
        var nodes = string.Join(", ", accepted.Unreached);
        return [result, $"not confirmed by {nodes}: armed attempts and watched crontab lines may still start there"];
    }

    private static async Task<IEnumerable<string>> ExplainRunsAsync(
        IDcronClient client,
        JobId job,
        CancellationToken cancel
    )
    {
        var answer = await client.ExplainRunsAsync(job, new WhyQuestion(null, null, null), cancel)
            ?? throw RefusalException.JobNotFound(job);
        var rows = answer.Entries.Select(e => (string[])[FormatTime(e.Due), $"{e.Outcome}", e.Node ?? "", e.Reason]);
        var table = answer.Entries.IsEmpty
            ? ["no due times yet"]
            : OpsTable.Format(["DUE", "OUTCOME", "NODE", "WHY"], rows);
        // Sanitize each line: earlier releases stored reasons with control characters, which a terminal would
        // interpret.
        return answer
            .CurrentBlockers.Select(reason => "now: " + reason)
            .Concat(table)
            .Select(line => OperatorNote.Sanitize(line, line.Length));
    }

    private static string FormatTime(DateTimeOffset time) => Instants.Format(time);
}
