using Dcron.Cli.Commands;
using Dcron.Cli.Output;
using Dcron.Cli.Primitives;

namespace Dcron.Cli.Changes;

/// <summary><c>dcron bulk</c>: changes that are previewed first and can be undone.</summary>
internal static class ChangeCommands
{
    private delegate JsonNode ReadBody(ParseResult parsed, Terminal terminal);

    public static Command Build(GlobalOptions options) =>
        CommandGroup.Create(
            "bulk",
            "Makes bulk changes, with a preview of their impact over the next 24 hours, and undoes them.",
            BuildEditVerb(options),
            BuildPauseVerb(options),
            CreateJobSelectionVerb("resume", "Resumes the selected jobs.", "--label team=billing", options),
            CreateJobSelectionVerb("delete", "Moves the selected jobs to the trash.", "--search old-import", options),
            BuildSpreadVerb(options),
            BuildCalendarVerb(options),
            BuildDrainVerb(options),
            BuildListVerb(options),
            BuildUndoVerb(options)
        );

    private static Verb BuildEditVerb(GlobalOptions options)
    {
        var edit = new EditOptions();
        var verb = CreateJobSelectionVerb(
            "edit",
            "Sets the tags, time zone, timeout, retries, jitter, minute, labels or owner of the selected jobs.",
            "--label team=billing --set-timeout 10m",
            options,
            (parsed, _) => new JsonObject { ["set"] = edit.ReadEdits(parsed) }
        );
        edit.AddTo(verb);
        return verb;
    }

    private static Verb BuildPauseVerb(GlobalOptions options)
    {
        var pause = new PauseOptions();
        var verb = CreateJobSelectionVerb(
            "pause",
            "Pauses each of the selected jobs individually.",
            "--search backup --until 2h",
            options,
            (parsed, terminal) => CreatePauseRequestBody(pause.Read(parsed, terminal))
        );
        pause.AddTo(verb);
        return verb;
    }

    private static Verb BuildSpreadVerb(GlobalOptions options)
    {
        var hour = new Option<string?>("--hour")
        {
            Description = "Start of the next occurrence of the busy hour.",
            HelpName = "TIME",
            Required = true,
        };
        var verb = CreateJobSelectionVerb(
            "spread",
            "Spreads the jobs of a busy hour over later minutes of that hour.",
            "--all --hour 2027-01-31T02:00:00Z",
            options,
            (parsed, terminal) =>
                new JsonObject
                {
                    ["hour"] = TimeText.ToRfc3339(hour.Name, parsed.GetValue(hour), terminal, ahead: true),
                }
        );
        verb.Add(hour);
        return verb;
    }

    private static Verb BuildCalendarVerb(GlobalOptions options)
    {
        var file = new Argument<string>("FILE")
        {
            Description = "JSON or YAML file with one calendar, or '-' for standard input.",
        };
        var verb = CreateVerb("calendar", "Creates or replaces a calendar.", "holidays.yaml", options, Read);
        verb.Add(file);
        return verb;

        JsonNode Read(ParseResult parsed, Terminal terminal)
        {
            var path = parsed.GetRequiredValue(file);
            var name = InputFile.GetDisplayName(path);
            if (JobFile.Parse(InputFile.ReadText(path, terminal), name, "calendar document") is [var one])
                return new JsonObject { ["calendar"] = JsonNode.Parse(one.Json.GetRawText()) };
            throw Failure.CreateUsageError(
                $"{name} contains more than one calendar. Provide only one, or use 'dcron calendar apply'."
            );
        }
    }

    private static Verb BuildDrainVerb(GlobalOptions options)
    {
        var node = new Argument<string>("NODE") { Description = "The node's name." };
        var reason = new ReasonOptions();
        var verb = CreateVerb("drain", "Drains a node.", "worker-3 --dry-run", options, (parsed, terminal) =>
            CreateDrainRequestBody(parsed.GetRequiredValue(node), reason.Read(parsed, terminal))
        );
        verb.Add(node);
        reason.AddTo(verb);
        return verb;
    }

