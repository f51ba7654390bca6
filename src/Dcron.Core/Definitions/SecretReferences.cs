using System.Collections.Immutable;
using System.Text.RegularExpressions;
using Dcron.Core.Connectors;
using Dcron.Core.Work;

namespace Dcron.Core.Definitions;

/// <summary>Finds and resolves <c>${secret:NAME}</c> references in work. Only the node that runs the work knows the values.</summary>
public static partial class SecretReferences
{
    internal const string Opening = "${secret:";

    /// <summary>If false, <see cref="Resolve"/> would read no secret and change nothing.</summary>
    public static bool MayBeIn(HttpWork http) =>
        http.Body?.Contains(Opening, StringComparison.Ordinal) == true
        || (!http.Headers.IsEmpty && http.Headers.Values.Any(value => value.Contains(Opening, StringComparison.Ordinal)));

    /// <summary>Replaces references with their values. References inside those values are not resolved.</summary>
    public static WorkSpec Resolve(WorkSpec work, Func<string, string> valueOf)
    {
        return work switch
        {
            ShellWork shell => shell with
            {
                Environment = InAll(shell.Environment),
                Stdin = shell.Stdin is null ? null : In(shell.Stdin),
                Arguments = [.. shell.Arguments.Select((argument, i) => i < FirstArgument(shell) ? argument : In(argument))],
            },
            HttpWork http => http with { Headers = InAll(http.Headers), Body = http.Body is null ? null : In(http.Body) },
            ConnectorWork connector => connector.WithConfidential(In),
            _ => work,
        };

        string In(string text) => Reference().Replace(text, found => IsEscaped(found) ? found.Value[1..] : valueOf(found.Value[Opening.Length..^1]));

        ImmutableSortedDictionary<string, string> InAll(ImmutableSortedDictionary<string, string> all) =>
            all.SetItems(all.Select(pair => KeyValuePair.Create(pair.Key, In(pair.Value))));
    }

    /// <summary>Warnings about references that are unsafe or not substituted. Each starts with its field's name.</summary>
    public static ImmutableArray<string> Warnings(WorkSpec work) => work switch
    {
        ShellWork { Command: { } command } when First([command]) is { } named =>
            [$"work.command: {named} is not substituted in a command, because the shell interprets that syntax; "
                + "set it in work.environment and use the variable"],
        ShellWork shell when First(shell.Arguments.Take(FirstArgument(shell))) is { } named =>
            [$"work.arguments: {named} is not substituted in the program name"],
        ShellWork shell when First(shell.Arguments) is { } named =>
            [$"work.arguments: any user on the node can read {named} with ps while the job runs; work.environment and work.stdin are safer"],
        HttpWork http when First([http.Url]) is { } named =>
            [$"work.url: {named} is not substituted in a URL, because servers and proxies log URLs; use it in work.headers or work.body"],
        ConnectorWork connector =>
        [
            .. from one in connector.Fields.Except(connector.Confidential())
               let named = First([one.Value])
               where named is not null
               select $"work.{one.Key}: {named} is not substituted in this field, only in user, password, token, credentials, nkeySeed, key, body and headers",
        ],
        _ => [],
    };

    private static int FirstArgument(ShellWork shell) => shell.Command is null ? 1 : 0;

    private static string? First(IEnumerable<string> texts) =>
        texts.SelectMany(text => Reference().Matches(text)).FirstOrDefault(found => !IsEscaped(found))?.Value;

    private static bool IsEscaped(Match found) => found.ValueSpan[1] == '$';

    // A name must start with a letter. This leaves ${secret:-none} and ${secret:4} to the shell, and prevents path traversal.
    [GeneratedRegex(@"\$?\$\{secret:[A-Za-z][A-Za-z0-9._-]*\}", RegexOptions.None, matchTimeoutMilliseconds: Timeout.Infinite)]
    private static partial Regex Reference();
}
