using Dcron.Cli.Commands;
using Dcron.Cli.Output;
using Dcron.Cli.Primitives;
using Dcron.Core.Rules;

namespace Dcron.Cli.Jobs;

/// <summary><c>dcron run --dry-run</c>. It only reads the job and checks the request locally, so it cannot start a run
/// on any server version.</summary>
internal static class RunPreview
{
    /// <exception cref="Failure">The job does not exist, or the run would be rejected.</exception>
    public static async Task PrintAsync(Session session, string name, RunRequest run, CancellationToken cancel)
    {
        var job = await session.Api.GetJobAsync(name, cancel);
        var request = RunDocument.Read(JsonOutput.BuildElement(json => WriteRequest(json, run)), out var invalid);
        List<string> problems = [.. invalid.Select(problem => problem.ToString())];
        if (!JobDocument.TryReadStored(JobShow.ExtractDocument(job.Json), JobId.Parse(name), out var definition, out _))
            session.Terminal.PrintNote(
                "This version of dcron cannot parse the job's definition, so inputs and the overlap policy were not checked."
            );
        else if (problems.Count == 0)
            problems.AddRange(
                FindRejectionReasons(definition, job.Value, request, session.Terminal.Clock.GetUtcNow())
                    .OfType<string>()
            );
        if (problems.Count > 0)
            throw Failure.CreateRefused($"Dry run: a run of '{name}' would be rejected.", problems);

        // Values are left out because they may be secrets.
        var preview = JsonOutput.BuildElement(json =>
        {
            json.WriteStartObject();
            json.WriteBoolean("dryRun", true);
            json.WriteString("job", name);
            if (job.Json.FindMember("Work") is { } work)
            {
                json.WritePropertyName("work");
                work.WriteTo(json);
            }

            WriteArrayIfNotEmpty(json, "arguments", run.Arguments);
            WriteArrayIfNotEmpty(json, "nodes", run.Nodes);
            WriteArrayIfNotEmpty(json, "environment", run.Environment?.Select(pair => pair.Key));
            WriteArrayIfNotEmpty(json, "inputs", run.Inputs?.Select(pair => pair.Key));
            if (run.InPlaceOf is not null)
                json.WriteString("inPlaceOf", run.InPlaceOf);
            if (run.Force)
                json.WriteBoolean("force", true);
            json.WriteEndObject();
        });
        session.Print(preview, [name], () => Print(session.Terminal, preview));
        foreach (var warning in job.Value.Warnings)
            session.Terminal.PrintNote($"Warning: {warning}");
        session.Terminal.PrintNote(
            "Dry run: nothing was started. Permissions and node availability are checked when the job is run."
        );
    }

    private static IEnumerable<string?> FindRejectionReasons(
        JobDefinition definition,
        JobResponse job,
        RunDocument request,
        DateTimeOffset now
    )
    {
        // A rerun inherits inputs from the execution that it replaces, which only the server can read.
        if (request.ReplacedExecutionId is not { } replaced)
            yield return InputRules.WhyInvalid(definition.Inputs, request.Overrides.Environment);
        else if (replaced.Job != definition.Name)
            yield return $"{replaced} is not an execution of this job";
        if (request.ReplacedExecutionId is not null)
            yield return WatchedJobs.WhyRerunRefused(definition);
        if (!(request.Overrides with { Nodes = [] }).IsEmpty)
            yield return WatchedJobs.WhyOverridesRefused(definition);
        yield return request.Overrides.WhyNotApplicable(definition.Work);
        var skipsOverlap = !request.IgnoresOverlapPolicy && definition.Overlap == OverlapPolicy.Skip;
        if (skipsOverlap && job.Open.FirstOrDefault(open => open.Due <= now) is { } unfinished)
            yield return $"{unfinished.Id} has not finished and the job's overlap policy is skip; wait for it, or use --force";
    }

    private static void Print(Terminal terminal, JsonElement preview)
    {
        var facts = new KeyValueList();
        foreach (var member in preview.EnumerateObject().Where(member => member.Name != "dryRun"))
            JobShow.AddFlattenedJson(terminal, facts, member.Name, member.Value);
        facts.Print(terminal);
    }

    private static void WriteRequest(Utf8JsonWriter json, RunRequest run)
    {
        json.WriteStartObject();
        foreach (var (name, pairs) in new[] { ("environment", run.Environment), ("inputs", run.Inputs) })
        {
            if (pairs?.Any() != true)
                continue;
            json.WriteStartObject(name);
            foreach (var (key, value) in pairs)
                json.WriteString(key, value);
            json.WriteEndObject();
        }

        WriteArrayIfNotEmpty(json, "arguments", run.Arguments);
        WriteArrayIfNotEmpty(json, "nodes", run.Nodes);
        json.WriteBoolean("force", run.Force);
        if (run.InPlaceOf is not null)
            json.WriteString("inPlaceOf", run.InPlaceOf);
        json.WriteEndObject();
    }

    private static void WriteArrayIfNotEmpty(Utf8JsonWriter json, string name, IEnumerable<string>? values)
    {
        if (values?.Any() != true)
            return;
        json.WriteStartArray(name);
        foreach (var value in values)
            json.WriteStringValue(value);
        json.WriteEndArray();
    }
}
