using System.Collections.Immutable;
using System.Text.RegularExpressions;
using Dcron.Core.Connectors;
using Dcron.Core.Work;

namespace Dcron.Core.Definitions;

/// <summary>Where work names a secret, as <c>${secret:NAME}</c>. Only the node that runs it knows the value.</summary>
public static partial class SecretReferences
{
    internal const string Opening = "${secret:";

    /// <summary>False: <see cref="Resolve"/> would read no secret and change nothing.</summary>
    public static bool MayBeIn(HttpWork http) =>
        http.Body?.Contains(Opening, StringComparison.Ordinal) == true
        || (!http.Headers.IsEmpty && http.Headers.Values.Any(value => value.Contains(Opening, StringComparison.Ordinal)));

    /// <summary>The work with values in place of the names. What a value holds is never taken for a name.</summary>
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

    /// <summary>Of secrets that are named where they are not safe, or are not put in; each begins with the member that it is about.</summary>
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

    // A name begins with a letter: ${secret:-none} and ${secret:4} in a script stay the shell's, and no name leads out of a folder.
    [GeneratedRegex(@"\$?\$\{secret:[A-Za-z][A-Za-z0-9._-]*\}", RegexOptions.None, matchTimeoutMilliseconds: Timeout.Infinite)]
    private static partial Regex Reference();
}
