using Dcron.Core.Connectors;
using Dcron.Core.Work;

namespace Dcron.Core.Definitions;

/// <summary>Finds and resolves <c>${secret:NAME}</c> references in work. Only the node that runs the work knows the
/// values.</summary>
public static partial class SecretReferences
{
    internal const string Prefix = "${secret:";

    /// <summary>If false, <see cref="Resolve"/> would read no secret and change nothing.</summary>
    public static bool MayContainReference(HttpWork http) =>
        HasPrefix(http.Body) || (!http.Headers.IsEmpty && http.Headers.Values.Any(HasPrefix));

    /// <summary>Replaces references with their values. References inside those values are not resolved.</summary>
    public static WorkSpec Resolve(WorkSpec work, Func<string, string> valueOf)
    {
        return work switch
        {
            ShellWork shell => shell with
            {
                Environment = ResolveValues(shell.Environment),
                Stdin = shell.Stdin is null ? null : ResolveText(shell.Stdin),
                Arguments =
                [
                    .. shell.Arguments.Select((text, i) => i < FirstArgumentIndex(shell) ? text : ResolveText(text)),
                ],
            },
            HttpWork http => http with
            {
                Headers = ResolveValues(http.Headers),
                Body = http.Body is null ? null : ResolveText(http.Body),
            },
            ConnectorWork connector => connector.WithConfidential(ResolveText),
            _ => work,
        };

        string ResolveText(string text) =>
            ReferencePattern()
                .Replace(text, found => IsEscaped(found) ? found.Value[1..] : valueOf(found.Value[Prefix.Length..^1]));

        ImmutableSortedDictionary<string, string> ResolveValues(ImmutableSortedDictionary<string, string> all) =>
            all.SetItems(all.Select(pair => KeyValuePair.Create(pair.Key, ResolveText(pair.Value))));
    }

    /// <summary>Warnings about references that are unsafe or not substituted. Each starts with its field's
    /// name.</summary>
    public static ImmutableArray<string> GetWarnings(WorkSpec work) =>
        work switch
        {
            ShellWork { Command: { } command } when FindFirstReference([command]) is { } named =>
            [
                $"work.command: {named} is not substituted in a command, because the shell interprets that syntax; "
                    + "set it in work.environment and use the variable",
            ],
            ShellWork shell when FindFirstReference(shell.Arguments.Take(FirstArgumentIndex(shell))) is { } named =>
            [
                $"work.arguments: {named} is not substituted in the program name",
            ],
            ShellWork shell when FindFirstReference(shell.Arguments) is { } named =>
            [
                $"work.arguments: any user on the node can read {named} with ps while the job runs; work.environment and work.stdin are safer",
            ],
            HttpWork http when FindFirstReference([http.Url]) is { } named =>
            [
                $"work.url: {named} is not substituted in a URL, because servers and proxies log URLs; use it in work.headers or work.body",
            ],
            ConnectorWork connector =>
            [
                .. from one in connector.Fields.Except(connector.Confidential())
                let named = FindFirstReference([one.Value])
                where named is not null
                select $"work.{one.Key}: {named} is not substituted in this field, only in user, password, token, credentials, nkeySeed, key, body and headers",
            ],
            _ => [],
        };

    private static bool HasPrefix(string? text) => text?.Contains(Prefix, StringComparison.Ordinal) == true;

    private static int FirstArgumentIndex(ShellWork shell) => shell.Command is null ? 1 : 0;

    private static string? FindFirstReference(IEnumerable<string> texts) =>
        texts.SelectMany(text => ReferencePattern().Matches(text)).FirstOrDefault(found => !IsEscaped(found))?.Value;

    private static bool IsEscaped(Match found) => found.ValueSpan[1] == '$';

    // A name must start with a letter. This leaves ${secret:-none} and ${secret:4} to the shell, and prevents path
    // traversal.
    [GeneratedRegex(@"\$?\$\{secret:[A-Za-z][A-Za-z0-9._-]*\}", RegexOptions.None, Timeout.Infinite)]
    private static partial Regex ReferencePattern();
}
