using Dcron.Cli.Commands;
using Dcron.Cli.Primitives;
using Dcron.Core.Identity;

namespace Dcron.Cli.Tokens;

internal static class TokenCreate
{
    public static Verb Build(GlobalOptions options)
    {
        var name = new Argument<string>("name") { Description = "Token name, shown in lists and in the audit log." };
        var role = new Option<string>("--role") { Description = "Role to grant.", Required = true };
        role.AcceptOnlyFromAmong([.. RoleNames.All]);
        var labels = new Option<string[]>("--label")
        {
            Description = "Limit to jobs with this label. If repeated, all must match.",
            HelpName = "NAME=VALUE",
        };
        var lifetime = new Option<string?>("--for")
        {
            Description = "Token lifetime, or 'ever' for no expiry. Default: 90d.",
            HelpName = "DURATION",
        };
        return new Verb(
            "create",
            "Creates an API token and prints it. The token is shown only once.",
            "dcron token create deploy --role editor --label team=web --for 30d",
            options,
            async (parsed, session, cancel) =>
            {
                var answer = await session.Api.CreateTokenAsync(
                    parsed.GetRequiredValue(name),
                    parsed.GetRequiredValue(role),
                    LabelOptions.ParseLabels(parsed.GetValue(labels) ?? [], "Create a token for each value."),
                    ValidateLifetime(parsed.GetValue(lifetime)),
                    cancel
                );
                var made = answer.Value;
                // Print only the token on standard output, for TOKEN=$(dcron token create ...).
                session.PrintMessage(answer, made.Token ?? "", made.Token ?? "");
                var end = made.ExpiresAt is { } at ? $"expires at {Instants.Format(at)}" : "never expires";
                if (session.IsHumanReadable)
                    session.Terminal.PrintNote($"Token '{made.Name}' {end}. Save it now: it cannot be shown again.");
            }
        )
        {
            name,
            role,
            labels,
            lifetime,
        };
    }

    private static string? ValidateLifetime(string? text) =>
        text is null or "ever" || DurationText.TryParse(text, out _)
            ? text
            : throw Failure.CreateUsageError(
                $"--for '{text}' is not a valid lifetime. Use a duration such as 30d, or 'ever'."
            );
}
