using System.CommandLine;
using System.Text.Json.Nodes;
using Dcron.Cli.Commands;
using Dcron.Cli.Primitives;
using Dcron.Core.Definitions;
using Dcron.Core.Identity;
using Dcron.Core.Primitives;

namespace Dcron.Cli.Tokens;

internal static class TokenCreate
{
    public static Verb Build(GlobalOptions options)
    {
        var name = new Argument<string>("name") { Description = "What it is called in lists and in the audit." };
        var role = new Option<string>("--role") { Description = "What it may do.", Required = true }.AcceptOnlyFromAmong([.. RoleWords.All]);
        var labels = new Option<string[]>("--label") { Description = "Only for jobs with this label; repeated, with all of them.", HelpName = "NAME=VALUE" };
        var lasts = new Option<string?>("--for") { Description = "How long it lasts, 90d if not said; or 'ever'.", HelpName = "DURATION" };
        return new Verb(
            "create",
            "Makes an API token and prints it, this once.",
            "dcron token create deploy --role editor --label team=web --for 30d",
            options,
            async (parsed, session, cancel) =>
            {
                var wish = new JsonObject
                {
                    ["name"] = parsed.GetRequiredValue(name),
                    ["role"] = parsed.GetRequiredValue(role),
                    ["labels"] = LabelsOf(parsed.GetValue(labels) ?? []),
                    ["for"] = LifetimeOf(parsed.GetValue(lasts)),
                };
                var made = await session.Api.SendAsync(HttpMethod.Post, "api/tokens", wish.ToJsonString(), cancel);
                // The token alone is the output, for TOKEN=$(dcron token create ...).
                session.Print(made, [made.Text("token")], () => session.Terminal.Out.WriteLine(made.Text("token")));
                var end = made.Time("expiresAt") is { } at ? $"expires at {Instants.Text(at)}" : "never expires";
                if (session.ForPeople) session.Terminal.Note($"Token '{made.Text("name")}' {end}. Keep it now: it cannot be shown again.");
            })
        { name, role, labels, lasts };
    }

    private static string? LifetimeOf(string? text) =>
        text is null or "ever" || DurationText.TryParse(text, out _)
            ? text
            : throw Failure.WrongCall($"--for '{text}' is no duration, such as 30d, nor 'ever'.");

    private static JsonObject LabelsOf(string[] texts)
    {
        var labels = new JsonObject();
        foreach (var text in texts)
        {
            if (!JobLabel.TryParse(text, out var label)) throw Failure.WrongCall($"--label '{text}' is not name=value, such as team=web.");
            if (!labels.TryAdd(label.Name, label.Value))
                throw Failure.WrongCall($"--label names '{label.Name}' twice, and a job would need both values. Make a token for each.");
        }

        return labels;
    }
}
