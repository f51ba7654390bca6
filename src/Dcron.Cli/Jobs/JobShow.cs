using Dcron.Cli.Commands;
using Dcron.Cli.Output;
using Dcron.Cli.Primitives;

namespace Dcron.Cli.Jobs;

internal static class JobShow
{
    /// <summary>The fields that the server adds. All others belong to the job document, including those unknown to this
    /// client.</summary>
    private static readonly string[] ServerOwnedFields =
    [
        .. typeof(JobResponse)
            .GetConstructors()[0]
            .GetParameters()
            .Select(member => JsonMembers.ToJsonName(member.Name!)),
    ];

    public static Verb Build(GlobalOptions options)
    {
        var name = JobName.CreateArgument(options);
        var document = new Option<bool>("--document")
        {
            Description = "Print only the job document, ready to edit and apply. Add -o yaml for YAML.",
        };
        return new Verb(
            "show",
            "Shows a job's definition, state, next due times and last outcomes. Use --document for an editable copy.",
            "dcron job show nightly-backup --document -o yaml > nightly-backup.yaml",
            options,
            async (parsed, session, cancel) =>
            {
                var resolved = await JobName.ResolveAsync(parsed.GetRequiredValue(name), session, cancel);
                var job = await session.Api.GetJobAsync(resolved, cancel);
                string[] names = [new JobOutline(job.Json).Name];
                var firing =
                    session.IsHumanReadable && !parsed.GetValue(document)
                        ? await GetFiringAlertsAsync(session, names[0], cancel)
                        : [];
                if (parsed.GetValue(document))
                    session.Print(ExtractDocument(job.Json), names, () =>
                        JsonOutput.Print(session.Terminal, ExtractDocument(job.Json))
                    );
                else
                    session.Print(job.Json, names, () => Print(session.Terminal, job.Value, job.Json, firing));
            }
        )
        {
            name,
            document,
        };
    }

    public static JsonElement ExtractDocument(JsonElement job) =>
        JsonOutput.BuildElement(json =>
        {
            json.WriteStartObject();
            foreach (var member in job.EnumerateObject())
                if (!ServerOwnedFields.Contains(member.Name))
                    member.WriteTo(json);

            json.WriteEndObject();
        });

    private static async Task<IReadOnlyList<AlertResponse>> GetFiringAlertsAsync(
        Session session,
        string job,
        CancellationToken cancel
    )
    {
        try
        {
            return (await session.Api.GetJobAlertStatusAsync(job, cancel)).Value.Open;
        }
        catch (Failure failure)
        {
            // Older servers lack the job filter (400) or alerts altogether (404).
            if (failure.HttpStatus is not (400 or 404))
                session.Terminal.PrintNote($"The job's alerts are not shown: {failure.Message}");
            return [];
        }
    }

    private static void Print(Terminal terminal, JobResponse job, JsonElement json, IReadOnlyList<AlertResponse> firing)
    {
        var facts = new KeyValueList();
        // Filter inline instead of extracting the document: starting a JSON writer would slow down the command.
        foreach (var member in json.EnumerateObject())
            if (!ServerOwnedFields.Contains(member.Name))
                AddFlattenedJson(terminal, facts, member.Name, member.Value);

        facts.Add("state", JobList.FormatState(job));
        facts.Add("fault", job.Fault);
        var alerts = firing.Select(alert =>
            $"{alert.Kind} since {alert.At.ToDisplayText()}: {StoredReason.ToDisplayText(alert.Cause)}"
        );
        facts.Add("firing", string.Join('\n', alerts));
        if (job.Paused is { } pause)
        {
            var withOthers = pause.Rule is { Length: > 0 } rule
                ? $" (by pause rule {rule}; see 'dcron cluster show')"
                : "";
            facts.Add("paused", PauseOptions.Describe(pause.At, pause.Until, pause.By, pause.Reason) + withOthers);
        }

        var within = new JobOutline(json).Jitter is { Length: > 0 } jitter ? $" (jitter up to {jitter})" : "";
        // A loop, because LINQ over a value type is not precompiled and would slow startup.
        var next = new string[job.Next.Count];
        for (var index = 0; index < next.Length; index++)
            next[index] = job.Next[index].ToDisplayText() + within;
        facts.Add("next due", string.Join('\n', next));
        var excluded = job.NextExcluded.Select(one => $"{one.Due.ToDisplayText()} {one.Reason}");
        facts.Add("excluded", string.Join('\n', excluded));
        facts.Add("unfinished", piped: "open", string.Join('\n', job.Open.Select(execution => execution.Id)));
        var last = job.Last.Select(one => $"{one.ExecutionId} {one.Outcome} {StoredReason.ToDisplayText(one.Reason)}");
        facts.Add("last", string.Join('\n', last.Select(line => line.TrimEnd())));
        AddOptionalDetails(facts, job);
        var dates = $"updated {job.UpdatedAt.ToDisplayText()}; created {job.CreatedAt.ToDisplayText()}";
        facts.Add("revision", $"{job.Revision}, {dates}");
        facts.Print(terminal);
    }

    private static void AddOptionalDetails(KeyValueList facts, JobResponse job)
    {
        facts.Add("warning", string.Join('\n', job.Warnings));
        facts.Add("waiting", piped: "waits", string.Join('\n', job.Waiting.Select(DescribeWaitingJoin)));
        facts.Add("dependent jobs", piped: "followed by", string.Join(", ", job.Followers));
        if (job.Backfill is { } backfill)
            facts.Add("backfill", JobBackfill.DescribeProgress(backfill));
    }

    private static string DescribeWaitingJoin(JoinResponse join)
    {
        var missing = string.Join(", ", join.Missing);
        return $"{join.Due.ToDisplayText()} {join.Suffix}".TrimEnd()
            + (missing.Length > 0 ? $" for {missing}" : " for a node or the end of the pause");
    }

    // Flattens nested objects to dotted names such as "work.kind", as validation errors do.
    public static void AddFlattenedJson(Terminal terminal, KeyValueList facts, string name, JsonElement value)
    {
        if (value.ValueKind == JsonValueKind.Object)
            foreach (var member in value.EnumerateObject())
                AddFlattenedJson(terminal, facts, $"{name}.{member.Name}", member.Value);
        else if (value.ValueKind == JsonValueKind.String && value.ToString() is "")
            facts.Add(name, "\"\"");
        // Redirected output keeps the released spelling, True and False, because scripts read it.
        else if (value.ValueKind is JsonValueKind.True or JsonValueKind.False && terminal.OutIsTerminal)
            facts.Add(name, value.GetRawText());
        else
            facts.Add(name, value.ToString());
    }
}