    private static Verb BuildListVerb(GlobalOptions options) =>
        new(
            "list",
            "Lists the cluster's recent changes, newest first.",
            "dcron bulk list",
            options,
            async (_, session, cancel) =>
            {
                var changes = await session.Api.ListChangesAsync(cancel);
                await session.PrintListAsync(
                    changes.ToAsyncEnumerable(),
                    change => change.Id,
                    () =>
                    {
                        var grid = new Grid("Id", "At", "By", "State", "Change");
                        foreach (var one in changes.Select(change => change.Value))
                            grid.AddRow(one.Id, one.At, one.By, one.State, one.Title);
                        grid.Print(session.Terminal);
                        return Task.CompletedTask;
                    }
                );
            }
        );

    private static Verb BuildUndoVerb(GlobalOptions options)
    {
        var id = new Argument<string>("ID")
        {
            Description = "ID from 'dcron bulk list'; 'latest' is your last change that is not fully undone.",
            DefaultValueFactory = _ => "latest",
        };
        var flow = new ChangeFlow();
        return flow.AddOptionsTo(
            new Verb(
                "undo",
                "Reverts a change, except for fields that have been modified since. Repeat it to go further back.",
                "dcron bulk undo 4f1d09ab37",
                options,
                (parsed, session, cancel) => flow.UndoAsync(parsed.GetRequiredValue(id), parsed, session, cancel)
            )
            {
                id,
            }
        );
    }

    private static JsonObject CreatePauseRequestBody(PauseRequest pause) =>
        new()
        {
            ["until"] = pause.Until,
            ["reason"] = pause.Reason,
            ["by"] = pause.By,
        };

    private static JsonObject CreateDrainRequestBody(string node, OperationReason why) =>
        new()
        {
            ["node"] = node,
            ["reason"] = why.Reason,
            ["by"] = why.By,
        };

    private static Verb CreateJobSelectionVerb(
        string action,
        string description,
        string example,
        GlobalOptions options,
        ReadBody? read = null
    )
    {
        var names = JobName.CreateListArgument(options, ArgumentArity.ZeroOrMore);
        var search = new Option<string?>("--search")
        {
            Description = "Select jobs by words in the name, description, labels or command.",
            HelpName = "WORDS",
        };
        var label = new Option<string?>("--label")
        {
            Description = "Select jobs with this label.",
            HelpName = "NAME=VALUE",
        };
        var all = new Option<bool>("--all") { Description = "Select all jobs." };
        var verb = CreateVerb(action, description, example, options, (parsed, terminal) =>
        {
            var body = read?.Invoke(parsed, terminal) ?? new JsonObject();
            var named = parsed.GetValue(names) ?? [];
            var hasFilter = (parsed.GetValue(search) ?? parsed.GetValue(label)) is not null;
            bool[] ways = [named.Length > 0, hasFilter, parsed.GetValue(all)];
            if (ways.Count(used => used) != 1)
                throw Failure.CreateUsageError(
                    "Select jobs in exactly one way: by name, with --search and/or --label, or with --all."
                );
            body["q"] = parsed.GetValue(search);
            body["label"] = parsed.GetValue(label);
            body["all"] = parsed.GetValue(all);
            if (named.Length > 0)
                body["jobs"] = new JsonArray([.. named.Select(name => (JsonNode)name)]);
            return body;
        });
        verb.Add(names);
        foreach (var option in new Option[] { search, label, all })
            verb.Add(option);
        return verb;
    }

    private static Verb CreateVerb(
        string action,
        string description,
        string example,
        GlobalOptions options,
        ReadBody read
    )
    {
        var flow = new ChangeFlow();
        return flow.AddOptionsTo(
            new Verb(action, description, $"dcron bulk {action} {example}", options, async (parsed, session, cancel) =>
            {
                var body = read(parsed, session.Terminal);
                body["action"] = action;
                body["by"] ??= session.Terminal.UserName;
                if (body["jobs"] is JsonArray named)
                {
                    for (var i = 0; i < named.Count; i++)
                        named[i] = await JobName.ResolveFilterAsync((string?)named[i], session, cancel);
                }

                await flow.ApplyAsync(body, parsed, session, cancel);
            })
        );
    }
}
