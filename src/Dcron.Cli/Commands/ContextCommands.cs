using Dcron.Cli.Api;
using Dcron.Cli.Contexts;
using Dcron.Cli.Output;
using Dcron.Cli.Primitives;

namespace Dcron.Cli.Commands;

/// <summary><c>dcron context</c>: manages named cluster endpoints.</summary>
internal static class ContextCommands
{
    public static Command Build(GlobalOptions options) =>
        CommandGroup.Create(
            "context",
            "Manages contexts: named cluster endpoints and their tokens.",
            BuildListVerb(options),
            BuildAddVerb(options),
            BuildUseVerb(options),
            BuildRemoveVerb(options)
        );

    private static Verb BuildListVerb(GlobalOptions options) =>
        new(
            "list",
            "Lists contexts. An asterisk marks the current one.",
            "dcron context list",
            options,
            (_, session, _) =>
            {
                var file = OpenContextFile(session.Terminal);
                session.Print(
                    json => WriteJson(json, file),
                    file.Contexts.Select(each => each.Name),
                    () =>
                    {
                        var grid = new Grid("Used", "Name", "Endpoint");
                        foreach (var (name, _) in file.Contexts)
                            grid.AddRow(name == file.CurrentContextName ? "*" : "", name, FormatEndpoints(file, name));
                        if (grid.RowCount > 0)
                            grid.Print(session.Terminal);
                        else
                            session.Terminal.PrintNote("No contexts. Add one with 'dcron context add NAME URL'.");
                    }
                );
                return Task.CompletedTask;
            }
        );

