using System.CommandLine.Parsing;
using Dcron.Cli.Commands;
using Dcron.Cli.Output;
using Dcron.Cli.Primitives;

namespace Dcron.Cli.Jobs;

/// <summary>Creates a shell job from options. The server validates the resulting document.</summary>
internal sealed class JobCreate
{
    private const int MaxRetries = 99;

    private readonly Option<string?> schedule = Text(
        "--schedule",
        "SCHEDULE",
        "Cron expression, or a form such as @daily, '@every 5m' or @manually."
    );
    private readonly Option<string?> timezone = Text(
        "--timezone",
        "ZONE",
        "IANA time zone of the schedule. Defaults to UTC."
    );

    private readonly Option<string[]> upstreamJobsOption = new("--after")
    {
        Description =
            "Run after this upstream job succeeds, instead of on a schedule. Repeat to wait for several jobs.",
        HelpName = "JOB",
    };

    private readonly Option<int?> retries = new("--retries")
    {
        Description = "Number of retries after a failed attempt. Defaults to 0.",
        HelpName = "N",
    };
    private readonly Option<string?> retryDelay = Text(
        "--retry-delay",
        "DURATION",
        "Delay before the first retry, such as 30s."
    );
    private readonly Option<string?> timeout = Text(
        "--timeout-after",
        "DURATION",
        "Job timeout: kill an attempt that runs longer than this, such as 10m."
    );
    private readonly Option<string?> overlapPolicyOption = Text(
        "--overlap",
        "allow|skip|queue|replace",
        "Overlap policy: what to do if the previous run has not finished."
    );
    private readonly Option<string?> description = Text("--description", "TEXT", "Description of the job.");
    private readonly Option<string[]> labels = KeyValueOptions.Create("--label", "Label to set on the job.");
    private readonly Option<string[]> tags = KeyValueOptions.Create("--tag", "Run only on nodes with this tag.");
    private readonly Option<string[]> environment = KeyValueOptions.Create(
        "--env",
        "Environment variable for the command."
    );

    private readonly Argument<string[]> command = new("COMMAND")
    {
        Description =
            "The command, after --. A single quoted string is run by the shell. Several words are run directly, as a program and its arguments.",
        Arity = ArgumentArity.OneOrMore,
    };

    public static Verb Build(GlobalOptions options)
    {
        var name = new Argument<string>("NAME") { Description = "Name of the new job." };
        var create = new JobCreate();
        create.overlapPolicyOption.AcceptOnlyFromAmong("allow", "skip", "queue", "replace");
        return new Verb(
            "create",
            "Creates a job that runs a command. Fails if the job already exists. For all other settings, use 'dcron job apply'.",
            "dcron job create nightly-backup --schedule '0 3 * * *' --retries 2 --timeout-after 1h -- /usr/local/bin/backup --full",
            options,
            (parsed, session, cancel) =>
            {
                create.Validate(parsed, options);
                var job = JobName.Validate(parsed.GetRequiredValue(name));
                var upstream = parsed.GetValue(create.upstreamJobsOption) ?? [];
                return CreateJobAsync(session, job, create.BuildDocument(parsed), upstream, cancel);
            }
        )
        {
            name,
            create.command,
            create.schedule,
            create.timezone,
            create.upstreamJobsOption,
            create.retries,
            create.retryDelay,
            create.timeout,
            create.overlapPolicyOption,
            create.description,
            create.labels,
            create.tags,
            create.environment,
        };
    }

    private static async Task CreateJobAsync(
        Session session,
        string name,
        JsonObject document,
        string[] upstream,
        CancellationToken cancel
    )
    {
        try
        {
            var created = await session.Api.CreateJobAsync(name, document.ToJsonString(), cancel);
            var summary = ScheduleSummary.FormatAsSuffix(session.Terminal, created);
            session.PrintMessage(created, name, $"created {name}{summary}");
            if (session.IsHumanReadable && created.Value.Next is [var next, ..])
                session.Terminal.PrintNote($"Next run: {next.ToDisplayText()}");
            foreach (var warning in created.Value.Warnings)
                session.Terminal.PrintNote($"Warning: {warning}");
            foreach (var missing in created.Value.Warnings.Count > 0 ? upstream : [])
            {
                if (await ExistsAsync(session, missing, cancel))
                    continue;
                if (await JobName.FindSimilarAsync(missing, session, cancel, except: name) is { } similar)
                    session.Terminal.PrintNote(
                        $"  Did you mean '{similar}'? Use 'dcron job edit {name}' to correct it."
                    );
            }

            UnreachedNodeWarning.PrintIfAny(session.Terminal, created.Value.Unreached);
        }
        catch (Failure failure) when (failure.HttpStatus == (int)HttpStatusCode.PreconditionFailed)
        {
            throw Failure.CreateRefused(
                $"Job '{name}' already exists and was not changed. Use 'dcron job edit {name}' or 'dcron job apply' to change it.",
                []
            );
        }
    }

