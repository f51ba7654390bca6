using System.CommandLine;
using Dcron.Cli.Commands;
using Dcron.Cli.Primitives;
using Dcron.Core.Definitions;
using Dcron.Core.Identity;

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
                var answer = await session.Api.CreateTokenAsync(
                    parsed.GetRequiredValue(name), parsed.GetRequiredValue(role), LabelsOf(parsed.GetValue(labels) ?? []), LifetimeOf(parsed.GetValue(lasts)),
                    cancel);
                var made = answer.Value;
                // The token alone is the output, for TOKEN=$(dcron token create ...).
                session.Say(answer, made.Token ?? "", made.Token ?? "");
                var end = made.ExpiresAt is { } at ? $"expires at {Instants.Text(at)}" : "never expires";
                if (session.ForPeople) session.Terminal.Note($"Token '{made.Name}' {end}. Keep it now: it cannot be shown again.");
            })
        { name, role, labels, lasts };
    }

    private static string? LifetimeOf(string? text) =>
        text is null or "ever" || DurationText.TryParse(text, out _)
            ? text
            : throw Failure.WrongCall($"--for '{text}' is no duration, such as 30d, nor 'ever'.");

    private static Dictionary<string, string> LabelsOf(string[] texts)
    {
        var labels = new Dictionary<string, string>();
        foreach (var text in texts)
        {
            if (!JobLabel.TryParse(text, out var label)) throw Failure.WrongCall($"--label '{text}' is not name=value, such as team=web.");
            if (!labels.TryAdd(label.Name, label.Value))
                throw Failure.WrongCall($"--label names '{label.Name}' twice, and a job would need both values. Make a token for each.");
        }

        return labels;
    }
}