    private static Verb BuildAddVerb(GlobalOptions options)
    {
        var name = CreateNameArgument(options);
        var endpoint = new Argument<string[]>("URL")
        {
            Description = "URLs of the cluster's API nodes. The first one that accepts a connection is used.",
            Arity = ArgumentArity.OneOrMore,
        };
        var token = new Option<string?>("--token-file")
        {
            Description = "File containing the API token, or - for standard input.",
            HelpName = "FILE",
        };
        return new Verb(
            "add",
            "Adds a context or replaces its URLs. If there is no current context, it becomes the current one.",
            "dcron context add production https://dcron.example.org",
            options,
            (parsed, session, _) =>
            {
                var wanted = parsed.GetRequiredValue(name);
                var urls = parsed.GetRequiredValue(endpoint);
                if (wanted.Length > 64 || !wanted.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_' or '.'))
                    throw Failure.CreateUsageError(
                        $"'{wanted}' is not a valid context name. Use up to 64 letters, digits, '-', '_' or '.'."
                    );
                foreach (var url in urls)
                    GlobalOptions.ParseNodeUrl(url, "the address");
                var file = OpenContextFile(session.Terminal);
                var savedToken = parsed.GetValue(token) is { } from ? ReadTokenFile(from, session.Terminal) : null;
                file.AddOrUpdateContext(wanted, urls, savedToken);
                if (file.CurrentContextName is null)
                    file.SetCurrentContext(wanted);
                file.Save();
                var hint =
                    file.CurrentContextName == wanted
                        ? " (current context)"
                        : $"; switch to it with 'dcron context use {wanted}'";
                PrintContextResult(session, file, wanted, $"added {wanted}{hint}");
                return Task.CompletedTask;
            }
        )
        {
            name,
            endpoint,
            token,
        };
    }

    private static Verb BuildUseVerb(GlobalOptions options)
    {
        var name = CreateNameArgument(options);
        return new Verb(
            "use",
            "Sets the current context. --context, --endpoint and DCRON_ENDPOINT override it.",
            "dcron context use production",
            options,
            (parsed, session, _) =>
            {
                var (file, wanted) = RequireContext(session.Terminal, parsed.GetRequiredValue(name));
                file.SetCurrentContext(wanted);
                file.Save();
                PrintContextResult(session, file, wanted, $"using {wanted} ({FormatEndpoints(file, wanted)})");
                if (session.Terminal.GetEnvironmentVariable(GlobalOptions.EndpointVariable) is { Length: > 0 })
                    session.Terminal.PrintNote(
                        $"{GlobalOptions.EndpointVariable} is set and overrides the current context. Unset it to use this context."
                    );
                return Task.CompletedTask;
            }
        )
        {
            name,
        };
    }

    private static Verb BuildRemoveVerb(GlobalOptions options)
    {
        var name = CreateNameArgument(options);
        return new Verb(
            "remove",
            "Removes a context from the local configuration. The cluster is not affected.",
            "dcron context remove staging",
            options,
            (parsed, session, _) =>
            {
                var (file, wanted) = RequireContext(session.Terminal, parsed.GetRequiredValue(name));
                PrintContextResult(session, file, wanted, $"removed {wanted}");
                file.RemoveContext(wanted);
                file.Save();
                return Task.CompletedTask;
            }
        )
        {
            name,
        };
    }

    /// <exception cref="Failure">There is no such context.</exception>
    public static ContextFile OpenFileContainingContext(Terminal terminal, string name) =>
        RequireContext(terminal, name).File;

    private static string FormatEndpoints(ContextFile file, string name) =>
        string.Join(' ', file.GetEndpoints(name).Select(RemoveUserInfo));

    // The user info of a URL may contain a password.
    private static string RemoveUserInfo(string endpoint) =>
        Uri.TryCreate(endpoint, UriKind.Absolute, out var url) && url.UserInfo.Length > 0
            ? endpoint.Replace(url.UserInfo + "@", "", StringComparison.Ordinal)
            : endpoint;

    private static string ReadTokenFile(string file, Terminal terminal)
    {
        var token = InputFile.ReadCredential(file, "The token file", terminal).Trim();
        if (ServerTrust.IsDcronToken(token))
            ServerTrust.ReadFingerprint(token);
        return token.Length > 0 && !token.Any(c => char.IsWhiteSpace(c) || char.IsControl(c))
            ? token
            : throw Failure.CreateUsageError("The token file must contain only a token.");
    }

    private static void PrintContextResult(Session session, ContextFile file, string name, string message) =>
        session.Print(json => WriteJson(json, file, name), [name], () => session.Terminal.Out.WriteLine(message));

    private static Argument<string> CreateNameArgument(GlobalOptions options)
    {
        var name = new Argument<string>("NAME") { Description = "Context name.", HelpName = "NAME" };
        name.CompletionSources.Add(_ =>
            ContextFile.LoadForCurrentUser(options.Terminal)?.Contexts.Select(each => each.Name) ?? []
        );
        return name;
    }

    private static (ContextFile File, string Name) RequireContext(Terminal terminal, string name)
    {
        var file = OpenContextFile(terminal);
        if (file.FindEndpoint(name) is not null)
            return (file, name);
        var others = string.Join(", ", file.Contexts.Select(each => each.Name));
        throw Failure.CreateUsageError(
            $"Context '{name}' not found.{(others.Length > 0 ? $" Available contexts: {others}." : "")} Add it with 'dcron context add {name} URL'."
        );
    }

    public static ContextFile OpenContextFile(Terminal terminal) =>
        ContextFile.LoadForCurrentUser(terminal)
        ?? throw Failure.CreateUsageError(
            "Cannot locate the context file: neither XDG_CONFIG_HOME nor HOME is set (on Windows: APPDATA)."
        );

    private static void WriteJson(Utf8JsonWriter json, ContextFile file)
    {
        json.WriteStartArray();
        foreach (var (name, _) in file.Contexts)
            WriteJson(json, file, name);
        json.WriteEndArray();
    }

    private static void WriteJson(Utf8JsonWriter json, ContextFile file, string name)
    {
        json.WriteStartObject();
        json.WriteString("name", name);
        json.WriteString("endpoint", RemoveUserInfo(file.FindEndpoint(name)!));
        if (file.GetEndpoints(name) is { Count: > 1 } all)
        {
            json.WriteStartArray("endpoints");
            foreach (var url in all)
                json.WriteStringValue(RemoveUserInfo(url));
            json.WriteEndArray();
        }

        json.WriteBoolean("inUse", name == file.CurrentContextName);
        json.WriteBoolean("hasToken", file.FindToken(name) is not null);
        json.WriteEndObject();
    }
}