    private void Validate(ParseResult parsed, GlobalOptions options)
    {
        const string hint = "The command goes after '--'. A schedule with spaces needs quotes.";
        UsageErrors.RequireDoubleDashBeforeValues(parsed, command, hint);
        var isDependent = parsed.GetValue(upstreamJobsOption) is { Length: > 0 };
        if (isDependent == (parsed.GetValue(schedule) is not null))
            throw UsageErrors.CreateFailure(parsed, "Specify either --schedule or --after");
        if (isDependent && parsed.GetValue(timezone) is not null)
            throw UsageErrors.CreateFailure(parsed, "--timezone requires --schedule");
        if (parsed.GetValue(retries) is < 0 or > MaxRetries)
            throw UsageErrors.CreateFailure(parsed, $"--retries must be from 0 to {MaxRetries}");
        if (parsed.GetValue(retryDelay) is not null && parsed.GetValue(retries) is null)
            throw UsageErrors.CreateFailure(parsed, "--retry-delay requires --retries");

        // Users mistake --timeout (the request timeout) after 'job create' for the job's timeout. Reject it, or the job
        // would be created without a timeout.
        var own = parsed.Tokens.SkipWhile(token => !ReferenceEquals(token, parsed.CommandResult.IdentifierToken));
        var hasRequestTimeout = own.Any(token =>
            token.Type == TokenType.Option && token.Value == options.RequestTimeoutOption.Name
        );
        if (hasRequestTimeout && parsed.GetValue(timeout) is null)
            throw Failure.CreateUsageError(
                "Use --timeout-after to set the job's timeout. --timeout is the request timeout; to set that, put it before 'job create'."
            );
    }

    private JsonObject BuildDocument(ParseResult parsed)
    {
        var words = parsed.GetRequiredValue(command);
        var upstream = parsed.GetValue(upstreamJobsOption) ?? [];
        var work = ToJsonObject(
            ("kind", "shell"),
            words is [var line] ? ("command", line) : ("arguments", ToJsonArray(words)),
            ("environment", ReadPairsAsJsonObject(parsed, environment))
        );
        return ToJsonObject(
            ("description", parsed.GetValue(description)),
            ("labels", ReadPairsAsJsonObject(parsed, labels)),
            ("schedule", parsed.GetValue(schedule)),
            ("after", ToJsonObject(("jobs", ToJsonArray([.. upstream.Select(JobName.Validate)])))),
            ("timezone", parsed.GetValue(timezone)),
            ("work", work),
            ("target", ToJsonObject(("tags", ReadPairsAsJsonObject(parsed, tags)))),
            ("overlap", parsed.GetValue(overlapPolicyOption)),
            ("retry", ToJsonObject(("attempts", parsed.GetValue(retries) + 1), ("delay", parsed.GetValue(retryDelay)))),
            ("timeout", parsed.GetValue(timeout))
        );
    }

    /// <summary>Builds an object, omitting members that are null or empty collections.</summary>
    private static JsonObject ToJsonObject(params (string Name, JsonNode? Value)[] members) =>
        new(
            members
                .Where(member => member.Value is not (null or JsonObject { Count: 0 } or JsonArray { Count: 0 }))
                .Select(member => KeyValuePair.Create(member.Name, member.Value))
        );

    private static JsonArray ToJsonArray(string[] values) => new([.. values.Select(value => (JsonNode)value)]);

    private static JsonObject ReadPairsAsJsonObject(ParseResult parsed, Option<string[]> option)
    {
        var map = new JsonObject();
        foreach (var (name, value) in KeyValueOptions.Read(parsed, option))
            if (!map.TryAdd(name, value))
                throw Failure.CreateUsageError($"{option.Name} sets '{name}' more than once.");
        return map;
    }

    private static Option<string?> Text(string name, string help, string text) =>
        new(name) { Description = text, HelpName = help };

    private static async Task<bool> ExistsAsync(Session session, string job, CancellationToken cancel)
    {
        try
        {
            await session.Api.GetJobAsync(job, cancel);
            return true;
        }
        catch (Failure failure)
        {
            return failure.HttpStatus != (int)HttpStatusCode.NotFound;
        }
    }
}
